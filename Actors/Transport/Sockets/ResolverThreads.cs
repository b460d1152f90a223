using System.Net;

namespace ActorUdp.Sockets;

/// <summary>
/// Runs the system's resolver, which blocks its thread for many seconds if no name server answers. The thread pool must not wait
/// for it, so each lookup has a thread. Further lookups wait. Thread-safe.
/// </summary>
/// <param name="resolve">The resolver.</param>
internal sealed class ResolverThreads(Func<string, IPAddress[]> resolve)
{
    /// <summary>The maximum number of lookups at once.</summary>
    public const int Maximum = 16;

    private readonly Queue<(string Host, LookupResult Report)> _waiting = new();
    private int _threads;

    public void Begin(string host, LookupResult report)
    {
        lock (_waiting)
        {
            _waiting.Enqueue((host, report));
            if (_threads == Maximum)
                return;
            new Thread(Run) { IsBackground = true, Name = "actor-udp-names" }.UnsafeStart();
            _threads++;
        }
    }

    private void Run()
    {
        while (TryTake() is var (host, report))
        {
            try
            {
                report(resolve(host), failure: null);
            }
            catch (Exception e)
            {
                report([], e);
            }
        }
    }

    private (string Host, LookupResult Report)? TryTake()
    {
        lock (_waiting)
        {
            if (_waiting.TryDequeue(out var next))
                return next;
            _threads--;
            return null;
        }
    }
}
