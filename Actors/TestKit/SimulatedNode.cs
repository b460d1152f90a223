using System.Net;
using ActorUdp.Configuration;
using ActorUdp.TestKit.Network;
using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit;

/// <summary>
/// One incarnation of a node on a <see cref="SimulatedNetwork"/>: an actor system and its transport. After a restart, another
/// object with the same name represents the node. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// var node = network["a"];
/// var request = node.Run(() => node.System.ActorSelection("/user/desk").Ask&lt;string>("open?"));
/// await network.Until(request, TimeSpan.FromMinutes(1));
/// </code>
/// </example>
public sealed class SimulatedNode
{
    internal SimulatedNode(string name, ActorSystem system, HostNetwork network, Func<SimulatedNode>? recreate)
    {
        Name = name;
        System = system;
        Network = network;
        Recreate = recreate;
    }

    /// <summary>The host name in its address, <c>udp://name:9000</c>.</summary>
    public string Name { get; }

    /// <summary>The actor system.</summary>
    public ActorSystem System { get; }

    /// <summary>The transport. The first call starts the transport of an attached system.</summary>
    public UdpTransport Udp => UdpTransport.Get(System);

    /// <summary>The address that the node advertises to its peers.</summary>
    /// <exception cref="BindException">The port of an attached system is taken.</exception>
    public PeerAddress Address => Udp.LocalAddress;

    /// <summary>The IP address of the node. It stays the same after a restart.</summary>
    public IPAddress HostAddress => Network.Host.Address;

    /// <summary>Whether the node runs: it has not crashed, and its host or system has not ended.</summary>
    public bool IsRunning
    {
        get
        {
            if (IsAlive)
                return true;
            Host?.OnFailureSeen();
            return false;
        }
    }

    /// <summary>The services of the node's host, such as its <c>ActorRegistry</c>.</summary>
    /// <exception cref="InvalidOperationException">The node has no host.</exception>
    public IServiceProvider Services => Host?.Application?.Services ?? throw new InvalidOperationException(
        $"'{Name}' has no host. Create it with CreateProgram or CreateHost, from the package ActorUdp.TestKit.Hosting.");

    /// <summary>
    /// Completes when all hosted services have started, or the start function has. It fails if one of them does, and is
    /// cancelled if the node ends first. For a node with neither, it is always complete.
    /// </summary>
    public Task Started => Host?.Started ?? Task.CompletedTask;

    /// <summary>Like <see cref="IsRunning"/>, but the test doesn't learn the result.</summary>
    internal bool IsAlive => !HasCrashed && !(Host?.Process.Ended ?? System.WhenTerminated).IsCompleted;

    internal HostNetwork Network { get; }

    /// <summary>Creates the next incarnation. Null for an attached system.</summary>
    internal Func<SimulatedNode>? Recreate { get; }

    internal HostedNode? Host { get; init; }

    /// <summary>Null in real time.</summary>
    internal NodeProcess? Process { get; init; }

    internal bool HasCluster => System.Settings.ProviderClass.Contains("ClusterActorRefProvider", StringComparison.Ordinal);

    internal bool IsAkkaAlone => Network.HasTcp && !System.HasExtension<UdpTransport>();

    internal volatile bool HasCrashed;

    internal volatile bool IsPaused;

    /// <summary>Whether its cluster has given it up during a pause.</summary>
    internal volatile bool HasOverslept;

    /// <summary>
    /// Starts code as a part of the node, like a web request. It runs in turn with the actors, so a seed repeats it. It
    /// pauses and ends with the node.
    /// </summary>
    /// <param name="code">The code. It must not advance the time or cause faults.</param>
    /// <returns>
    /// The code's task, for <c>Until</c>. It fails with an <see cref="InvalidOperationException"/> if the node ends first.
    /// If the test misses an exception of the code, the end of the network fails.
    /// </returns>
    /// <exception cref="InvalidOperationException">The node isn't running, or the network uses real time.</exception>
    public Task Run(Func<Task> code)
    {
        ArgumentNullException.ThrowIfNull(code);
        var process = Process ?? throw Time.RealTime.NotVirtual(nameof(Run));
        return IsAlive ? process.Call(Name, code) : throw new InvalidOperationException($"'{Name}' is not running.");
    }

    /// <summary>Name and address.</summary>
    public override string ToString() => $"{Name} ({HostAddress})";

    /// <summary>Starts the transport. Akka.Remote alone would also start if its port is taken.</summary>
    /// <param name="process">Its process, if it has one.</param>
    internal void Open(NodeProcess? process)
    {
        _ = Address;
        if (process is not null)
            Udp.Core.Services.Tls?.Simulated = LibraryTurns.OnOwnThreads(process);
        if (!Udp.Core.Listener.IsOpen && Udp.Core.Services.Settings.Path != PathKind.Tcp)
            throw new BindException($"Port {SimulatedNetwork.DefaultPort} of {Name} is taken.");
    }
}
