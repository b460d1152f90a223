using System.Collections.Concurrent;
using ActorUdp.Specs.TestKit.Support;

namespace ActorUdp.Specs.TestKit;

/// <summary>Actors that have stopped leave nothing behind in a connection.</summary>
[Trait("Category", "Slow")]
public sealed class ShortLivedActorsSpec : NetworkSpec
{
    private const string Settings = "akka.actor.provider = remote\nactor-udp.ordinary-lanes = 1";

    private readonly ConcurrentQueue<WeakReference> _stopped = [];

    [Theory]
    [InlineData(1, 0)]
    [InlineData(20, 0)]
    [InlineData(2, 1)]
    public async Task They_are_collected_and_a_new_type_to_a_new_recipient_is_as_short_as_before(int messages, int depth)
    {
        const int Actors = 3_000;
        SimulatedNode home = Network.CreateNode("home", Settings), server = Network.CreateNode("server", Settings);
        var echo = Reference(home, server, server.System.ActorOf(Props.Create<Echo>()));
        var before = await BytesOfEach(server, home, 1L);

        for (var started = 1; started <= Actors; started++)
        {
            home.System.ActorOf(Props.Create<Request>(echo, messages, depth, _stopped));
            if (started % 100 == 0)
                await Network.Until(() => _stopped.Count == started * (1 + depth), S(10));
        }

        // Each of the two numbers may need a second byte, and datagrams have headers.
        Assert.InRange(await BytesOfEach(server, home, "12345678"), 0, before + 2.5);
        GC.Collect();
        Assert.InRange(_stopped.Count(actor => actor.IsAlive), 0, 10);
    }

    [Fact]
    public async Task Unsent_messages_that_go_to_a_restarted_node_keep_their_recipients()
    {
        const int Recipients = 2_000;
        SimulatedNode home = Network.CreateNode("home", Settings), server = Network.CreateNode("server", Settings);
        IActorRef[] all = [.. Enumerable.Range(0, Recipients).Select(name => ProviderOf(home).ResolveActorRef(
            $"{ProviderOf(server).DefaultAddress}/user/{name}"))];
        var received = StartRecipients(server);
        await SendToAll(arriving: 3 * Recipients);

        // What has left before the new process answers is lost.
        await Network.Crash("server");
        received = StartRecipients(await Network.Restart("server"));
        await SendToAll(arriving: 2 * Recipients, padding: 1_000);

        ConcurrentQueue<bool> StartRecipients(SimulatedNode node)
        {
            ConcurrentQueue<bool> matches = [];
            for (var name = 0; name < Recipients; name++)
                node.System.ActorOf(Props.Create<NameCheck>(matches), $"{name}");
            return matches;
        }

        // Numbers are retired and assigned while the first messages still wait.
        async Task SendToAll(int arriving, int padding = 0)
        {
            IActorRef[] each = [.. all.SelectMany(one => Enumerable.Repeat(one, 3))];
            await Network.AtOnce(() => Array.ForEach(each, one => one.Tell(one.Path.Name.PadRight(padding))));
            await Network.Until(() => received.Count >= arriving, S(10));
            await Network.Advance(Ms(100));
            Assert.DoesNotContain(false, received);
        }
    }

    private static IActorRefProvider ProviderOf(SimulatedNode node) => ((ExtendedActorSystem)node.System).Provider;

    private static IActorRef Reference(SimulatedNode from, SimulatedNode to, IActorRef actor) =>
        ProviderOf(from).ResolveActorRef(actor.Path.ToSerializationFormatWithAddress(ProviderOf(to).DefaultAddress));

    private async Task<double> BytesOfEach(SimulatedNode from, SimulatedNode to, object message)
    {
        const int Messages = 1_000;
        var sink = Reference(from, to, to.System.ActorOf(Akka.TestKit.TestActors.BlackHoleActor.Props));
        await Send();
        var before = from.Udp.Core.Services.Counters.BytesSent;
        await Send();
        return (double)(from.Udp.Core.Services.Counters.BytesSent - before) / Messages;

        async Task Send()
        {
            await Network.AtOnce(
                () => Enumerable.Repeat(message, Messages).ToList().ForEach(one => sink.Tell(one, ActorRefs.NoSender)));
            await Network.Advance(S(1));
        }
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    private sealed class NameCheck(ConcurrentQueue<bool> matches) : UntypedActor
    {
        protected override void OnReceive(object message) => matches.Enqueue(Self.Path.Name == ((string)message).TrimEnd());
    }

    /// <summary>Gets some answers, itself or through a descendant, and stops.</summary>
    private sealed class Request(IActorRef echo, int messages, int depth, ConcurrentQueue<WeakReference> stopped) : UntypedActor
    {
        protected override void PreStart()
        {
            if (depth == 0)
                echo.Tell(messages);
            else
                Context.Watch(Context.ActorOf(Props.Create<Request>(echo, messages, depth - 1, stopped)));
        }

        protected override void OnReceive(object message)
        {
            if (message is int left and > 1)
                echo.Tell(left - 1);
            else
                Context.Stop(Self);
        }

        protected override void PostStop() => stopped.Enqueue(new(Self));
    }
}
