using ActorUdp.Protocol;
using ActorUdp.TestKit.Limits;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>The calls that are replaced in Akka's TestKit. Its other calls stay real.</summary>
internal static class SpecCalls
{
    public static DateTime GetUtcNow() => SpecClock.UtcNow;

    /// <summary>The pause between two checks of a condition passes in both times, because it may depend on either.</summary>
    public static Task Pause(TimeSpan pause, CancellationToken token) =>
        SpecClock.IsOfTest && SpecClock.Current is { } time ? PauseBoth(time, pause, token) : Task.Delay(pause, token);

    private static async Task PauseBoth(VirtualTime time, TimeSpan pause, CancellationToken token)
    {
        using (time.Spec.Begin(isWait: true))
        {
            var end = time.Clock.Now + MonotonicNanos.ToNanos(pause);
            await Task.Delay(pause, token).ConfigureAwait(false);
            if (!time.IsDisposed)
                await time.AdvanceIfFree(end, () => false).ConfigureAwait(false);
        }
    }
}
