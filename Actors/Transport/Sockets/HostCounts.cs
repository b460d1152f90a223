using System.Buffers.Binary;
using System.Net;

namespace ActorUdp.Sockets;

/// <summary>
/// Counts per remote host, so that a single host can't use up a shared limit. A host is an IPv4 address or an IPv6 /64 network.
/// Unix sockets are on this machine, like 127.0.0.1.
/// Thread-safe.
/// </summary>
internal sealed class HostCounts
{
    private const ulong IPv4 = 4UL << 32;

    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, int> _counts = [];
    private int _total;

    /// <summary>The host that an address belongs to. IPv4 hosts are in 0:4::/32, which IPv6 reserves.</summary>
    /// <remarks>Not a <see cref="UInt128"/>: ReadyToRun skips code that uses classes with such a field.</remarks>
    public static ulong HostOf(SocketAddress source)
    {
        var address = ArrivalPath.EndPointOf(source).Address;
        var bytes = (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).GetAddressBytes();
        return bytes.Length == 4
            ? IPv4 | BinaryPrimitives.ReadUInt32BigEndian(bytes)
            : BinaryPrimitives.ReadUInt64BigEndian(bytes);
    }

    /// <summary>The number of a host in names of files, which must stay the same in all releases.</summary>
    public static UInt128 LongNumberOf(ulong host) => new(host >> 32 == IPv4 >> 32 ? 0UL : 8UL, host);

    /// <returns>False if the host has reached its limit, or all hosts together have reached theirs.</returns>
    public bool TryAdd(ulong host, int limit, int limitOfAll)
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

    public void Remove(ulong host)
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
