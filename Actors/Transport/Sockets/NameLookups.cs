using System.Net;

namespace ActorUdp.Sockets;

/// <summary>
/// Runs the system's resolver, which blocks its thread for many seconds if no name server answers. The thread pool must not wait
/// for it, so each lookup has a thread. Callers with the same name share one, and further names wait. Thread-safe.
/// </summary>
/// <remarks>
/// Reaching a peer takes several steps that each need its address, and only the first may wait for a slow name server. So a slow
/// result serves the next callers at once, while their own lookup renews it.
/// </remarks>
/// <param name="resolve">The resolver.</param>
/// <param name="time">Measures the lookups.</param>
internal sealed class NameLookups(Func<string, IPAddress[]> resolve, TimeProvider time)
{
    /// <summary>The maximum number of lookups at once.</summary>
    public const int Maximum = 16;

    // A slow result lasts for so many times its lookup, so that the next one can end before.
    private const int LifeFactor = 2;

    // After a faster lookup, a current address is worth the wait.
    private static readonly TimeSpan _slow = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, TaskCompletionSource<IPAddress[]>> _open = [];
    private readonly Dictionary<string, (IPAddress[] Addresses, TimeSpan Until)> _slowResults = [];
    private readonly Queue<(string Host, TaskCompletionSource<IPAddress[]> Result)> _waiting = new();
    private int _threads;

    private TimeSpan Now => time.GetElapsedTime(0);

    public Task<IPAddress[]> Resolve(string host)
    {
        lock (_open)
        {
            var lookup = _open.GetValueOrDefault(host) ?? Begin(host);
            return _slowResults.TryGetValue(host, out var last) && Now < last.Until ? Task.FromResult(last.Addresses) : lookup.Task;
        }
    }

    private TaskCompletionSource<IPAddress[]> Begin(string host)
    {
        var result = _open[host] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiting.Enqueue((host, result));
        if (_threads < Maximum)
        {
            new Thread(Run) { IsBackground = true, Name = "actor-udp-names" }.UnsafeStart();
            _threads++;
        }
        return result;
    }

    private void Run()
    {
        while (TryTake() is var (host, result))
        {
            var began = Now;
            try
            {
                var addresses = resolve(host);
                End(host, addresses, Now - began);
                result.SetResult(addresses);
            }
            catch (Exception e)
            {
                End(host, addresses: null, Now - began);
                result.SetException(e);

                // Nobody waits for a renewal, so .NET would report its exception as unobserved.
                _ = result.Task.Exception;
            }
        }
    }

    // Before the callers continue, so that their next call begins a new lookup.
    private void End(string host, IPAddress[]? addresses, TimeSpan duration)
    {
        lock (_open)
        {
            _open.Remove(host);
            var now = Now;
            foreach (var (name, _) in _slowResults.Where(result => result.Key == host || result.Value.Until <= now))
                _slowResults.Remove(name);
            if (addresses is not null && duration >= _slow)
                _slowResults[host] = (addresses, now + (LifeFactor * duration));
        }
    }

    private (string Host, TaskCompletionSource<IPAddress[]> Result)? TryTake()
    {
        lock (_open)
        {
            if (_waiting.TryDequeue(out var next))
                return next;
            _threads--;
            return null;
        }
    }
}
