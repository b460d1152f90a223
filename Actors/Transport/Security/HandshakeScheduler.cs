using System.IO.Pipelines;

namespace ActorUdp.Security;

/// <summary>
/// Computes TLS handshakes on the thread pool, on at most half of the processors, so that messages don't wait for them.
/// Handshakes that have begun come first, then new dials of this process, then new dialers. Anyone can begin a handshake, but
/// only a peer completes it. The time for all others is limited, so that a flood of them takes little from the application.
/// Thread-safe.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="processors">The number of processors.</param>
internal sealed class HandshakeScheduler(TimeProvider time, int processors) : IThreadPoolWorkItem
{
    /// <summary>The share of each processor for handshakes that don't succeed.</summary>
    private const double Share = 0.125;

    /// <summary>
    /// How much may be computed for handshakes that haven't succeeded yet before new ones wait. It is enough for about a hundred.
    /// Those that have begun wait at twice as much.
    /// </summary>
    private static readonly TimeSpan _credit = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// A turn counts for at most this. It is usually shorter, but lasts longer while the process is suspended or waits for a
    /// processor.
    /// </summary>
    private static readonly TimeSpan _longestTurn = TimeSpan.FromMilliseconds(5);

    /// <summary>How often handshakes that wait for their share are checked.</summary>
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan _overdue = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Queue<Turn> _proven = new();
    private readonly Queue<Turn> _begun = new();
    private readonly Queue<Turn> _newDials = new();
    private readonly Queue<Turn> _new = new();
    private int _computing;
    private TimeSpan _unproven;
    private long _reducedAt = time.GetTimestamp();
    private bool _isPaused;
    private bool _wasOverdue;

    /// <summary>The scheduler of this process.</summary>
    public static HandshakeScheduler Shared { get; } = new(TimeProvider.System, Environment.ProcessorCount);

    void IThreadPoolWorkItem.Execute()
    {
        if (!TryTake(out var turn))
            return;
        var began = time.GetTimestamp();
        turn.Action(turn.State);
        Count(turn.Handshake, time.GetElapsedTime(began));

        // Work that the thread pool got meanwhile comes first.
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    private void Add(Turn turn, bool hasBegun)
    {
        lock (_lock)
        {
            var queue = turn.Handshake.IsProven ? (hasBegun ? _proven : _newDials) : (hasBegun ? _begun : _new);
            queue.Enqueue(turn with { AddedAt = time.GetTimestamp() });
        }
        Continue();
    }

    /// <summary>Uses another processor if there is one.</summary>
    private void Continue()
    {
        lock (_lock)
        {
            if (_computing >= Math.Max(1, processors / 2))
                return;
            _computing++;
        }
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    private bool TryTake(out Turn turn)
    {
        lock (_lock)
        {
            var now = time.GetTimestamp();
            _unproven -= Share * processors * time.GetElapsedTime(_reducedAt, now);
            _unproven = _unproven < TimeSpan.Zero ? TimeSpan.Zero : _unproven;
            _reducedAt = now;
            if (TryTakeOverdue(now, out turn)
                || _proven.TryDequeue(out turn)
                || (_unproven <= 2 * _credit && _begun.TryDequeue(out turn))
                || _newDials.TryDequeue(out turn)
                || (_unproven <= _credit && _new.TryDequeue(out turn)))
            {
                return true;
            }
            _computing--;
            if (_begun.Count + _new.Count > 0 && !_isPaused)
            {
                _isPaused = true;
                _ = ContinueLater();
            }
            return false;
        }
    }

    /// <summary>Gives every second turn to a new dialer that has waited for long, so that many dials don't keep it out.</summary>
    private bool TryTakeOverdue(long now, out Turn turn)
    {
        turn = default;
        _wasOverdue = !_wasOverdue && _unproven <= _credit && _new.TryPeek(out var oldest)
            && time.GetElapsedTime(oldest.AddedAt, now) >= _overdue;
        return _wasOverdue && _new.TryDequeue(out turn);
    }

    private async Task ContinueLater()
    {
        await Task.Delay(_pause, time).ConfigureAwait(false);
        lock (_lock)
            _isPaused = false;
        Continue();
    }

    private void Count(Handshake handshake, TimeSpan turn)
    {
        turn = turn < _longestTurn ? turn : _longestTurn;
        lock (_lock)
        {
            if (handshake.IsProven)
                return;
            handshake.Used += turn;
            _unproven += turn;
        }
    }

    private void OnProven(Handshake handshake)
    {
        lock (_lock)
        {
            handshake.IsProven = true;
            _unproven -= handshake.Used;
        }
    }

    private readonly record struct Turn(Handshake Handshake, Action<object?> Action, object? State, long AddedAt = 0);

    /// <summary>Runs what one handshake computes.</summary>
    /// <param name="scheduler">The scheduler.</param>
    /// <param name="isDial">Whether this node has begun it.</param>
    internal sealed class Handshake(HandshakeScheduler scheduler, bool isDial) : PipeScheduler
    {
        private bool _hasBegun;

        /// <summary>Whether this node has begun it, or the other end is a peer. The scheduler sets it.</summary>
        public bool IsProven { get; set; } = isDial;

        /// <summary>How long it has computed. Only the scheduler uses it.</summary>
        public TimeSpan Used { get; set; }

        public override void Schedule(Action<object?> action, object? state)
        {
            // The turn may schedule the next one before this call returns.
            var hasBegun = _hasBegun;
            _hasBegun = true;
            scheduler.Add(new Turn(this, action, state), hasBegun);
        }

        /// <summary>The other end has proved to be a peer.</summary>
        public void OnProven() => scheduler.OnProven(this);
    }
}
