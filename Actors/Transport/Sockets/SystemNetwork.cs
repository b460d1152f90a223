using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>The network of the operating system.</summary>
internal sealed class SystemNetwork : IDatagramNetwork
{
    private const int DiscardPort = 9;

    // With a method group, nodes that use no names would load the resolver, too.
    private readonly NameLookups _lookups = new(host => Dns.GetHostAddresses(host));

    public static SystemNetwork Instance { get; } = new();

    public IDatagramSocket Bind(IPEndPoint local, SocketBuffers buffers, int maximumDatagram) =>
        UdpSocket.Bind(local, buffers, maximumDatagram);

    public IDatagramSocket Connect(IPEndPoint remote, SocketBuffers buffers, int maximumDatagram) =>
        UdpSocket.Connect(remote, buffers, maximumDatagram);

    public Task<IPAddress[]> Resolve(string host) => _lookups.Resolve(host);

    public bool IsOfThisMachine(IPAddress address)
    {
        try
        {
            // This sends nothing. Binding would also succeed for other addresses, with Linux's ip_nonlocal_bind and under Wine.
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(address, DiscardPort);
            return IPAddress.IsLoopback(address) || address.Equals(((IPEndPoint)socket.LocalEndPoint!).Address);
        }
        catch (SocketException)
        {
            return false;
        }
    }
}

/// <summary>
/// Runs the system's resolver, which blocks its thread for many seconds if no name server answers. The thread pool must not wait
/// for it, so each lookup has a thread. Callers with the same name share one, and further names wait. Thread-safe.
/// </summary>
/// <param name="resolve">The resolver.</param>
internal sealed class NameLookups(Func<string, IPAddress[]> resolve)
{
    /// <summary>The maximum number of lookups at once.</summary>
    public const int Maximum = 16;

    private readonly Dictionary<string, TaskCompletionSource<IPAddress[]>> _open = [];
    private readonly Queue<(string Host, TaskCompletionSource<IPAddress[]> Result)> _waiting = new();
    private int _threads;

    public Task<IPAddress[]> Resolve(string host)
    {
        lock (_open)
        {
            if (_open.TryGetValue(host, out var result))
                return result.Task;
            _open[host] = result = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue((host, result));
            if (_threads < Maximum)
            {
                new Thread(Run) { IsBackground = true, Name = "actor-udp-names" }.UnsafeStart();
                _threads++;
            }
            return result.Task;
        }
    }

    private void Run()
    {
        while (TryTake() is var (host, result))
        {
            (IPAddress[] Addresses, Exception? Error) found;
            try
            {
                found = (resolve(host), null);
            }
            catch (Exception e)
            {
                found = ([], e);
            }

            // First, so that a caller who has this result gets a new one next time.
            lock (_open)
                _open.Remove(host);
            if (found.Error is null)
                result.SetResult(found.Addresses);
            else
                result.SetException(found.Error);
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
