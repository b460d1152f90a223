using System.Net;
using ActorUdp.Cli.Processes;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.MultiProcess.Support;

/// <summary>A node of the demo. Its process can be restarted.</summary>
/// <param name="name">The name of the member.</param>
/// <param name="hasRelay">Whether the others reach it only through a <see cref="UdpRelay"/>.</param>
internal sealed class ClusterMember(string name, bool hasRelay) : IDisposable
{
    // Below the range of ephemeral ports, so that no other socket gets them while the process is away.
    private static int _lastPort = Random.Shared.Next(20_000, 30_000);

    private readonly IPEndPoint _listen = new(IPAddress.Loopback, Interlocked.Increment(ref _lastPort));
    private readonly int _relayPort = Interlocked.Increment(ref _lastPort);
    private UdpRelay? _relay;

    public string Name => name;

    public NodeProcess? Process { get; private set; }

    public string Address { get; private set; } = "";

    public int Uid { get; private set; }

    /// <summary>Waits until all of them see all of them as up.</summary>
    public static Task AllUp(ClusterMember[] members) =>
        Task.WhenAll(members.SelectMany(member => members.Select(other => member.Sees("MemberUp", other.Address, other.Uid))));

    public async Task Start(string? seed)
    {
        Dispose();
        _relay = hasRelay ? new UdpRelay(_listen, _relayPort) : null;

        // On a busy machine, processes pause for longer than the demo accepts, and would down each other.
        string[] arguments = ["demo-node", "--name", name, "--listen", $"{_listen}", "--actor-udp", "--heartbeat-pause", "8", "--settings", Settings()];
        var start = NodeProcess.ProgramOf<NodeProcess>([.. arguments, .. seed is null ? (string[])[] : ["--seed", seed]]);
        Process = await NodeProcess.StartListeningAsync(name, start, ControlledNode.Patience, CancellationToken.None);
        Address = Process.Address;
        Uid = (await Says("Listening")).Number("uid");
    }

    private string Settings()
    {
        // Akka logs an error if this takes longer.
        const string Sharding = "akka.cluster.sharding.waiting-for-state-timeout = 20 s\n";

        // The relay carries nothing but UDP. It tells the nodes apart by the port that they send from.
        return !hasRelay ? Sharding : Sharding + $$"""
            akka.remote {
              enabled-transports = ["akka.remote.actor-udp"]
              actor-udp {
                transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
                hostname = "{{_listen.Address}}"
                port = {{_listen.Port}}
                public-port = {{_relayPort}}
              }
            }
            actor-udp.send-socket = shared
            """;
    }

    /// <summary>Starts the process again, at the same address.</summary>
    public async Task StartAgain(string seed)
    {
        (var address, var uid) = (Address, Uid);
        await Start(seed);
        Assert.Equal(address, Address);
        Assert.NotEqual(uid, Uid);
    }

    /// <summary>Cuts the connections that these members dial to it, and no others.</summary>
    public void CutOff(ClusterMember[] others) => _relay!.IsCutOff = peer => others.Any(o => o._listen.Equals(peer));

    public void Dispose()
    {
        Process?.Dispose();
        _relay?.Dispose();
    }

    public Task<ProcessEvent> Sees(string what, string address, int uid) => Process!.WaitAsync(
        0, e => e.Is(what) && e.Text("member") == address && e.Number("memberUid") == uid, ControlledNode.Patience, $"saw {what} of {address}", CancellationToken.None);

    public Task<ProcessEvent> Says(string what) =>
        Process!.WaitAsync(0, e => e.Is(what), ControlledNode.Patience, $"said {what}", CancellationToken.None);
}
