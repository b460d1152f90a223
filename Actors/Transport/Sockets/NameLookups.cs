using System.Net;

namespace ActorUdp.Sockets;

/// <summary>Takes the addresses of a name, or the reason why there are none.</summary>
internal delegate void LookupResult(IPAddress[] addresses, Exception? failure);

/// <summary>Looks up host names. Callers with the same name share one lookup. Thread-safe.</summary>
/// <remarks>
/// Reaching a peer takes several steps that each need its address, and only the first may wait for a slow name server. So a slow
/// result serves the next callers at once, while their own lookup renews it.
/// </remarks>
/// <param name="begin">Asks the name server, without waiting for it.</param>
/// <param name="time">Measures the lookups.</param>
internal sealed class NameLookups(Action<string, LookupResult> begin, TimeProvider time)
{
    // A slow result lasts for so many times its lookup, so that the next one can end before.
    private const int LifeFactor = 2;

    // After a faster lookup, a current address is worth the wait.
    private static readonly TimeSpan _slow = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, TaskCompletionSource<IPAddress[]>> _open = [];
    private readonly Dictionary<string, (IPAddress[] Addresses, TimeSpan Until)> _slowResults = [];

    private TimeSpan Now => time.GetElapsedTime(0);

    public Task<IPAddress[]> Resolve(string host)
    {
        lock (_open)
        {
            var lookup = _open.GetValueOrDefault(host) ?? Begin(host);
            return _slowResults.TryGetValue(host, out var last) && Now < last.Until
                ? Task.FromResult(last.Addresses)
                : lookup.Task;
        }
    }

    private TaskCompletionSource<IPAddress[]> Begin(string host)
    {
        var result = _open[host] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var began = Now;
        begin(host, (addresses, failure) =>
        {
            End(host, failure is null ? addresses : null, Now - began);
            if (failure is null)
                result.SetResult(addresses);
            else
                result.SetException(failure);

            // Nobody waits for a renewal, so .NET would report its exception as unobserved.
            _ = result.Task.Exception;
        });
        return result;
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
}
