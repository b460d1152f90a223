using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Security;
using ActorUdp.TestKit;
using Akka.Configuration;

namespace ActorUdp.Specs.MultiProcess.ApplicationCode;

/// <summary>Two nodes that use everything that channels and streams accept from an application.</summary>
internal sealed class ChannelApplication : IDisposable
{
    public const string Traces = "listener for traces";
    public const string Metrics = "listener for metrics";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(30);

    private readonly CertificateAuthority _authority = new("authority");
    private readonly X509Certificate2 _certificate;
    private readonly MeterListener _meters =
        new() { InstrumentPublished = static (instrument, listener) => listener.EnableMeasurementEvents(instrument) };
    private readonly ActivityListener _activities = new()
    {
        ShouldListenTo = static _ => Enter(Traces),
        Sample = static (ref ActivityCreationOptions<ActivityContext> _) =>
            Enter(Traces) ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
        ActivityStarted = static _ => Enter(Traces),
        ActivityStopped = static _ => Enter(Traces),
    };

    public ChannelApplication()
    {
        _certificate = _authority.Issue("node", ["127.0.0.1"]);
        ActivitySource.AddActivityListener(_activities);
        _meters.SetMeasurementEventCallback<double>(static (_, _, _, _) => Enter(Metrics));
        _meters.SetMeasurementEventCallback<long>(static (_, _, _, _) => Enter(Metrics));
        _meters.Start();
    }

    public async Task Run()
    {
        ActorSystem a = Start("a"), b = Start("b");
        UdpTransport from = UdpTransport.Get(a), to = UdpTransport.Get(b);
        b.EventStream.Subscribe(new RecordingRef(b, AkkaParts.Subscriber), typeof(object));
        from.ConfigureWebSocket = (_, _, _) =>
        {
            Enter("UdpTransport.ConfigureWebSocket(Func`4 of PeerAddress)");
            return ValueTask.CompletedTask;
        };
        to.Register("handler", (in ReceivedPayload _) => Enter("UdpTransport.Register(PayloadHandler)"));
        to.Register("batches", batch => Enter("UdpTransport.Register(PayloadBatchHandler)"));
        to.Register("reference", new RecordingRef(b, "UdpTransport.Register(IActorRef)"));
        to.Register("actor", b.ActorOf(Props.Create(() => new Silent()), "silent"));
        await from.ConnectAsync(to.LocalAddress).WaitAsync(_timeout);
        using (new Activity("request").Start())
        {
            foreach (var recipient in new[] { "handler", "batches", "reference", "actor", "nobody" })
                Assert.Equal(SendResult.Accepted, from.Open(to.LocalAddress, ChannelKind.Ordinary, recipient).TrySend([1]));
        }
        Assert.True(await from.FlushAsync(to.LocalAddress, _timeout));

        // Handlers for messages with a trace run elsewhere, because of the listeners.
        await RunsOnThread("handler", "UdpTransport.Register(PayloadHandler)");
        await RunsOnThread("batches", "UdpTransport.Register(PayloadBatchHandler)");

        // Nobody listens at these addresses.
        from.Open("127.0.0.1:1", ChannelKind.Ordinary, "nobody").TrySend([1]);
        from.Open("ws://127.0.0.1:1/", ChannelKind.Ordinary, "nobody").TrySend([1]);

        to.ReceiveStreams(new Store());
        var options = new StreamOptions { Progress = new Progress("StreamOptions.Progress(IProgress`1)") };
        await from.SendStreamAsync(to.LocalAddress, "stream", new Content("UdpTransport.SendStreamAsync(Stream)"), options)
            .WaitAsync(_timeout);
        await from.SendStreamAsync(to.LocalAddress, "blocks", Blocks("UdpTransport.SendStreamAsync(IAsyncEnumerable`1)"))
            .WaitAsync(_timeout);
        await Places.Entered(Metrics, "UdpTransport.ConfigureWebSocket(Func`4 of PeerAddress)");
        await from.DisconnectAsync(to.LocalAddress).WaitAsync(_timeout);
        await Task.WhenAll(a.Terminate(), b.Terminate()).WaitAsync(_timeout);

        Task RunsOnThread(string recipient, string place)
        {
            var channel = from.Open(to.LocalAddress, ChannelKind.Ordinary, recipient);
            return Eventually.Holds(
                () => channel.TrySend([1]) == SendResult.Accepted && Places.StackOf(place) is { Length: > 0 },
                () => $"{place} isn't on the thread");
        }
    }

    /// <summary>Runs a node until it has read its secret again.</summary>
    public static async Task RunWithSecret()
    {
        var (secret, reads) = (Secret.Create(), 0);
        var tls = TlsOptions.FromSecret(() =>
        {
            Enter("TlsOptions.FromSecret(Func`1 of String)");
            Interlocked.Increment(ref reads);
            return secret;
        });
        var config = ConfigurationFactory.ParseString("actor-udp { hostname = 127.0.0.1, port = 0, tls.refresh-interval = 1 s }");
        var system = ActorSystem.Create("secret", BootstrapSetup.Create().WithConfig(config).And(new TlsSetup(tls)));
        _ = UdpTransport.Get(system);
        var atStart = Volatile.Read(ref reads);
        await Eventually.Holds(() => Volatile.Read(ref reads) > atStart, () => "The secret isn't read again.");
        await system.Terminate().WaitAsync(_timeout);
    }

    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> Blocks(string place)
    {
        Enter(place);
        yield return new byte[10];
        await Task.Yield();
        Enter(place);
    }

    public void Dispose()
    {
        _meters.Dispose();
        _activities.Dispose();
        _certificate.Dispose();
        _authority.Dispose();
    }

    private static bool Enter(string place)
    {
        Places.Enter(place);
        return true;
    }

    private ActorSystem Start(string name)
    {
        var tls = new TlsOptions
        {
            Certificate = () => Enter("TlsOptions.Certificate(Func`1 of X509Certificate2)") ? _certificate : null!,
            TrustedAuthorities = [_authority.Certificate],
            Validator = (_, _, _, errors) => Enter("TlsOptions.Validator(TlsValidator)") && errors == SslPolicyErrors.None,
        };
        return ActorSystem.Create(name, BootstrapSetup.Create().WithConfig(ConfigurationFactory.ParseString("""
            actor-udp { hostname = "127.0.0.1", port = 0, tls.enabled = on, tls.validate-certificate-hostname = off }
            """).WithFallback(AkkaParts.Config)).And(new TlsSetup(tls)));
    }

    private sealed class Silent : UntypedActor
    {
        protected override void OnReceive(object message)
        {
        }
    }

    public sealed class Progress(string place) : IProgress<long>
    {
        public void Report(long value) => Enter(place);
    }

    public sealed class Content(string place) : MemoryStream(new byte[10])
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Enter(place);
            return base.ReadAsync(buffer, cancellationToken);
        }
    }

    private sealed class Store : StreamStore
    {
        public const string Place = "UdpTransport.ReceiveStreams(StreamStore)";

        public override ValueTask<StreamTarget> OpenAsync(StreamOffer offer, CancellationToken cancellationToken)
        {
            Enter(Place);
            return new(new Target());
        }
    }

    private sealed class Target : StreamTarget
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) => Entered();

        public override ValueTask CompleteAsync(ReadOnlyMemory<byte> sha256, CancellationToken cancellationToken) => Entered();

        public override ValueTask DiscardAsync() => Entered();

        private static ValueTask Entered()
        {
            Enter(Store.Place);
            return ValueTask.CompletedTask;
        }
    }
}
