using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Statistics;

/// <summary>
/// The <see cref="FailureTrend"/> of each type of request and recipient. It doesn't depend on the node that answers, because
/// entities move. Not thread-safe.
/// </summary>
internal sealed class FailureTrends
{
    /// <summary>Local actors can be many, so they only get a trend while half of this room is free.</summary>
    public const int Maximum = 2_000;

    // Without room, those that had no request for so long are forgotten.
    private const long Idle = 600 * MonotonicNanos.PerSecond;

    private readonly Dictionary<(string Type, string Recipient), FailureTrend> _trends = [];
    private long _sweptAt;

    /// <returns>Null if there is no room.</returns>
    public FailureTrend? Of(RequestKey request, bool isLocal, long now)
    {
        var key = (request.Type, request.Recipient);
        if (_trends.TryGetValue(key, out var known))
            return known;
        var room = isLocal ? Maximum / 2 : Maximum;
        if (_trends.Count >= room)
            ForgetIdle(now);
        return _trends.Count < room ? _trends[key] = new() : null;
    }

    public FailingRequests[] Read(long now)
    {
        List<FailingRequests> failing = [];
        foreach (var ((type, recipient), trend) in _trends)
        {
            if (trend.Read(now) is var (lately, usual))
                failing.Add(new(type, recipient, lately, usual));
        }
        return [.. failing];
    }

    private void ForgetIdle(long now)
    {
        if (now - _sweptAt < Idle / 10)
            return;
        _sweptAt = now;
        foreach (var (key, trend) in _trends)
        {
            if (now - trend.UsedAt > Idle)
                _trends.Remove(key);
        }
    }
}
