using Akka.Actor.Setup;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Serialization;

namespace ActorUdp.Specs.Remote;

/// <summary>
/// Draws senders, recipients, envelopes, sizes and serializers. A serializer that isn't thread-safe must fare as with DotNetty.
/// </summary>
public sealed class OwnSerializerRandomSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    // Around the limits for direct writes, compression, arrays of their own and side lanes.
    private static readonly int[] _sizes = [Parcel.MinimumSize, 100, 1_000, 5_000, 70_000];

    private static readonly Func<object, object>[] _envelopes =
    [
        message => new Status.Success(message),
        message => new ActorIdentity(message, null),
        message => new ShardingEnvelope("entity", message),
        message => new Publish("topic", message),
        message => new Send("/user/anybody", message),
    ];

    private enum Registration { Hocon, Setup, AtRunTime }

    [Fact]
    public Task Messages_arrive_unchanged_and_in_order_and_no_calls_overlap() =>
        RunAsync(0, Remoting.Udp, Remoting.Udp, messages: 600);

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(true, true, 9)]
    [InlineData(true, false, 3)]
    [InlineData(false, true, 1)]
    [InlineData(false, false, 1)]
    public async Task The_same_holds_for_further_draws_and_with_DotNetty(bool sendsUdp, bool receivesUdp, int draws)
    {
        for (var draw = 1; draw <= draws; draw++)
            await RunAsync(draw, sendsUdp ? Remoting.Udp : Remoting.DotNetty, receivesUdp ? Remoting.Udp : Remoting.DotNetty);
    }

    private static async Task RunAsync(int draw, Remoting sending, Remoting receiving, int messages = 3_000)
    {
        var random = new Random((int)SpecSeed.Value + draw);
        var registration = (Registration)(draw % 3);
        var settings = random.GetItems(["", "actor-udp.compression = lz4", "actor-udp.ordinary-lanes = 2"], 1)[0];
        await using var a = Start("a", sending, registration, settings);
        await using var b = Start("b", receiving, registration, settings);
        var (writing, reading) = (OwnSerializer.Calls.Of(a.System).Writing, OwnSerializer.Calls.Of(b.System).Reading);
        writing.During = reading.During = parcel => Thread.Sleep(parcel.Number % 97 == 0 ? 1 : 0);

        // Without a connection, messages wait until it is known whether the other node has ActorUdp.
        if (random.Next(2) == 0)
            await a.Reaches(b);
        TestProbe[] inboxes = [.. Enumerable.Range(0, random.Next(2, 12)).Select(_ => b.Probe())];
        var senders = random.Next(2, 7);
        Step[][] plans =
            [.. Enumerable.Range(0, senders).Select(sender => Draw(random, sender, messages / senders, inboxes.Length))];
        string[] paths = [.. inboxes.Select(inbox => inbox.Ref.Path.ToStringWithAddress(b.Address))];

        foreach (var plan in plans)
            a.System.ActorOf(Props.Create(() => new PlanActor(plan, paths)));

        for (var inbox = 0; inbox < inboxes.Length; inbox++)
        {
            Label[] sent = [.. plans.SelectMany(plan => plan).Where(step => step.Recipient == inbox).Select(step => step.Label)];

            // The limit is for each message, because a probe takes them slowly from a busy thread pool.
            Label[] arrived = [.. sent.Select(_ => LabelOf(inboxes[inbox].ExpectMsg<object>(_timeout)))];
            Assert.Equal(sent, arrived.OrderBy(label => label.Sender));
        }
        Assert.Equal((0, 0), (writing.Overlaps, reading.Overlaps));
    }

    private static RemoteNode Start(string name, Remoting remoting, Registration registration, string settings)
    {
        var own = registration == Registration.Hocon ? OwnSerializer.Settings : "";
        var config = ConfigurationFactory.ParseString(own + settings)
            .WithFallback(RemoteNode.Configuration(remoting, port: 0, isClustered: false))
            .WithFallback(ClusterSharding.DefaultConfig())
            .WithFallback(DistributedPubSub.DefaultConfig());
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        if (registration == Registration.Setup)
        {
            setup = setup.And(SerializationSetup.Create(
                system => [SerializerDetails.Create(OwnSerializer.Name, new OwnSerializer(system), [typeof(Parcel)])]));
        }
        var node = RemoteNode.Start(name, setup);
        if (registration == Registration.AtRunTime)
        {
            var serializer = new OwnSerializer((ExtendedActorSystem)node.System);
            node.System.Serialization.AddSerializer(OwnSerializer.Name, serializer);
            node.System.Serialization.AddSerializationMap(typeof(Parcel), serializer);
        }
        return node;
    }

    private static Step[] Draw(Random random, int sender, int count, int recipients)
    {
        // Some senders only use envelopes, and some mostly Akka's serializers.
        var ownShare = random.GetItems([0.1, 0.5, 1], 1)[0];
        var leastDepth = random.Next(2);
        var steps = new Step[count];
        for (var number = 0; number < count; number++)
        {
            var size = _sizes[random.Next(random.Next(20) == 0 ? _sizes.Length : 3)];
            var label = new Label(sender, number, size);
            var message = random.NextDouble() < ownShare ? Parcel.Of(number, sender, size) : DrawOther(random, label);
            for (var depth = random.Next(leastDepth, 3); depth > 0; depth--)
                message = _envelopes[random.Next(_envelopes.Length)](message);
            steps[number] = new(label, message, random.Next(recipients), UsesSelection: random.Next(4) == 0);
        }
        return steps;
    }

    private static object DrawOther(Random random, Label label) =>
        random.Next(2) == 0 ? label : Parcel.Of(label.Number, label.Sender, label.Size).Bytes;

    private static Label LabelOf(object message) => message switch
    {
        Status.Success success => LabelOf(success.Status),
        ActorIdentity identity => LabelOf(identity.MessageId),
        IWrappedMessage envelope => LabelOf(envelope.Message),
        byte[] bytes => LabelOf(new Parcel(bytes)),
        Parcel parcel => new(parcel.Sender, parcel.Number, parcel.IsIntact ? parcel.Bytes.Length : -1),
        _ => (Label)message,
    };

    /// <summary>Identifies a message, and is itself one in Akka's default format.</summary>
    private sealed record Label(int Sender, int Number, int Size);

    private sealed record Step(Label Label, object Message, int Recipient, bool UsesSelection);

    private sealed class PlanActor(Step[] plan, string[] paths) : UntypedActor
    {
        protected override void PreStart()
        {
            var recipients = Array.ConvertAll(paths, ((ExtendedActorSystem)Context.System).Provider.ResolveActorRef);
            foreach (var step in plan)
            {
                if (step.UsesSelection)
                    Context.ActorSelection(paths[step.Recipient]).Tell(step.Message);
                else
                    recipients[step.Recipient].Tell(step.Message);
            }
        }

        protected override void OnReceive(object message) => Unhandled(message);
    }
}
