using ActorUdp.Cli.Node;
using ActorUdp.Cli.Pings;
using ActorUdp.Workbench.Replicas;

namespace ActorUdp.Workbench.Bench.Subjects.Actors;

/// <summary>ActorUdp's receiving end: a node with a recipient that counts, and an actor that answers pings.</summary>
internal sealed class UdpReceiver : CheckingEnd
{
    private readonly HostSystem _host;
    private readonly int _grant;

    public UdpReceiver(HostSystem host, BenchOptions options)
        : base(options)
    {
        (_host, _grant) = (host, options.Grant);
        if (options.Kind == BenchKind.Replicas)
            _ = new ConsensusEnd(host.System, NewInbox());
        if (options.Folder is { } folder)
        {
            host.Transport.ReceiveStreams(new StreamFolder(folder));
            _ = new SnapshotEnd(host.System, folder);
        }
        if (options.OnlyShard is not null)
            host.Register(CountingActor.Recipient, Checking(NewInbox()));
        else if (options.Tells)
            host.Register(CountingActor.Recipient, Props.Create<CountingActor>(Arrivals, options.Grant));
        else if (options.InBatches)
            host.Transport.Register(CountingActor.Recipient, TakeBatch);
        else
            host.Transport.Register(CountingActor.Recipient, Take);
        host.Register(PingResponder.Recipient, Props.Create<PingResponder>().WithDispatcher(options.PingDispatcher));
    }

    public override string Address => _host.Transport.LocalAddress.ToString();

    public override long? WireBytes => _host.Transport.Counters.BytesSent;

    /// <summary>The numbers of failed TLS handshakes, by reason.</summary>
    public Dictionary<string, long> TlsFailures() => Enum.GetValues<SecureExchangeProblem>()
        .Where(problem => _host.Transport.Counters.Of(problem) > 0)
        .ToDictionary(problem => $"{problem}", problem => _host.Transport.Counters.Of(problem));

    public override ValueTask DisposeAsync() => _host.DisposeAsync();

    private static Props Checking(RaftInbox inbox) =>
        Props.Create<Port>((object message) => inbox.AddAlone(((PeerMessage)message).Payload));

    // Grants the sender more, as CountingActor does.
    private void Take(in ReceivedPayload message)
    {
        Arrivals.Add(message.Payload);
        if (_grant > 0 && Arrivals.Total % _grant == 0)
            message.ReplyTo!.TrySend(CountingActor.Granted);
    }

    private void TakeBatch(ReceivedBatch batch)
    {
        foreach (var message in batch)
            Take(message);
    }
}
