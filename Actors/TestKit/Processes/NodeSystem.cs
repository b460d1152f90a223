using ActorUdp.TestKit.Persistence;
using Akka.Actor.Setup;

namespace ActorUdp.TestKit.Processes;

/// <summary>
/// The actor system of a process: it turns the application's set-up into a simulated one, and acts on SIGTERM as Akka does.
/// </summary>
internal sealed class NodeSystem(SimulatedNetwork network, HostedNode node)
{
    /// <summary>Whether the application's configuration lets Akka handle the signal.</summary>
    public bool HandlesSigterm { get; private set; }

    /// <summary>Returns the parts of the set-up that replace those of the application.</summary>
    /// <param name="name">The name of the actor system.</param>
    /// <param name="own">The application's configuration.</param>
    /// <param name="provider">The provider that the application has chosen in code, if any.</param>
    public (DatabaseSetup Database, BootstrapSetup Bootstrap) Simulate(string name, Config own, ProviderSelection? provider)
    {
        HandlesSigterm = own.GetBoolean("akka.coordinated-shutdown.run-by-clr-shutdown-hook", true);
        var config = HostConfig.Of(network, node.Name, name, own, provider);
        return (new(network), RemotingConfig.Bootstrap(config, provider));
    }

    /// <param name="name">The name of the actor system. Null: it comes from the configuration.</param>
    /// <param name="setup">The application's set-up.</param>
    public ActorSystem Create(string? name, ActorSystemSetup setup)
    {
        var bootstrap = setup.Get<BootstrapSetup>().GetOrElse(BootstrapSetup.Create());
        var own = bootstrap.Config.GetOrElse(Config.Empty);
        var provider = bootstrap.ActorRefProvider.GetOrElse(null!);
        name ??= RemotingConfig.Of(RemotingConfig.WithProvider(own, provider), node.Name)?.SystemName ?? node.Name;
        var (database, simulated) = Simulate(name, own, provider);
        return ActorSystem.Create(name, setup.And(database).And(simulated));
    }

    /// <summary>Does what Akka's handler does. It returns when the shutdown has ended.</summary>
    public Task OnSigtermAsync() => HandlesSigterm
        ? Task.WhenAny(CoordinatedShutdown.Get(node.Process.System).Run(CoordinatedShutdown.ClrExitReason.Instance))
        : Task.CompletedTask;
}
