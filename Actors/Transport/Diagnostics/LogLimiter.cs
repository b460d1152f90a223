using System.Runtime.InteropServices;
using ActorUdp.Timing;

namespace ActorUdp.Diagnostics;

/// <summary>
/// Decides whether to log a problem of a peer: once a minute for each peer and subject, such as the type of a message. Other
/// nodes can cause any number of problems, so the number of lines is limited. Thread-safe.
/// </summary>
internal sealed class LogLimiter<TPeer>(TransportClock clock)
    where TPeer : notnull
{
    // In a minute.
    private const int MaximumPeers = 1_000;
    private const int MaximumSubjects = 50;

    private static readonly long _interval = (long)TimeSpan.FromMinutes(1).TotalNanoseconds;

    // Hash codes, because other nodes choose the texts.
    private readonly Dictionary<TPeer, HashSet<int>> _logged = [];
    private long _since;

    /// <param name="peer">The peer.</param>
    /// <param name="subject">The hash code of what distinguishes the problem from others.</param>
    public bool IsDue(TPeer peer, int subject)
    {
        var now = clock.Now.Value;
        lock (_logged)
        {
            if (now - _since >= _interval)
            {
                _logged.Clear();
                _since = now;
            }
            if (_logged.Count >= MaximumPeers && !_logged.ContainsKey(peer))
                return false;
            var subjects = CollectionsMarshal.GetValueRefOrAddDefault(_logged, peer, out _) ??= [];
            return subjects.Count < MaximumSubjects && subjects.Add(subject);
        }
    }
}
