using ActorUdp.Endpoints;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>A turn that doesn't end until it is disposed or renewed.</summary>
internal sealed class Blocker : IRunnable, IDisposable
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly SemaphoreSlim _started = new(0);
    private readonly SemaphoreSlim _ended = new(0);
    private readonly EndpointThread _thread;

    public Blocker(EndpointThread thread)
    {
        (_thread = thread).Execute(this);
        Assert.True(_started.Wait(_timeout));
    }

    /// <summary>Ends the turn, and waits until the next one has begun.</summary>
    public void Renew()
    {
        _thread.Execute(this);
        _ended.Release();
        Assert.True(_started.Wait(_timeout));
    }

    public void Run()
    {
        _started.Release();
        _ended.Wait(_timeout);
    }

    public void Execute() => Run();

    public void Dispose() => _ended.Release();
}
