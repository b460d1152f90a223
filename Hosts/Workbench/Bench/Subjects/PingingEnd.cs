using ActorUdp.Workbench.Tcp;

namespace ActorUdp.Workbench.Bench.Subjects;

/// <summary>A sending end that carries bytes. It offers its way for pings to others, too.</summary>
internal abstract class PingingEnd(BenchOptions options) : ISendingEnd
{
    public virtual long? WireBytes => null;

    protected BenchOptions Options => options;

    public abstract Task<long> SendAsync(TimeSpan time, CancellationToken cancellationToken);

    /// <summary>Returns a function that sends a ping.</summary>
    /// <param name="answered">Gets the answers.</param>
    /// <param name="isUrgent">Pings take the control channel, or a connection of their own.</param>
    public abstract Action<byte[]> OpenPings(MessageHandler answered, bool isUrgent);

    public Task<PingResult> PingAsync(CancellationToken cancellationToken)
    {
        PingDriver driver = null!;
        driver = new PingDriver(options, OpenPings(answer => driver.Answered(answer), isUrgent: false));
        return driver.RunAsync(cancellationToken);
    }

    public abstract ValueTask DisposeAsync();
}
