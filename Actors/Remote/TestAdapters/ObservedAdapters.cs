using System.Runtime.CompilerServices;
using Akka.Remote.Transport;

namespace ActorUdp.Remote.TestAdapters;

/// <summary>Akka's adapters <c>trttl</c> and <c>gremlin</c>, whose commands also reach the <see cref="TestLinks"/>.</summary>
internal static class ObservedAdapters
{
    private static readonly ConditionalWeakTable<ActorSystem, TestLinks> _links = [];

    /// <summary>Replaces the adapters that a node applies. Call it before Akka's remoting starts.</summary>
    /// <returns>The links; null if there are no such adapters.</returns>
    public static TestLinks? Install(LocalNode local, TestLinks links)
    {
        var settings = local.Provider.RemoteSettings;
        foreach (var name in settings.Transports.SelectMany(transport => transport.Adapters).Where(settings.Adapters.ContainsKey))
        {
            var type = Type.GetType(settings.Adapters[name]);
            if (type != typeof(ThrottlerProvider) && type != typeof(FailureInjectorProvider))
                continue;
            var observed = type == typeof(ThrottlerProvider) ? typeof(Throttlers) : typeof(Gremlins);
            settings.Adapters[name] = observed.AssemblyQualifiedName!;
            _links.TryAdd(local.System, links);
        }
        return LinksOf(local.System);
    }

    private static TestLinks? LinksOf(ActorSystem system) => _links.TryGetValue(system, out var links) ? links : null;

    private sealed class Throttlers : ITransportAdapterProvider
    {
        public Transport Create(Transport wrappedTransport, ExtendedActorSystem system) =>
            new Throttler(wrappedTransport, system, LinksOf(system)!);
    }

    private sealed class Gremlins : ITransportAdapterProvider
    {
        public Transport Create(Transport wrappedTransport, ExtendedActorSystem system) =>
            new Gremlin(wrappedTransport, system, LinksOf(system)!);
    }

    private sealed class Throttler(Transport inner, ActorSystem system, TestLinks links) : ThrottleTransportAdapter(inner, system)
    {
        public override Task<bool> ManagementCommand(object message)
        {
            var isDone = message switch
            {
                SetThrottle command => links.Throttle(command),
                ForceDisassociate command => links.Disconnect(command.Address, reason: null),
                ForceDisassociateExplicitly command => links.Disconnect(command.Address, command.Reason),
                _ => false,
            };
            return isDone ? Task.FromResult(true) : base.ManagementCommand(message);
        }
    }

    private sealed class Gremlin(Transport inner, ExtendedActorSystem system, TestLinks links)
        : FailureInjectorTransportAdapter(inner, system)
    {
        // The command All has no effect in Akka either.
        public override Task<bool> ManagementCommand(object message) =>
            message is One one && links.Lose(one.RemoteAddress, one.Mode as Drop)
                ? Task.FromResult(true)
                : base.ManagementCommand(message);
    }
}
