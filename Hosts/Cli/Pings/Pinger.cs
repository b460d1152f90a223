using System.Buffers.Binary;
using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Node;
using HdrHistogram;

namespace ActorUdp.Cli.Pings;

/// <summary>
/// Measures round trips on the control channel: numbered messages that a <see cref="PingResponder"/> sends back.
/// </summary>
internal sealed class Pinger : IDisposable
{
    /// <summary>The size of a number and a timestamp, which each ping contains.</summary>
    public const int MinimumSize = sizeof(ulong) + sizeof(long);

    private readonly HostSystem _host;
    private readonly PeerChannel _channel;
    private readonly IActorRef _port;
    private readonly byte[] _payload;
    private readonly Action<ulong, TimeSpan> _answered;
    private readonly Lock _gate = new();
    private readonly HashSet<ulong> _open = [];
    private readonly LongHistogram _times = Latencies.NewHistogram();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ulong _sent;
    private volatile bool _isAnswered;

    /// <param name="host">The local node.</param>
    /// <param name="peer">The node that receives the pings.</param>
    /// <param name="size">The size of a ping in bytes.</param>
    /// <param name="answered">Called with the number and the round-trip time of each answer, on an actor's thread.</param>
    public Pinger(HostSystem host, PeerAddress peer, int size, Action<ulong, TimeSpan> answered)
    {
        _host = host;
        _answered = answered;
        _payload = new byte[Math.Max(size, MinimumSize)];
        _port = host.OpenPort(On, events: false);
        _channel = host.Transport.Open(peer, ChannelKind.Control, PingResponder.Recipient, _port.Path.Name);
    }

    public ulong Sent => _sent;

    /// <summary>Whether the node has answered at least once.</summary>
    public bool IsAnswered => _isAnswered;

    /// <summary>The measured round-trip times. Don't read them while pings wait for answers.</summary>
    public LongHistogram Times => _times;

    /// <summary>Sends the next ping.</summary>
    /// <returns>The result of sending. Unless it is Accepted, the ping counts as lost.</returns>
    public SendResult Ping()
    {
        var number = ++_sent;
        lock (_gate)
            _open.Add(number);
        BinaryPrimitives.WriteUInt64LittleEndian(_payload, number);
        BinaryPrimitives.WriteInt64LittleEndian(_payload.AsSpan(sizeof(ulong)), Stopwatch.GetTimestamp());
        return _channel.TrySend(_payload);
    }

    /// <summary>Waits until all pings are answered, or the time is up.</summary>
    public async Task WhenAnsweredAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(limit);
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                if (_open.Count == 0)
                    return;
                changed = _changed.Task;
            }
            try
            {
                await changed.WaitAsync(timeout.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    public void Dispose() => _host.System.Stop(_port);

    private void On(object message)
    {
        var now = Stopwatch.GetTimestamp();
        if (message is not PeerMessage { Payload: { Length: >= MinimumSize } answer })
            return;
        var number = BinaryPrimitives.ReadUInt64LittleEndian(answer);
        var time = Stopwatch.GetElapsedTime(BinaryPrimitives.ReadInt64LittleEndian(answer.AsSpan(sizeof(ulong))), now);
        TaskCompletionSource changed;
        lock (_gate)
        {
            if (!_open.Remove(number))
                return;
            _times.Record(time.Ticks * TimeSpan.NanosecondsPerTick);
            changed = _changed;
            _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
        _isAnswered = true;
        _answered(number, time);
        changed.SetResult();
    }
}
