using System.Xml.Linq;

namespace ActorUdp.Specs.MultiProcess.ApplicationCode;

/// <summary>
/// All peers wait for a transport's thread. So it runs no code of an application, except what the documentation says.
/// </summary>
public sealed class ApplicationCodeSpec(ApplicationCodeSpec.Applications applications)
    : IClassFixture<ApplicationCodeSpec.Applications>
{
    /// <summary>What may run on the thread, with the member whose documentation says so.</summary>
    private static readonly Dictionary<string, string> _documented = new()
    {
        ["UdpTransport.Register(PayloadHandler)"] = "T:ActorUdp.PayloadHandler",
        ["UdpTransport.Register(PayloadBatchHandler)"] = "T:ActorUdp.PayloadBatchHandler",
        ["ConsensusTransport.ctor(IConsensusHandler)"] =
            "M:ActorUdp.Consensus.IConsensusHandler.OnMessages(ActorUdp.Consensus.MessageBatch@)",
    };

    private static readonly string[] _others =
    [
        // The public API. Add new members to one of the applications, too.
        "ConsensusOptions.AcceptsAddress(Func`2 of PeerAddress)",
        "ConsensusTransport.Send(IMessageContent)",
        "ConsensusTransport.SendSnapshotAsync(IAsyncEnumerable`1)",
        "ConsensusTransport.SendSnapshotAsync(IProgress`1)",
        "ConsensusTransport.SendSnapshotAsync(Stream)",
        "StreamOptions.Progress(IProgress`1)",
        "TlsOptions.Certificate(Func`1 of X509Certificate2)",
        "TlsOptions.FromSecret(Func`1 of String)",
        "TlsOptions.Validator(TlsValidator)",
        "UdpTransport.ConfigureWebSocket(Func`4 of PeerAddress)",
        "UdpTransport.ReceiveStreams(StreamStore)",
        "UdpTransport.Register(IActorRef)",
        "UdpTransport.SendStreamAsync(IAsyncEnumerable`1)",
        "UdpTransport.SendStreamAsync(Stream)",
    ];

    // It passes the engine on to the transport, whose calls the constructor's entry covers.
    private const string OfHost = "ConsensusServiceCollectionExtensions.AddConsensus(IConsensusHandler)";

    public static TheoryData<string> Others =>
    [
        .. _others,
        AkkaParts.Dispatcher,
        AkkaParts.Logger,
        AkkaParts.Mailbox,
        AkkaParts.Subscriber,
        ChannelApplication.Metrics,
        ChannelApplication.Traces,
        ConsensusApplication.AcceptsSnapshot,
        ConsensusApplication.OnSnapshot,
        ConsensusApplication.OnUnreachable,
    ];

    public static TheoryData<string> Documented => [.. _documented.Keys];

    [Theory]
    [MemberData(nameof(Others))]
    public void Runs_on_other_threads(string place)
    {
        Assert.NotNull(applications);
        Assert.True(Places.StackOf(place) == "", Places.StackOf(place) ?? "It was never called.");
    }

    [Theory]
    [MemberData(nameof(Documented))]
    public void Runs_on_the_transports_thread_as_documented(string place)
    {
        Assert.NotEmpty(Places.StackOf(place)!);
        var member = _documented[place];
        var assembly = member.Contains("Consensus", StringComparison.Ordinal) ? "ActorUdp.Consensus" : "ActorUdp";
        var documentation = XDocument.Load(Path.Combine(AppContext.BaseDirectory, assembly + ".xml")).Descendants("member")
            .Single(documented => documented.Attribute("name")!.Value == member).Value;
        Assert.Contains(
            "on the transport's thread, so all peers wait for it",
            string.Join(' ', documentation.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)));
    }

    [Fact]
    public void This_spec_has_everything_that_the_public_API_accepts() =>
        Assert.Equal(
            EntryPoints.All().Distinct().Order(StringComparer.Ordinal),
            _others.Concat(_documented.Keys).Append(OfHost).Order(StringComparer.Ordinal));

    /// <summary>Runs all applications once.</summary>
    public sealed class Applications : IAsyncLifetime
    {
        public async Task InitializeAsync()
        {
            using var channels = new ChannelApplication();
            await channels.Run();
            await ChannelApplication.RunWithSecret();
            await ConsensusApplication.Run();
        }

        public Task DisposeAsync() => Task.CompletedTask;
    }
}
