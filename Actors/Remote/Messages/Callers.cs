using ActorUdp.Protocol;

namespace ActorUdp.Remote;

/// <summary>
/// Creates the actors that wait for the answers to <c>Ask</c>. Their names select the lanes of the answers. Akka's names spread them over all
/// lanes, so that a large answer delays few others. But each lane with a few messages costs a frame and a turn. So while this node asks very
/// often and receives no large messages, callers that follow each other get names that share a lane. Thread-safe.
/// </summary>
internal sealed class Callers(UdpRemoting remoting)
{
    public const int LargeMessage = 64 << 10;

    // A name that ends with it shares its lane with the 4,096 that differ only in their first two digits. Akka's names never contain it.
    private const char SharedMark = '-';
    private const int SharedDigits = 2;

    private const string Digits = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+~";
    private const int DigitBits = 6;

    // After so many callers within this time, those in the same time afterwards share a lane.
    private const int Burst = 64;
    private const long BurstTime = 2 * MonotonicNanos.PerMillisecond;

    private const long PauseAfterLarge = 10 * MonotonicNanos.PerSecond;

    private IActorRefProvider? _local;
    private long _count;

    // Threads may race for these. That only changes which names the next callers get.
    private long _burstBegan;
    private long _sharesUntil;
    private long _pausesUntil;

    /// <summary>The part of a caller's name that selects its lane.</summary>
    public static ReadOnlySpan<char> LaneKeyOf(ReadOnlySpan<char> name) => name is [_, _, .., SharedMark] ? name[SharedDigits..] : name;

    public FutureActorRef<T> Create<T>(TaskCompletionSource<T> answer)
    {
        // The transport starts after the provider.
        if (_local is { } local && remoting.Core is { } core && NextName(core.Clock.Now) is { } name)
            return new(answer, new ChildActorPath(local.TempContainer.Path, name, ActorCell.UndefinedUid), local);
        var caller = remoting.Provider.CreateFutureRef(answer);
        _local ??= caller.Provider;
        return caller;
    }

    /// <summary>A message of at least <see cref="LargeMessage"/> bytes has arrived.</summary>
    public void OnLargeMessage(MonotonicNanos now) => _pausesUntil = now.Value + PauseAfterLarge;

    /// <summary>Counts a caller.</summary>
    /// <returns>Its name; null if Akka names it.</returns>
    public string? NextName(MonotonicNanos now)
    {
        var number = Interlocked.Increment(ref _count);
        if (number % Burst == 0)
            (_sharesUntil, _burstBegan) = (now.Value - _burstBegan < BurstTime ? now.Value + BurstTime : 0, now.Value);
        return now.Value < _sharesUntil && now.Value >= _pausesUntil ? NameOf(number) : null;
    }

    private static string NameOf(long number)
    {
        Span<char> name = stackalloc char[(64 / DigitBits) + 2];
        var length = 0;
        for (; number != 0; number >>= DigitBits)
            name[length++] = Digits[(int)(number % Digits.Length)];
        name[length++] = SharedMark;
        return new string(name[..length]);
    }
}
