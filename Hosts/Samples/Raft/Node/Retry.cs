namespace ActorUdp.Samples.Raft.Node;

/// <summary>The store may refuse any request with <c>MustRetry</c>, and has no event that says when to ask again.</summary>
internal static class Retry
{
    public static TimeSpan Pause { get; } = TimeSpan.FromMilliseconds(20);

    public static async Task UntilAnsweredAsync(Func<Task<bool>> request, CancellationToken cancellationToken)
    {
        while (!await request())
            await Task.Delay(Pause, cancellationToken);
    }
}
