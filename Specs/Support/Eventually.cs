namespace ActorUdp.Specs;

/// <summary>Waits for a state that no event announces.</summary>
public static class Eventually
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    /// <param name="condition">The state.</param>
    /// <param name="problem">Describes the state at the end if the condition never became true.</param>
    public static async Task Holds(Func<bool> condition, Func<string> problem)
    {
        using var timeout = new CancellationTokenSource(_timeout);
        while (!condition())
        {
            if (timeout.IsCancellationRequested)
                throw new TimeoutException(problem());
            await Task.Delay(20);
        }
    }
}
