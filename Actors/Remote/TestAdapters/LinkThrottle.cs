using Akka.Remote.Transport;

namespace ActorUdp.Remote.TestAdapters;

/// <summary>
/// One direction of a <see cref="TestLink"/>. It drops or delays messages, and keeps their order. System messages wait for the
/// end of a cut, because Akka repeats them until they arrive. Thread-safe.
/// </summary>
internal sealed class LinkThrottle(LocalNode local)
{
    // Messages take their tokens in pieces, because they may be larger than the bucket.
    private const int Piece = 100;
    private const long Step = 1_000_000;

    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(5);

    private readonly Lock _lock = new();
    private Queue<(int Size, bool IsSystem, Action Pass)> _waiting = new();
    private ThrottleMode _mode = Unthrottled.Instance;
    private double _loss;
    private long _bytes;
    private bool _isDraining;

    // How many tokens the first message has taken, and until when. A late timer therefore doesn't lower the rate.
    private int _taken;
    private long _takenAt;

    public bool IsCut => Volatile.Read(ref _mode) is Blackhole;

    /// <summary>Whether a message would be dropped, or wait behind others.</summary>
    public bool IsBlocked => IsCut || Volatile.Read(ref _isDraining);

    // The clock of Akka's buckets.
    private long Now => (long)local.System.Scheduler.HighResMonotonicClock.TotalNanoseconds;

    /// <param name="mode">The rate.</param>
    /// <param name="loss">The share of messages that are dropped.</param>
    public void Set(ThrottleMode mode, double loss)
    {
        lock (_lock)
        {
            (_mode, _loss) = (mode, loss);
            if (IsCut)
                DropWaiting();
            BeginDrain();
        }
    }

    public void DropWaiting()
    {
        lock (_lock)
        {
            _waiting = new(_waiting.Where(message => message.IsSystem));
            (_bytes, _taken) = (_waiting.Sum(message => (long)message.Size), 0);
        }
    }

    /// <summary>Lets a message pass now, later or never.</summary>
    /// <returns>False if too many bytes wait.</returns>
    public bool TryAdd(Func<int> measure, bool isSystem, Action pass)
    {
        bool isFree;
        lock (_lock)
        {
            if (!isSystem && (IsCut || Random.Shared.NextDouble() < _loss))
                return true;
            isFree = _mode is Unthrottled && !_isDraining;
        }
        if (isFree)
        {
            pass();
            return true;
        }
        var size = measure();
        lock (_lock)
        {
            if (_bytes >= local.Settings.OverflowQueue)
                return false;
            if (isSystem || !IsCut)
            {
                _waiting.Enqueue((size, isSystem, pass));
                _bytes += size;
                BeginDrain();
            }
            return true;
        }
    }

    private void BeginDrain()
    {
        if (_isDraining || IsCut || _waiting.Count == 0)
            return;
        (_isDraining, _takenAt) = (true, Now);
        ThreadPool.UnsafeQueueUserWorkItem(static throttle => _ = throttle.DrainAsync(), this, preferLocal: false);
    }

    private async Task DrainAsync()
    {
        while (Continues(out var pass))
        {
            if (pass is null)
                await Task.Delay(_interval).ConfigureAwait(false);
            try
            {
                pass?.Invoke();
            }
            catch (Exception e)
            {
                local.Log.Error(e, "A message that a test has delayed can't be delivered.");
            }
        }
    }

    private bool Continues(out Action? pass)
    {
        lock (_lock)
        {
            pass = null;
            if (IsCut || !_waiting.TryPeek(out var first))
                return _isDraining = false;
            if (local.IsShutDown || TryTakeTokens(first.Size))
                (pass, _bytes, _taken) = (_waiting.Dequeue().Pass, _bytes - first.Size, 0);
            return true;
        }
    }

    private bool TryTakeTokens(int size)
    {
        try
        {
            // A bucket treats more than its capacity like a single token.
            var piece = _mode is TokenBucket && _mode.TimeToAvailable(0, Piece) == _mode.TimeToAvailable(0, 1) ? 1 : Piece;
            for (var now = Now; _taken < size && _takenAt <= now;)
            {
                var tokens = Math.Min(piece, size - _taken);
                if (_mode.TryConsumeTokens(_takenAt, tokens) is (var rest, true))
                    (_mode, _taken) = (rest, _taken + tokens);
                else
                    _takenAt += Step;
            }
            return _taken >= size;
        }
        catch (OverflowException)
        {
            // The bucket has earned more tokens than it can count.
            return true;
        }
    }
}
