using System.Diagnostics;
using ActorUdp.Cli.Node;
using ActorUdp.Sockets;

namespace ActorUdp.Cli.Pings;

/// <summary>Sends pings of several datagrams, until the transport knows whether its batches reach a node.</summary>
internal static class BatchCheck
{
    public const string Untested = "untested";

    private const int DatagramsInPing = 8;
    private const int LeastPings = 8;

    // A lossy path may never give a clear result.
    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan _answerTime = TimeSpan.FromSeconds(3);

    /// <returns><c>arrive</c>, <c>lost</c>, <c>unclear</c>, or <c>untested</c> if this machine sends none on that path.</returns>
    public static async Task<string> RunAsync(HostSystem host, PeerAddress peer, CancellationToken interrupted)
    {
        if (host.Transport.Core.Outbound.Find(peer)?.Connection is not { Batches: { } batches } connection)
            return Untested;
        var largest = Math.Min(IDatagramSocket.MaximumBatch, host.Transport.Settings.ControlMaximumMessageSize / 2);
        var size = Math.Min(DatagramsInPing * connection.Stats.PathDatagramSize, largest);
        using var pinger = new Pinger(host, peer, size, answered: (_, _) => { });
        var clock = Stopwatch.StartNew();
        while (clock.Elapsed < _limit && !interrupted.IsCancellationRequested)
        {
            if (pinger.Ping() != SendResult.Accepted)
                return Untested;
            await pinger.WhenAnsweredAsync(_answerTime, interrupted).ConfigureAwait(false);
            if (connection.Batches != batches || size < connection.Stats.PathDatagramSize)
                return Untested;
            if (batches.AreLost)
                return "lost";
            if (!pinger.IsAnswered)
                break;
            if (pinger.Sent >= LeastPings && !batches.IsOpen)
                return connection.Stats.PacketsLost == 0 ? "arrive" : "unclear";
        }
        return "unclear";
    }
}
