using System.Runtime.CompilerServices;
using Akka.Serialization;
using Akka.TestKit.TestActors;
using Google.Protobuf.WellKnownTypes;
using Type = System.Type;

namespace ActorUdp.Specs.Remote;

/// <summary>Requests and Protobuf messages take shorter ways than other messages. Programs must not see that.</summary>
public sealed class RequestSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Each_of_many_callers_gets_its_own_answers()
    {
        await using RemoteNode a = RemoteNode.Start("a"), b = RemoteNode.Start("b");
        var echoes = await Task.WhenAll(Enumerable.Range(0, 50).SelectMany(
            number =>
                new[] { a.Resolve(b, b.Echo($"echo{number}").Path.Name), b.Resolve(a, a.Echo($"echo{number}").Path.Name) }));

        await Task.WhenAll(Enumerable.Range(0, 100).Select(caller => Task.Run(async () =>
        {
            for (var i = 0; i < 100; i++)
            {
                var request = new Int64Value { Value = (1_000 * caller) + i };
                Assert.Equal(request, await echoes[(caller + i) % echoes.Length].Ask<Int64Value>(request, _timeout));
            }
        })));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Protobuf_messages_of_all_sizes_stay_in_order_with_others()
    {
        await using RemoteNode a = RemoteNode.Start("a"), b = RemoteNode.Start("b");
        var (echo, sender) = (await a.Resolve(b, b.Echo("echo").Path.Name), a.Probe());
        object[] messages = [.. Enumerable.Range(0, 2_100).Select(size =>
            size % 7 == 6 ? (object)size : new StringValue { Value = new('x', size) })];

        foreach (var message in messages)
            echo.Tell(message, sender);

        foreach (var message in messages)
            Assert.Equal(message, await sender.ExpectMsgAsync<object>(_timeout));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("off")]
    [InlineData("lz4")]
    public async Task Records_of_all_sizes_stay_in_order_and_run_their_getters_once(string compression)
    {
        var settings = $"actor-udp.compression = {compression}";
        await using RemoteNode a = RemoteNode.Start("a", settings: settings), b = RemoteNode.Start("b", settings: settings);
        var (inbox, random) = (b.Probe("inbox"), new Random((int)SpecSeed.Value));
        var target = a.Provider.ResolveActorRef(inbox.Ref.Path.ToSerializationFormatWithAddress(b.Address));

        // Only Newtonsoft writes a queue.
        Counting[] messages = [.. Enumerable.Range(0, 3_000).Select(_ =>
            new Counting(new('x', random.Next(random.Next(50) == 0 ? 150_000 : 2_000)), random.Next(10) == 0 ? new() : null))];
        foreach (var message in messages)
        {
            target.Tell(message);
            if (random.Next(100) == 0)
                await target.Ask<ActorIdentity>(new Identify(0), _timeout);
        }

        foreach (var message in messages)
            Assert.Equal((message.Text, 1), ((await inbox.ExpectMsgAsync<Counting>(_timeout)).Text, message.Reads));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_serializer_that_takes_the_identifier_of_JSON_reads_all_its_messages()
    {
        await using RemoteNode a = RemoteNode.Start("a"), b = RemoteNode.Start("b");
        b.System.Serialization.AddSerializer("other", new OtherJson((ExtendedActorSystem)b.System));
        var echo = await a.Resolve(b, b.Echo("echo").Path.Name);

        for (var i = 0; i < 300; i++)
            Assert.Equal("other", (await echo.Ask<Counting>(new Counting("text", null), _timeout)).Text);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_second_answer_is_a_dead_letter(Remoting remoting)
    {
        await using RemoteNode a = RemoteNode.Start("a", remoting), b = RemoteNode.Start("b", remoting);
        var (server, deadLetters) = (b.Probe("server"), a.Subscribe(typeof(DeadLetter)));
        var target = a.Provider.ResolveActorRef(server.Ref.Path.ToSerializationFormatWithAddress(b.Address));

        // Later paths are shorter on the wire than the first ones.
        for (var i = 0; i < 50; i++)
        {
            var answer = target.Ask<Int64Value>(new Int64Value { Value = i }, _timeout);
            var request = await server.ExpectMsgAsync<Int64Value>(_timeout);
            server.Reply(request);
            await answer;
            server.Reply(request);
            await deadLetters.FishForMessageAsync(letter => letter is DeadLetter dead && request.Equals(dead.Message), _timeout);
        }
    }

    [Fact]
    public async Task A_caller_has_one_lane_however_its_reference_was_made()
    {
        await using RemoteNode a = RemoteNode.Start("a"), b = RemoteNode.Start("b");
        var server = b.Probe("server");
        var target = a.Provider.ResolveActorRef(server.Ref.Path.ToSerializationFormatWithAddress(b.Address));

        for (var i = 0; i < 50; i++)
        {
            var answer = target.Ask<int>(i, _timeout);
            await server.ExpectMsgAsync<int>(_timeout);
            var caller = (ActorUdp.Remote.Messages.UdpActorRef)server.LastSender;
            var resolved = (ActorUdp.Remote.Messages.UdpActorRef)b.Provider.ResolveActorRef(caller.Path.ToSerializationFormat());
            Assert.Equal((resolved.Path, resolved.Lane), (caller.Path, caller.Lane));
            resolved.Tell(i);
            Assert.Equal(i, await answer);
        }
    }

    [Fact]
    public async Task A_serializer_that_is_bound_later_gets_Protobuf_messages()
    {
        await using RemoteNode a = RemoteNode.Start("a"), b = RemoteNode.Start("b");
        var echo = await a.Resolve(b, b.Echo("echo").Path.Name);
        for (var i = 0; i < 100; i++)
            await echo.Ask<StringValue>(new StringValue { Value = "text" }, _timeout);

        foreach (var system in (ExtendedActorSystem[])[(ExtendedActorSystem)a.System, (ExtendedActorSystem)b.System])
        {
            var serializer = new Marking(system);
            system.Serialization.AddSerializer("marking", serializer);
            system.Serialization.AddSerializationMap(typeof(StringValue), serializer);
        }

        Assert.Equal("text!!", (await echo.Ask<StringValue>(new StringValue { Value = "text" }, _timeout)).Value);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Requests_without_an_answer_are_forgotten()
    {
        await using RemoteNode a = RemoteNode.Start("a"), b = RemoteNode.Start("b");
        var silent = await a.Resolve(b, b.System.ActorOf(BlackHoleActor.Props, "silent").Path.Name);

        var callers = await AskInVain(silent);

        await Eventually.Holds(
            () =>
            {
                GC.Collect();
                return !callers.Exists(caller => caller.IsAlive);
            },
            () => $"{callers.Count(caller => caller.IsAlive)} callers are still in memory.");
    }

    /// <summary>On a busy machine, a short timeout can do the same.</summary>
    [Fact]
    public async Task A_request_that_ends_before_Akka_has_registered_its_caller_is_forgotten()
    {
        await using var a = RemoteNode.Start("a");
        IActorRef caller = null!;

        var request = a.System.DeadLetters.Ask<object>(self => caller = self, _timeout, new CancellationToken(canceled: true));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => request);
        await Eventually.Holds(
            () => !ReferenceEquals(caller, a.Provider.ResolveActorRef(caller.Path)), () => "The caller is still registered.");
    }

    [Fact]
    public async Task The_caller_of_an_ended_request_gets_no_number()
    {
        await using var a = RemoteNode.Start("a");
        var ended = a.Provider.ResolveActorRef($"{a.Address}/temp/ended");

        var encoded = ActorUdp.Remote.NodeWiring.Of(a.System)!.Encoder.SenderPathOf(ended)!;

        Assert.Equal(("ended", true), (encoded.Name, encoded.Container is not null));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static async Task<List<WeakReference>> AskInVain(IActorRef silent)
    {
        List<WeakReference> callers = [];
        Task[] requests =
            [.. Enumerable.Range(0, 1_000).Select(_ => silent.Ask<object>(RequestOf, TimeSpan.FromMilliseconds(100), default))];
        foreach (var request in requests)
            await Assert.ThrowsAsync<AskTimeoutException>(() => request);
        return callers;

        object RequestOf(IActorRef caller)
        {
            callers.Add(new WeakReference(caller));
            return new Int64Value();
        }
    }

    /// <summary>Counts how often a serializer has read it.</summary>
    public sealed class Counting(string text, Queue<int>? rest)
    {
        [Newtonsoft.Json.JsonIgnore]
        public int Reads { get; private set; }

        public int Read => ++Reads;

        public string Text { get; } = text;

        public Queue<int>? Rest { get; } = rest;
    }

    private sealed class OtherJson(ExtendedActorSystem system) : NewtonSoftJsonSerializer(system)
    {
        public override int Identifier => 1;

        public override object FromBinary(byte[] bytes, Type type) => new Counting("other", null);
    }

    /// <summary>Adds a mark to each text.</summary>
    private sealed class Marking(ExtendedActorSystem system) : Serializer(system)
    {
        public override int Identifier => 4_711;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => System.Text.Encoding.UTF8.GetBytes($"{((StringValue)obj).Value}!");

        public override object FromBinary(byte[] bytes, Type type) =>
            new StringValue { Value = System.Text.Encoding.UTF8.GetString(bytes) };
    }
}
