using System.Net;

namespace ActorUdp.Sockets;

/// <summary>
/// Counts per remote host, so that a single host can't use up a shared limit. A host is an IPv4 address or an IPv6 /64 network.
/// Unix sockets are on this machine, like 127.0.0.1.
/// Thread-safe.
/// </summary>
internal sealed class HostCounts
{
    private readonly Lock _lock = new();
    private readonly Dictionary<UInt128, int> _counts = [];
    private int _total;

    /// <summary>The host that an address belongs to.</summary>
    public static UInt128 HostOf(SocketAddress source)
    {
        var address = ArrivalPath.EndPointOf(source).Address;
        var bytes = (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).GetAddressBytes();
        var significant = Math.Min(bytes.Length, 8);
        var host = (UInt128)significant;
        foreach (var part in bytes.AsSpan(0, significant))
            host = (host << 8) | part;
        return host;
    }

    /// <returns>False if the host has reached its limit, or all hosts together have reached theirs.</returns>
    public bool TryAdd(UInt128 host, int limit, int limitOfAll)
    {
        lock (_lock)
        {
            var count = _counts.GetValueOrDefault(host);
            if (count >= limit || _total >= limitOfAll)
                return false;
            _counts[host] = count + 1;
            _total++;
            return true;
        }
    }

    public void Remove(UInt128 host)
    {
        lock (_lock)
        {
            var count = _counts.GetValueOrDefault(host) - 1;
            _total--;
            if (count > 0)
                _counts[host] = count;
            else
                _counts.Remove(host);
        }
    }
}
