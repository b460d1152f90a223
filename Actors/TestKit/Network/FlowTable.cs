using System.Net;

namespace ActorUdp.TestKit.Network;

/// <summary>
/// The flows that hosts behind a NAT or a stateful firewall have opened. Only answers to them pass from outside. Guarded by the
/// fabric's lock.
/// </summary>
/// <param name="address">The public address of a NAT; null for a firewall, which changes no address.</param>
internal sealed class FlowTable(IPAddress? address)
{
    private const int FirstPort = 1024;

    private readonly Dictionary<(IPEndPoint Inside, IPEndPoint Outside), IPEndPoint> _public = [];
    private readonly Dictionary<(IPEndPoint Public, IPEndPoint Outside), IPEndPoint> _inside = [];
    private int _flows;

    /// <summary>Whether it admits no new flows.</summary>
    public bool IsFull { get; set; }

    /// <returns>The source address of a datagram that leaves; null if it is dropped.</returns>
    public IPEndPoint? Leave(IPEndPoint from, IPEndPoint to)
    {
        if (_public.TryGetValue((from, to), out var source) || IsFull)
            return source;
        source = address is null ? from : new(address, FirstPort + (_flows++ % (IPEndPoint.MaxPort - FirstPort)));
        _inside[(source, to)] = from;
        return _public[(from, to)] = source;
    }

    /// <returns>The destination of a datagram from outside; null if it is dropped.</returns>
    public IPEndPoint? Enter(IPEndPoint from, IPEndPoint to) => _inside.GetValueOrDefault((to, from));

    public void Flush()
    {
        _public.Clear();
        _inside.Clear();
    }

    /// <summary>The next flows get the ports of the old ones, beginning with the second.</summary>
    public void FlushAndReusePorts()
    {
        _flows += 1 - _public.Count;
        Flush();
    }
}
