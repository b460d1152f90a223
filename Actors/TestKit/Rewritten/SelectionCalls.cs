using ActorUdp.TestKit.Persistence;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>Each selection of another node begins with this call. It may name that node by its address in production.</summary>
[Replaces(typeof(IActorRefProvider))]
internal static class SelectionCalls
{
    public static IActorRef RootGuardianAt(IActorRefProvider provider, Address address)
    {
        var setup = provider.Settings.Setup.Get<DatabaseSetup>();
        return provider.RootGuardianAt(
            setup.HasValue ? setup.Value.Network.OwnAddresses.Translate(address, provider.DefaultAddress?.Host) : address);
    }
}
