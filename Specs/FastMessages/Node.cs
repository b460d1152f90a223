using System.Collections.Concurrent;
using ActorUdp.FastMessages;
using ActorUdp.Remote;
using ActorUdp.Remote.Messages;
using Akka.Actor.Setup;
using Akka.Serialization;

namespace ActorUdp.Specs.FastMessages;

/// <summary>An actor system with ActorUdp on 127.0.0.1. Disposing terminates it.</summary>
internal sealed class Node : IAsyncDisposable
{
    public const string Fast = """actor-udp.fast-messages = ["ActorUdp.Specs.FastMessages"]""";

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly AkkaTestKit _kit;

    private Node(ActorSystem system)
    {
        System = system;
        _kit = new AkkaTestKit(system);
        Dropped = _kit.CreateTestProbe();
        System.EventStream.Subscribe(Dropped, typeof(MessageDropped));
    }

    public ActorSystem System { get; }

    public Address Address => ((ExtendedActorSystem)System).Provider.DefaultAddress;

    /// <summary>The settings of the default serializer.</summary>
    public Newtonsoft.Json.JsonSerializerSettings JsonSettings =>
        ((NewtonSoftJsonSerializer)System.Serialization.FindSerializerForType(typeof(object))).Settings;

    /// <summary>Receives an event for each message that this node can't read.</summary>
    public TestProbe Dropped { get; }

    private TestProbe Inbox => field ??= Probe("inbox");

    public static Node Start(string settings = "", int port = 0, Config? fallback = null) =>
        new(ActorSystem.Create("shop", Configuration(settings, port).WithFallback(fallback ?? Config.Empty)));

    /// <summary>Starts a node with ActorUdp's own JSON serializer, which doesn't count messages.</summary>
    public static Node StartWithOwnJson(string settings, params Setup[] setups)
    {
        var config = AkkaJsonSerializer.Configuration.WithFallback(Configuration(settings, port: 0));
        return new(ActorSystem.Create("shop", ActorSystemSetup.Create([BootstrapSetup.Create().WithConfig(config), .. setups])));
    }

    private static Config Configuration(string settings, int port) => ConfigurationFactory.ParseString($$"""
        {{settings}}
        actor-udp.thread-safe-serializers = [json]
        akka {
          loglevel = WARNING
          stdout-loglevel = OFF
          loggers = ["Akka.TestKit.TestEventListener, Akka.TestKit"]
          actor {
            provider = "ActorUdp.Remote.UdpRemoteActorRefProvider, ActorUdp.Remote"
            serializers.json = "{{typeof(CountingSerializer).AssemblyQualifiedName}}"
          }
          remote.dot-netty.tcp {
            hostname = "127.0.0.1"
            port = {{(port == 0 ? Ports.Reserve() : port)}}
          }
        }
        """);

    /// <summary>A node that was started in another way.</summary>
    public static Node Of(ActorSystem system) => new(system);

    /// <summary>How many messages of a type this node has written in Akka's default format.</summary>
    public int DefaultWrites(Type type) => CountingSerializer.Writes.GetValueOrDefault((System, type));

    /// <summary>Creates an actor that replies with each message.</summary>
    public IActorRef Echo() => System.ActorOf(Props.Create(() => new EchoActor()), "echo");

    public TestProbe Probe(string? name = null) => _kit.CreateTestProbe(name);

    public IActorRef Resolve(Node other, string path) =>
        ((ExtendedActorSystem)System).Provider.ResolveActorRef($"{other.Address}/{path}");

    /// <summary>Sends a message to the echo actor of another node, and waits for the reply.</summary>
    public async Task<T> Ask<T>(Node other, T message)
    {
        var probe = Probe();

        // The reason why no reply comes, for the output.
        System.EventStream.Subscribe(probe, typeof(MessageDropped));
        other.System.EventStream.Subscribe(probe, typeof(MessageDropped));
        Resolve(other, "user/echo").Tell(message, probe);
        return await probe.ExpectMsgAsync<T>(Timeout);
    }

    /// <summary>Sends a message to another node. Returns what arrives, or the event that says why nothing does.</summary>
    public async Task<object> Send(Node other, object message)
    {
        var inbox = other.Inbox;
        System.EventStream.Subscribe(inbox, typeof(MessageDropped));
        System.EventStream.Subscribe(inbox, typeof(Akka.Event.DeadLetter));
        other.System.EventStream.Subscribe(inbox, typeof(MessageDropped));
        InboxOf(other).Tell(message);
        return await inbox.ExpectMsgAsync<object>(Timeout);
    }

    /// <summary>The format in which another node gets a message after <see cref="Send"/>.</summary>
    public WireFormat FormatOf(Node other, object message)
    {
        var isSelected = FastFormats.Of(System).TrySerialize(message, InboxOf(other).Peer, out var serialized);
        if (!isSelected || serialized.Serializer != FastSerializer.Id)
            return WireFormat.Default;
        return serialized.Manifest[0] == 'P' ? WireFormat.MemoryPack : WireFormat.MessagePack;
    }

    /// <summary>Waits until messages to another node, and back, no longer take the default format.</summary>
    public async Task UsesFastFormat<T>(Node other, T message, Func<T, T, bool>? isEqual = null)
        where T : class
    {
        using var timeout = new CancellationTokenSource(Timeout);
        int before;
        do
        {
            timeout.Token.ThrowIfCancellationRequested();
            before = Count();
            var copy = await Ask(other, message);
            Assert.True(isEqual?.Invoke(message, copy) ?? message.Equals(copy), $"{copy} isn't {message}");
        }
        while (Count() != before);

        int Count() => DefaultWrites(message.GetType()) + other.DefaultWrites(message.GetType());
    }

    public async ValueTask DisposeAsync() => await System.Terminate().WaitAsync(Timeout);

    private UdpActorRef InboxOf(Node other) => (UdpActorRef)Resolve(other, other.Inbox.Ref.Path.ToStringWithoutAddress()[1..]);

    private sealed class EchoActor : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    /// <summary>Akka's default serializer, which counts messages.</summary>
    private sealed class CountingSerializer(ExtendedActorSystem system, Config config) : NewtonSoftJsonSerializer(system, config)
    {
        public static readonly ConcurrentDictionary<(ActorSystem, Type), int> Writes = new();

        public override int Identifier => 1;

        public override byte[] ToBinary(object obj)
        {
            Writes.AddOrUpdate((system, obj.GetType()), 1, (_, count) => count + 1);
            return base.ToBinary(obj);
        }
    }
}

public enum WireFormat
{
    Default,
    MessagePack,
    MemoryPack,
}
