using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using static ActorUdp.Harness.NetworkNamespaces;

namespace ActorUdp.Specs.Samples;

/// <summary>
/// Network namespaces that imitate pods: each start has an address of its own, and a name that all of them resolve with the same
/// file. This process reaches them only through unix sockets.
/// </summary>
internal sealed class PodNetwork : IDisposable
{
    // Longer than Akka's first seed node waits for others by default.
    private static readonly TimeSpan _timeToLive = TimeSpan.FromSeconds(10);

    // That of many overlay networks.
    private const int Mtu = 1_450;

    private readonly TempFolder _folder = new();
    private readonly string _bridge = NameOf(Environment.ProcessId, "pods");
    private readonly Dictionary<string, IPAddress> _addresses = [];
    private byte _last;

    public PodNetwork()
    {
        File.WriteAllText(Hosts, "127.0.0.1 localhost\n");
        File.WriteAllText(SecretFile, ActorUdp.Security.Secret.Create());
        Create(_bridge).ForEach(tool => tool.Run());
        Ip($"-n {_bridge} link add bridge type bridge").Run();
        Ip($"-n {_bridge} link set bridge up").Run();
    }

    /// <summary>Takes the place of /etc/hosts.</summary>
    public string Hosts => _folder["hosts"];

    /// <summary>Takes the place of the mounted secret.</summary>
    public string SecretFile => _folder["secret"];

    /// <summary>The processes of all pods, including those that have ended.</summary>
    public ConcurrentBag<Pod> Processes { get; } = [];

    /// <summary>What the pods have logged as warnings or errors.</summary>
    public ConcurrentQueue<string> Warnings { get; } = [];

    /// <summary>The pods that have founded a cluster.</summary>
    public ConcurrentQueue<string> Founders { get; } = [];

    /// <summary>Adds a namespace for a pod, with an address that no pod has had.</summary>
    public (string Namespace, IPAddress Address) Add()
    {
        var name = $"{_bridge}{++_last}";
        var address = new IPAddress([198, 18, 77, _last]);
        Create(name).ForEach(tool => tool.Run());
        Ip($"-n {_bridge} link add pod{_last} mtu {Mtu} type veth peer name eth0 mtu {Mtu} netns {name}").Run();
        Ip($"-n {_bridge} link set pod{_last} master bridge up").Run();
        Ip($"-n {name} link set eth0 up").Run();
        Ip($"-n {name} address add {address}/24 dev eth0").Run();
        return (name, address);
    }

    /// <summary>The file of the socket on which a pod gets requests.</summary>
    public string SocketOf(string name) => _folder[name];

    /// <summary>A client for addresses with the namespaces of pods as host names.</summary>
    public HttpClient NewClient() => new(new SocketsHttpHandler
    {
        ConnectCallback = async (context, cancellationToken) =>
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(SocketOf(context.DnsEndPoint.Host)), cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        },
    });

    /// <summary>Has a name resolve to an address. If it had another one, that remains for a while, as with DNS.</summary>
    public async Task SetAddressAsync(string host, IPAddress address)
    {
        if (_addresses.ContainsKey(host))
            await Task.Delay(_timeToLive);

        // The same file, because processes have mounted it.
        _addresses[host] = address;
        File.WriteAllLines(Hosts, ["127.0.0.1 localhost", .. _addresses.Select(entry => $"{entry.Value} {entry.Key}")]);
    }

    /// <summary>Ends all pods.</summary>
    public void Dispose()
    {
        foreach (var process in Processes)
            process.Dispose();
        OwnedBy(owner => owner == Environment.ProcessId).ForEach(name => Delete(name).Run());
        _folder.Dispose();
    }
}
