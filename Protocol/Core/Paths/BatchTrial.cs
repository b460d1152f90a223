using System.Numerics;

namespace ActorUdp.Protocol;

/// <summary>How the datagrams that leave at one moment, a <i>burst</i>, are given to the system.</summary>
internal enum BurstKind : byte
{
    Single,
    Batch,

    /// <summary>Singly, because the coin of a <see cref="BatchTrial"/> has said so.</summary>
    DrawnSingle,

    /// <summary>As a batch, for the same reason.</summary>
    DrawnBatch,
}

/// <summary>
/// Finds out whether a path loses datagrams because they leave as a batch. After a loss in a batch, a coin decides how each burst
/// leaves. Congestion, random loss and outages can't see the coin, so they damage both kinds alike. If nearly all damaged bursts
/// are batches, datagrams leave singly until the next trial. No trial sends anything of its own. Pure. Nanoseconds.
/// </summary>
/// <param name="seed">Seeds the coin.</param>
internal sealed class BatchTrial(ulong seed)
{
    // What a burst adds to the score. So a fault shows if it damages more than an eighth of the batches, and four times as many
    // batches as other bursts. Without a fault, the chance of a score about halves with each damaged batch in it.
    private const int DamagedBatch = 8;
    private const int DamagedSingle = -4 * DamagedBatch;
    private const int ArrivedBatch = -1;

    // The scores that show a fault: for the first time, and after a wait.
    private const int FirstLimit = 12 * DamagedBatch;
    private const int RepeatedLimit = 4 * DamagedBatch;

    // Single datagrams cost processor time, so a lossy path rests much longer than its last trial has taken.
    private const int RestFactor = 16;
    private const long LongestRest = 5 * MonotonicNanos.PerSecond;

    // A trial says nothing about a later fault, or one that another fault has hidden.
    // So a rest also ends with so many damaged batches.
    private const int DamagedInRest = 2 * RestFactor;

    private readonly PathBackoff _wait = new();
    private Random? _coin;
    private int _score;
    private int _limit;
    private uint _trials;
    private int _damagedInRest;
    private long _beganAt;
    private long _restsUntil = long.MinValue;

    // The bursts that were counted last.
    private long _damagedAt = long.MinValue;
    private long _arrivedAt = long.MinValue;

    /// <summary>Whether the last trial has shown that batches are lost. Any thread.</summary>
    public bool AreLost { get; private set; }

    /// <summary>Whether a trial runs. Any thread.</summary>
    public bool IsOpen => _score > 0;

    /// <inheritdoc cref="PathBackoff.HasFailedAgain"/>
    public bool HasFailedAgain => _wait.HasFailedAgain;

    /// <summary>Decides how the next burst leaves.</summary>
    public BurstKind Choose(long now)
    {
        if (AreLost && !IsOpen)
        {
            if (now < _wait.Until)
                return BurstKind.Single;
            Begin(RepeatedLimit / 2, RepeatedLimit, now);
        }
        if (!IsOpen)
            return BurstKind.Batch;
        _coin ??= new Random(seed.GetHashCode());
        return _coin.Next(2) == 0 ? BurstKind.DrawnBatch : BurstKind.DrawnSingle;
    }

    /// <summary>A datagram that has followed another one in its burst was acknowledged.</summary>
    public void OnArrived(BurstKind kind, long sentAt, long now)
    {
        if (kind != BurstKind.DrawnBatch || sentAt == _arrivedAt)
            return;
        _arrivedAt = sentAt;
        Add(ArrivedBatch, now);
    }

    /// <summary>A datagram was lost whose burst had several.</summary>
    /// <returns>Whether batches count as lost from now on.</returns>
    public bool OnLost(BurstKind kind, long sentAt, long now)
    {
        if (kind == BurstKind.Single || sentAt == _damagedAt)
            return false;
        _damagedAt = sentAt;
        if (kind != BurstKind.Batch)
            return Add(kind == BurstKind.DrawnBatch ? DamagedBatch : DamagedSingle, now);
        _damagedInRest++;
        var rests = now < _restsUntil && _damagedInRest < DamagedInRest;
        if (IsOpen || AreLost || rests)
            return false;

        // The limit grows with the number of trials, or chance would reach it some day on each lossy path.
        _trials++;
        Begin(DamagedBatch, FirstLimit + (3 * DamagedBatch * BitOperations.Log2(_trials)), now);
        return false;
    }

    private void Begin(int score, int limit, long now)
    {
        _score = score;
        _limit = limit;
        _beganAt = now;
    }

    private bool Add(int points, long now)
    {
        if (!IsOpen)
            return false;
        _score += points;
        if (IsOpen && _score < _limit)
            return false;
        _wait.OnReturned(now);
        AreLost = IsOpen;
        _score = 0;
        _damagedInRest = 0;
        if (AreLost)
            _wait.OnFailed(now);
        else
            _restsUntil = now + Math.Min(RestFactor * (now - _beganAt), LongestRest);
        return AreLost;
    }
}
