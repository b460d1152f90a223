using ActorUdp.Harness;
using static ActorUdp.Harness.NetworkNamespaces;

namespace ActorUdp.Workbench.Lab.Topology;

/// <summary>
/// The calls that build the network of a lab. Hosts and two routers are network namespaces, connected by veth pairs. The emulated
/// path is between the routers. They drop packets with nftables, and limit the rate with tc. The hosts don't, because their
/// transports would notice it.
/// </summary>
/// <remarks>
/// <code>
/// host a ── router left ══ wan ══ router right ── host b
/// host c ──┘
/// </code>
/// RFC 2544 reserves these addresses for benchmarks.
/// </remarks>
/// <param name="path">What to emulate.</param>
/// <param name="processId">The process of the lab. If it is killed, the next lab finds its namespaces by this ID.</param>
internal sealed class LabPlan(LabPath path, int processId)
{
    /// <summary>The device between the routers, in each of them.</summary>
    public const string Wan = "wan";

    /// <summary>The second device of the forwarder, before it is moved to the right router.</summary>
    public const string FarWan = "wan-far";

    /// <summary>The address of host b, to which the others send.</summary>
    public const string ServerAddress = "198.18.2.2";

    /// <summary>The address of host a.</summary>
    public const string ClientAddress = "198.18.1.2";

    private const int LossParts = 100_000;

    // Large enough for the fastest emulated paths, so that buffers don't limit TCP.
    private const string TcpBuffers = "4096 131072 33554432";

    // Packets that wait for the forwarder. The queue of the bottleneck is in front of it, in the traffic shaper.
    private const int ForwarderQueue = 4000;

    public LabPath Path => path;

    public string HostA => NameOf(processId, "a");

    public string HostB => NameOf(processId, "b");

    public string HostC => NameOf(processId, "c");

    public string LeftRouter => NameOf(processId, "left");

    public string RightRouter => NameOf(processId, "right");

    public string[] Namespaces =>
        path.Hosts == 3 ? [HostA, HostB, HostC, LeftRouter, RightRouter] : [HostA, HostB, LeftRouter, RightRouter];

    /// <summary>Creates namespaces and the links of the hosts. The forwarder isn't needed yet.</summary>
    public ToolCall[] Build() =>
    [
        .. Namespaces.SelectMany(name => Create(name).Append(Write(name, "net/ipv6/conf/all/disable_ipv6", "1"))),
        Write(LeftRouter, "net/ipv4/ip_forward", "1"),
        Write(RightRouter, "net/ipv4/ip_forward", "1"),
        .. Attach(HostA, LeftRouter, "a", 1),
        .. Attach(HostB, RightRouter, "b", 2),
        .. path.Hosts == 3 ? Attach(HostC, LeftRouter, "c", 3) : [],
    ];

    /// <summary>Connects the routers. With a delay, the devices of the forwarder must already exist in the left router.</summary>
    public ToolCall[] Join() =>
    [
        path.IsDelayed
            ? Ip($"-n {LeftRouter} link set dev {FarWan} netns {RightRouter} name {Wan}")
            : Ip($"link add {Wan} netns {LeftRouter} type veth peer name {Wan} netns {RightRouter}"),
        .. Side(LeftRouter, "198.18.0.1", "198.18.0.2"),
        .. Side(RightRouter, "198.18.0.2", "198.18.0.1"),
    ];

    /// <summary>Drops all packets between the routers, without telling the senders.</summary>
    public ToolCall Cut() => new ToolCall("nft",
        "add table inet cut; add chain inet cut forward { type filter hook forward priority -10; policy drop; }").In(LeftRouter);

    /// <summary>Ends a <see cref="Cut"/>.</summary>
    public ToolCall Heal() => new ToolCall("nft", "delete table inet cut").In(LeftRouter);

    public IEnumerable<ToolCall> Remove() => Namespaces.Select(Delete);

    private static ToolCall Write(string networkNamespace, string setting, string value) =>
        new ToolCall("sh", "-c", $"! [ -e /proc/sys/{setting} ] || echo '{value}' > /proc/sys/{setting}").In(networkNamespace);

    private static ToolCall[] Attach(string host, string router, string port, int net) =>
    [
        Ip($"link add eth0 netns {host} type veth peer name {port} netns {router}"),

        // One packet for each segment, as on a real link. Otherwise, the shaper would get 64 KiB at once.
        Ip($"-n {host} link set dev eth0 gso_max_size 1500 gso_max_segs 1 up"),
        Ip($"-n {router} link set dev {port} up"),
        Ip($"-n {host} addr add 198.18.{net}.2/24 dev eth0"),
        Ip($"-n {router} addr add 198.18.{net}.1/24 dev {port}"),

        // Linux's usual congestion control, whatever this machine has chosen.
        Ip($"-n {host} route add default via 198.18.{net}.1 congctl cubic"),
        Write(host, "net/ipv4/tcp_rmem", TcpBuffers),
        Write(host, "net/ipv4/tcp_wmem", TcpBuffers),

        // Connections must not use what earlier ones have learnt about the path.
        Write(host, "net/ipv4/tcp_no_metrics_save", "1"),
    ];

    private IEnumerable<ToolCall> Side(string router, string own, string other)
    {
        yield return Ip($"-n {router} addr add {own} peer {other} dev {Wan}");
        yield return Ip($"-n {router} link set dev {Wan} txqueuelen {ForwarderQueue} up");
        yield return Ip($"-n {router} route add 198.18.0.0/16 via {other} dev {Wan}");
        var shaper = $"tbf rate {path.BitsPerSecond}bit burst {path.BurstBytes}b limit {path.QueueBytes}b";
        if (path.BitsPerSecond > 0)
            yield return new ToolCall("tc", $"-n {router} qdisc add dev {Wan} root {shaper}".Split(' '));
        var chain = "add table inet lab; add chain inet lab forward { type filter hook forward priority 0; }";
        var rule = $"oifname {Wan} numgen random mod {LossParts} < {path.LossPercent / 100 * LossParts:0} counter drop";
        if (path.LossPercent > 0)
            yield return new ToolCall("nft", $"{chain}; add rule inet lab forward {rule}").In(router);
    }
}
