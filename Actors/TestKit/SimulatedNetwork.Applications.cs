using System.Runtime.CompilerServices;
using ActorUdp.TestKit.Processes;
using Akka.Actor.Setup;

namespace ActorUdp.TestKit;

public sealed partial class SimulatedNetwork
{
    /// <summary>
    /// Creates an actor system, and runs a function that starts its actors. Each restart does both again, so random faults and
    /// comparisons can hit the node. The network replaces its address, seed nodes, discovery, transport and dispatchers, so
    /// production's HOCON works. The node joins the running nodes whose systems have the same name. No virtual time passes.
    /// </summary>
    /// <param name="name">
    /// The node's name, which is its host name. The actor system of a cluster has the name in <c>akka.cluster.seed-nodes</c>, or
    /// else <c>cluster</c>. Any other has the node's name.
    /// </param>
    /// <param name="config">The application's HOCON.</param>
    /// <param name="start">Runs inside the node. An exception ends the node.</param>
    /// <returns>The node. If its start needs time or other nodes, wait for <see cref="SimulatedNode.Started"/>.</returns>
    /// <exception cref="ArgumentException">The name can't be used for a host or an actor system.</exception>
    /// <exception cref="InvalidOperationException">The network uses real time, or a node of that name is running.</exception>
    /// <exception cref="ConfigurationException">A setting is invalid.</exception>
    /// <exception cref="NotSupportedException">
    /// A part of the configuration can't be simulated. The message says what to do.
    /// </exception>
    public SimulatedNode CreateNode(string name, Config config, Action<ActorSystem> start) =>
        CreateNode(name, config, AsAsync(start));

    /// <inheritdoc cref="CreateNode(string, Config, Action{ActorSystem})"/>
    public SimulatedNode CreateNode(string name, Config config, Func<ActorSystem, Task> start)
    {
        ArgumentNullException.ThrowIfNull(config);
        return CreateNode(name, ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config)), start);
    }

    /// <inheritdoc cref="CreateNode(string, Config, Action{ActorSystem})" path="/*[not(self::param)]"/>
    /// <param name="name">The node's name, which is its host name.</param>
    /// <param name="setup">The application's setup. Its <see cref="BootstrapSetup"/> has the HOCON.</param>
    /// <param name="start">Runs inside the node. An exception ends the node.</param>
    [OverloadResolutionPriority(-1)]
    public SimulatedNode CreateNode(string name, ActorSystemSetup setup, Action<ActorSystem> start) =>
        CreateNode(name, setup, AsAsync(start));

    /// <inheritdoc cref="CreateNode(string, ActorSystemSetup, Action{ActorSystem})"/>
    [OverloadResolutionPriority(-1)]
    public SimulatedNode CreateNode(string name, ActorSystemSetup setup, Func<ActorSystem, Task> start)
    {
        ArgumentNullException.ThrowIfNull(setup);
        ArgumentNullException.ThrowIfNull(start);
        _ = Virtual("CreateNode with a start function");
        return StartHost(name, node => new PlainApplication(new(this, node), setup, start));
    }

    private static Func<ActorSystem, Task> AsAsync(Action<ActorSystem> start)
    {
        ArgumentNullException.ThrowIfNull(start);
        return system =>
        {
            start(system);
            return Task.CompletedTask;
        };
    }
}
