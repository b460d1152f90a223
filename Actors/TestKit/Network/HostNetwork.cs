using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;
using ActorUdp.TestKit.Tcp;

namespace ActorUdp.TestKit.Network;

/// <summary>
/// The network of one incarnation of a node. After a crash, its sockets are closed, it can't open others, and datagrams that it
/// still sends are dropped. Thread-safe.
/// </summary>
internal sealed class HostNetwork(Fabric fabric, SimulatedHost host) : IDatagramNetwork
{
    private readonly Lock _lock = new();
    private readonly HashSet<SimulatedSocket> _sockets = [];
    private ProcessTcp? _tcp;
    private NameLookups? _lookups;
    private bool _severed;

    public SimulatedHost Host => host;

    /// <summary>Whether its sockets carry the segments of TCP, which has its own ports.</summary>
    public bool IsTcp { get; init; }

    /// <summary>Whether its sockets send several datagrams with one call.</summary>
    public bool HasBatches { get; init; }

    public bool IsSimulated => true;

    public IIdleConnections IdleConnections => fabric.IdleConnections.Of(this);

    /// <summary>Whether the process has used TCP.</summary>
    public bool HasTcp => _tcp is not null;

    public bool CarriesTcp => fabric.CarriesTcp;

    public ITcpNetwork Tcp => ProcessTcp;

    /// <summary>The start of a node uses it first. Only one node at a time starts, so this needs no lock.</summary>
    public ProcessTcp ProcessTcp
    {
        get
        {
            fabric.CarriesTcp = true;
            return _tcp ??= new(host.Tcp ??= new(fabric, host), Resolve);
        }
    }

    public IDatagramSocket Bind(IPEndPoint local, SocketBuffers buffers, int maximumDatagram)
    {
        if (local.AddressFamily != AddressFamily.InterNetwork)
            throw new SocketException((int)SocketError.AddressFamilyNotSupported, "a simulated network has IPv4 addresses only");

        // The default configuration contains loopback, which means the simulated host here.
        if (!local.Address.Equals(host.Address) && !local.Address.Equals(IPAddress.Any) && !IPAddress.IsLoopback(local.Address))
        {
            throw new SocketException(
                (int)SocketError.AddressNotAvailable,
                $"{local.Address} is not an address of the simulated host {host.Name}, which has {host.Address}");
        }
        return Add(local.Port, remote: null, buffers);
    }

    public IDatagramSocket Connect(IPEndPoint remote, SocketBuffers buffers, int maximumDatagram)
    {
        if (remote.AddressFamily != AddressFamily.InterNetwork || host.IsUnplugged)
            throw new SocketException((int)SocketError.NetworkUnreachable);
        return Add(port: 0, IPAddress.IsLoopback(remote.Address) ? new IPEndPoint(host.Address, remote.Port) : remote, buffers);
    }

    public Task<IPAddress[]> Resolve(string name) =>
        LazyInitializer.EnsureInitialized(ref _lookups, () => new(BeginLookup, fabric.Timers)).Resolve(name);

    /// <summary>Looks a name up as DotNetty does: each time anew.</summary>
    /// <exception cref="SocketException">The name is unknown (from the task).</exception>
    public Task<IPAddress> AskNameServer(string name)
    {
        var answer = new TaskCompletionSource<IPAddress>(TaskCreationOptions.RunContinuationsAsynchronously);
        fabric.Names.Begin(name, host, (addresses, failure) =>
        {
            if (failure is null)
                answer.SetResult(addresses[0]);
            else
                answer.SetException(failure);
        });
        return answer.Task;
    }

    public bool IsOfThisMachine(IPAddress address) => IPAddress.IsLoopback(address) || address.Equals(host.Address);

    /// <summary>Closes all sockets. From now on, this incarnation neither sends nor receives.</summary>
    public void Sever()
    {
        SimulatedSocket[] sockets;
        lock (_lock)
        {
            _severed = true;
            sockets = [.. _sockets];
        }
        foreach (var socket in sockets)
            socket.Sever();
        fabric.IdleConnections.OnKilled(this);
        _tcp?.End();
    }

    public void Remove(SimulatedSocket socket)
    {
        lock (_lock)
            _sockets.Remove(socket);
    }

    private SimulatedSocket Add(int port, IPEndPoint? remote, SocketBuffers buffers)
    {
        lock (_lock)
        {
            if (_severed)
                throw new SocketException((int)SocketError.NetworkDown);
            var socket = new SimulatedSocket(fabric, this, remote, buffers.Receive);
            socket.Open(port);
            _sockets.Add(socket);
            return socket;
        }
    }

    // Before its first socket, a node looks up its own name. Its start blocks meanwhile, so no time would pass.
    private void BeginLookup(string name, LookupResult report)
    {
        bool hasSockets;
        lock (_lock)
            hasSockets = _sockets.Count > 0;
        fabric.Names.Begin(name, host, report, mayWait: hasSockets);
    }
}
