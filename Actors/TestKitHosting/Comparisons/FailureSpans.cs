namespace ActorUdp.TestKit.Comparisons;

/// <summary>
/// For how long failed requests show that an application doesn't work. The timeout of a single one is no outage.
/// </summary>
internal static class FailureSpans
{
    /// <summary>
    /// A failure lasts until the next request that fails, if that is sent while the first one waits. Otherwise, it lasts until
    /// the next request that gets an answer is sent, but not beyond its own end.
    /// </summary>
    /// <param name="requests">In the order in which they were sent.</param>
    public static IEnumerable<(TimeSpan From, TimeSpan To)> Of(
        IEnumerable<(TimeSpan SentAt, TimeSpan EndedAt, bool HasFailed)> requests)
    {
        var nextFailure = TimeSpan.MaxValue;
        var nextSuccess = TimeSpan.MaxValue;
        foreach (var (sentAt, endedAt, hasFailed) in requests.Reverse())
        {
            if (!hasFailed)
            {
                nextSuccess = sentAt;
                continue;
            }
            var next = nextFailure <= endedAt ? nextFailure : nextSuccess;
            yield return (sentAt, next < endedAt ? next : endedAt);
            nextFailure = sentAt;
        }
    }
}
