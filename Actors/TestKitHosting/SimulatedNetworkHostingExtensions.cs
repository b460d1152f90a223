using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.TestKit;

/// <summary>Runs applications with Akka.Hosting on a <see cref="SimulatedNetwork"/>.</summary>
public static class SimulatedNetworkHostingExtensions
{
    /// <summary>
    /// Builds a .NET host with the application's own set-up, and starts it as a node. The network replaces its address, seed
    /// nodes, discovery, transport, dispatchers and <see cref="TimeProvider"/>. The node joins the cluster of the running nodes
    /// whose actor systems have the same name. No virtual time passes.
    /// </summary>
    /// <param name="network">A network with virtual time.</param>
    /// <param name="name">The node's name, which is its host name.</param>
    /// <param name="configure">
    /// The set-up. It must call <c>AddAkka</c>, with or without <c>WithActorUdp</c>. Each restart calls it again. The host
    /// begins without sources of configuration and without providers of logging.
    /// </param>
    /// <returns>The node. If its start needs time or other nodes, wait for <see cref="SimulatedNode.Started"/>.</returns>
    /// <exception cref="ArgumentException">The name can't be used as a host name.</exception>
    /// <exception cref="InvalidOperationException">
    /// The network uses real time, a node of that name is running, or the set-up doesn't call <c>AddAkka</c> once.
    /// </exception>
    /// <exception cref="NotSupportedException">A part of the set-up can't be simulated. The message says what to do.</exception>
    public static SimulatedNode CreateHost(this SimulatedNetwork network, string name, Action<IServiceCollection> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return network.CreateHost(name, (HostApplicationBuilder builder) => configure(builder.Services));
    }

    /// <inheritdoc cref="CreateHost(SimulatedNetwork, string, Action{IServiceCollection})"/>
    public static SimulatedNode CreateHost(this SimulatedNetwork network, string name, Action<HostApplicationBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(network);
        ArgumentNullException.ThrowIfNull(configure);
        return network.StartHost(name, node => new HostedApplication(network, node, configure));
    }
}
