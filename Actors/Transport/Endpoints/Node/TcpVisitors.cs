using System.Net;

namespace ActorUdp.Endpoints;

/// <summary>
/// The IP addresses that may open a connection over UDP: those that have reached this node's TCP port, and those that have
/// accepted its own connection over UDP. So whatever guards that port, or stands in front of it, also decides about UDP.
/// Thread-safe.
/// </summary>
/// <remarks>
/// An address counts while it is connected, and for a while afterwards. Only the latter has a limit, so a flood displaces nobody
/// who is connected. A Hello is faster than the visit beside it, so the newest unanswered ones are kept.
/// </remarks>
internal sealed class TcpVisitors(TimeProvider time)
{
    /// <summary>So many addresses are in each of two generations of former visitors.</summary>
    public const int GenerationSize = 16_384;

    private const int MaximumHellos = 512;

    private readonly Lock _lock = new();
    private readonly Dictionary<IPAddress, int> _connected = [];
    private readonly List<KeptHello> _hellos = [];
    private HashSet<IPAddress> _newer = [];
    private HashSet<IPAddress> _older = [];
    private long _newerSince = time.GetTimestamp();

    /// <summary>How long an address counts at least after its last connection, unless many others follow.</summary>
    public static TimeSpan GenerationTime { get; } = TimeSpan.FromSeconds(15);

    /// <summary>Lets an address in, and answers its Hellos.</summary>
    /// <returns>Must be disposed when the connection ends.</returns>
    public IDisposable Add(IPAddress address)
    {
        var host = Plain(address);
        List<KeptHello> waiting;
        lock (_lock)
        {
            _connected[host] = _connected.GetValueOrDefault(host) + 1;
            waiting = _hellos.FindAll(hello => hello.Host.Equals(host));
            _hellos.RemoveAll(hello => hello.Host.Equals(host));
        }
        foreach (var hello in waiting.Where(IsRecent))
            hello.Answer();
        return new Visit(this, host);
    }

    public bool Contains(IPAddress address)
    {
        var host = Plain(address);
        lock (_lock)
        {
            Age();
            return _connected.ContainsKey(host) || _newer.Contains(host) || _older.Contains(host);
        }
    }

    /// <summary>Keeps a Hello until its address is let in.</summary>
    /// <param name="address">Its source.</param>
    /// <param name="uid">The process that it names.</param>
    /// <param name="answer">Processes it again, on any thread.</param>
    /// <returns>False if the address has just been let in.</returns>
    public bool TryKeep(IPAddress address, ulong uid, Action answer)
    {
        lock (_lock)
        {
            if (Contains(address))
                return false;
            if (_hellos.Count == MaximumHellos)
                _hellos.RemoveRange(0, MaximumHellos / 4);
            _hellos.Add(new(Plain(address), uid, time.GetTimestamp(), answer));
            return true;
        }
    }

    /// <summary>The address from which a process has just sent a Hello in vain; null if there is none.</summary>
    public IPAddress? FindKeptOut(ulong uid)
    {
        lock (_lock)
            return _hellos.FindLast(hello => hello.Uid == uid && IsRecent(hello))?.Host;
    }

    // Without a scope, which Akka's addresses may lack.
    private static IPAddress Plain(IPAddress address) =>
        address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : new(address.GetAddressBytes());

    private bool IsRecent(KeptHello hello) => time.GetElapsedTime(hello.At) < GenerationTime;

    private void Age()
    {
        var age = time.GetElapsedTime(_newerSince);
        if (age < GenerationTime && _newer.Count < GenerationSize)
            return;
        _older = age < 2 * GenerationTime ? _newer : [];
        _newer = [];
        _newerSince = time.GetTimestamp();
    }

    private void Remove(IPAddress host)
    {
        lock (_lock)
        {
            if (--_connected[host] == 0)
                _connected.Remove(host);
            Age();
            _newer.Add(host);
        }
    }

    private sealed record KeptHello(IPAddress Host, ulong Uid, long At, Action Answer);

    private sealed class Visit(TcpVisitors owner, IPAddress host) : IDisposable
    {
        private bool _hasEnded;

        public void Dispose()
        {
            if (!Interlocked.Exchange(ref _hasEnded, true))
                owner.Remove(host);
        }
    }
}
