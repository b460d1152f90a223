using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Pings;
using ActorUdp.Workbench.Replicas;
using ActorUdp.Workbench.Tcp;

namespace ActorUdp.Workbench.Bench.Subjects.Actors;

/// <summary>ActorUdp's sending end: a node that sends bytes on a channel, and pings from an actor.</summary>
internal sealed class UdpSender : PingingEnd
{
    private const int SendsBetweenLooks = 64;
    private const string GrantsName = "grants";

    // The one node that answers keeps up with this.
    private const int DialsAtOnce = 50;

    private static readonly TimeSpan _flushLimit = TimeSpan.FromSeconds(30);

    private readonly HostSystem _host;
    private readonly PeerAddress _peer;
    private readonly PeerChannel _channel;
    private readonly SemaphoreSlim? _window;
    private readonly ConsensusEnd? _replicas;
    private readonly RaftLoad? _load;
    private SnapshotEnd? _snapshots;

    private UdpSender(HostSystem host, PeerAddress peer, BenchOptions options)
        : base(options)
    {
        (_host, _peer) = (host, peer);
        if (options.MaximumUncounted > 0)
        {
            _window = new SemaphoreSlim(options.MaximumUncounted);
            host.Transport.Register(GrantsName, (in ReceivedPayload _) => _window.Release(options.Grant));
        }
        _replicas = options.Kind == BenchKind.Replicas ? new ConsensusEnd(host.System, peer, options) : null;
        _load = options.IsNumbered ? new RaftLoad(options) : null;
        var kind = options.CountsBytes ? ChannelKind.Bulk : ChannelKind.Ordinary;
        _channel = host.Transport.Open(peer, kind, CountingActor.Recipient, _window is null ? null : GrantsName);
    }

    public override long? WireBytes => _host.Transport.Counters.BytesSent;

    public object Statistics => _host.Transport.Peers().First(status => status.Peer == _peer).Statistics;

    public static async Task<UdpSender> ConnectAsync(string address, BenchOptions options, CancellationToken cancellationToken)
    {
        var host = await HostSystem.StartAsync(options.GetHostOptions(isSender: true));
        var peer = PeerAddress.Parse(address);
        await host.ConnectAsync(peer, cancellationToken);
        return new UdpSender(host, peer, options);
    }

    public override Task<long> SendAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        var bytes = Options.CreateMessage();
        return _load?.SendAsync(_replicas is null ? SendNumbered : _replicas.Send, time, cancellationToken)
            ?? Task.Run(() => SendBytesAsync(bytes, time, cancellationToken), cancellationToken);

        void SendNumbered(in RaftMessage message)
        {
            message.Write(bytes);

            // While the peer is unreachable, messages are refused.
            while (_channel.SendAsync(bytes, CancellationToken.None).AsTask().Result != SendResult.Accepted)
                Thread.Sleep(10);
        }
    }

    public override Action<byte[]> OpenPings(MessageHandler answered, bool isUrgent)
    {
        if (_replicas is not null && !isUrgent)
            return _replicas.OpenPings(answered);
        var pinger = _host.System.ActorOf(
            Props.Create<Port>((object message) => answered(((PeerMessage)message).Payload))
                .WithDispatcher(Options.PingDispatcher));
        _host.Transport.Register(pinger.Path.Name, pinger);
        var channel = _host.Transport.Open(
            _peer, isUrgent ? ChannelKind.Control : ChannelKind.Ordinary, PingResponder.Recipient, pinger.Path.Name);
        return ping => channel.TrySend(ping);
    }

    /// <summary>Connects to the receiver under several names, so that it is so many peers. Each gets messages of 1 KiB.</summary>
    public async Task DialAsync(int count, int messages, CancellationToken cancellationToken)
    {
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = DialsAtOnce, CancellationToken = cancellationToken };
        var peers = LoopbackNames.All[..count].Select(name => new PeerAddress(name, _peer.Port));
        await Parallel.ForEachAsync(peers, parallel, async (peer, token) =>
        {
            await _host.ConnectAsync(peer, token);
            var channel = _host.Transport.Open(peer, ChannelKind.Ordinary, CountingActor.Recipient);
            for (var i = 0; i < messages; i++)
                await channel.SendAsync(new byte[1_024], token);
            if (messages > 0 && !await _host.Transport.FlushAsync(peer, _flushLimit))
                throw new CommandException($"{peer} did not get {messages} messages within {Human.Duration(_flushLimit)}");
        });
        if (_host.Transport.Peers().Count(peer => peer.State == OutboundState.Established) is var connected && connected != count)
            throw new CommandException($"only {connected} of {count} peers are connected");
    }

    /// <summary>Sends a file as a stream, or a folder as a snapshot.</summary>
    /// <param name="path">The file or folder.</param>
    /// <param name="rate">The limit in bytes per second; 0 for none.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public async Task CopyAsync(string path, long rate, CancellationToken cancellationToken)
    {
        if (Directory.Exists(path))
        {
            _snapshots ??= new SnapshotEnd(_host.System, folder: "");
            await _snapshots.SendAsync(_peer, path, cancellationToken);
            return;
        }
        var options = new StreamOptions { RateLimit = rate == 0 ? null : new StreamRateLimit(rate) };
        var result = await _host.Transport.SendStreamAsync(_peer, "copy", new FileInfo(path), options, cancellationToken);
        if (result.Status != StreamStatus.Stored)
            throw new CommandException($"the stream was not stored: {result.Text}");
    }

    public override ValueTask DisposeAsync() => _host.DisposeAsync();

    // The transport may keep the memory, because nothing changes it.
    private async Task<long> SendBytesAsync(ReadOnlyMemory<byte> message, TimeSpan time, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte>[] batch = Options.InBatches ? [.. Enumerable.Repeat(message, SendsBetweenLooks)] : [];
        long sent = 0;
        for (var started = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(started) < time
            && !cancellationToken.IsCancellationRequested;)
        {
            if (Options.InBatches)
            {
                Require((await _channel.SendBatchAsync(batch, cancellationToken)).Result);
                sent += batch.Length;
                continue;
            }
            if (_window is not null)
                await _window.WaitAsync(cancellationToken);
            var most = _window is null ? Math.Max(1, SendsBetweenLooks * 1024 / Math.Max(Options.Size, 1024)) : 1;
            var accepted = TrySend(message, most);
            sent += accepted;
            if (accepted == most)
                continue;
            Require(await _channel.SendOwnedAsync(message, cancellationToken));
            sent++;
        }
        var last = new byte[Options.Size];
        last[0] = ArrivalTally.Last;
        Require(await _channel.SendOwnedAsync(last, cancellationToken));
        return sent + 1;
    }

    private int TrySend(ReadOnlyMemory<byte> message, int most)
    {
        for (var i = 0; i < most; i++)
        {
            var result = _channel.TrySendOwned(message);
            if (result == SendResult.BackPressured)
                return i;
            Require(result);
        }
        return most;
    }

    private void Require(SendResult result)
    {
        if (result != SendResult.Accepted)
            throw new CommandException($"a message of {Options.Size} bytes to {_peer} was not accepted: {result}");
    }
}
