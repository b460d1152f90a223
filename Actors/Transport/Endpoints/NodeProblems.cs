using ActorUdp.Diagnostics;
using ActorUdp.Security;

namespace ActorUdp.Endpoints;

/// <summary>Makes the list of what is wrong with a node now. Nothing else judges that. Thread-safe.</summary>
internal static class NodeProblems
{
    public static Problem ShutDown { get; } =
        Problem.Fatal(NodeProblemKind.ShutDown, "The actor system has shut down. Restart this process.");

    /// <summary>The same for any actor system. It doesn't start the transport.</summary>
    public static Problem[] Of(ActorSystem system)
    {
        if (system.WhenTerminated.IsCompleted)
            return [ShutDown];
        if (TransportOf(system) is not { } transport)
            return [NotRunning(system)];
        if (transport.Bound.Exception?.InnerException is { } failure)
            return [Problem.Fatal(NodeProblemKind.PortClosed, $"ActorUdp doesn't run on this node. {failure.Message}")];
        return transport.Core.Problems();
    }

    /// <summary>Returns null before the program uses ActorUdp, and if it could not start.</summary>
    public static UdpTransport? TransportOf(ActorSystem system)
    {
        try
        {
            return system.TryGetExtension(out UdpTransport? transport) ? transport : null;
        }
        catch (Exception)
        {
            // Akka stores the exception of an extension that fails to start, and throws it again. The program has already got it.
            return null;
        }
    }

    /// <summary>Whether the actor system has remoting, but not that of ActorUdp.</summary>
    public static bool HasOtherRemoting(ActorSystem system) =>
        system is ExtendedActorSystem { Provider: not IUdpProvider and { DefaultAddress.HasGlobalScope: true } };

    public static Problem[] Of(NodeServices services, OutboundLinks links)
    {
        if (services.System.WhenTerminated.IsCompleted)
            return [ShutDown];
        var ofRemoting = services.Remoting?.Problems() ?? [];
        var replicas = services.Replicas.Find();
        var others = links.Where(link => !replicas.Any(missing => missing.Peer == link.Peer));
        Problem[] ofLinks = [.. replicas.Select(missing => missing.ToProblem()), .. OfChannels(others), .. OfBatches(links)];
        return [.. OfKeys(services.Tls), .. ofRemoting, .. ofLinks, .. services.Reports.Discarded.Problems()];
    }

    private static Problem NotRunning(ActorSystem system)
    {
        var cause = HasOtherRemoting(system)
            ? "Its messages use Akka's own remoting, because akka.actor.provider isn't that of ActorUdp."
            : "The program hasn't started it, or its start has failed.";
        return Problem.Bad(NodeProblemKind.NotRunning, $"ActorUdp doesn't run on this node. {cause}");
    }

    // Messages still use UDP, so the node stays healthy.
    private static IEnumerable<Problem> OfBatches(OutboundLinks links)
    {
        var single = links.Where(link => link.Connection.Batches is { AreLost: true });
        if (NodeNames.Of(single.Select(link => link.Name.HostAndPort)) is { } names)
            yield return Problem.Note(NodeProblemKind.BatchesLost, ReasonText.OfBatches($"{names}"));
    }

    private static IEnumerable<Problem> OfKeys(TransportTls? tls)
    {
        if (tls?.Expiry is { IsNear: true } expiry)
            yield return Problem.BadOrNote(expiry.IsPast, NodeProblemKind.Keys, $"{expiry}");
        if (tls?.Problem is { Text: var problem })
        {
            yield return Problem.Warning(
                NodeProblemKind.Keys, $"{problem.TrimEnd('.')}. Correct the keys before this node restarts.");
        }
    }

    // The health check is about Akka's messages, so these don't change its status.
    private static IEnumerable<Problem> OfChannels(IEnumerable<OutboundLink> all)
    {
        var links = all.Where(
            link => (link.AkkaLink is null || link.IsKept) && link is { IsResting: false, Events.HasShutDown: false })
            .Where(link => link.AkkaLink?.IsUsed != true)
            .ToLookup(link => link.Connection.State == OutboundState.Established);
        var missing = links[false].Where(link => link.Waits.Unavailable is not null);
        if (NodeNames.Of(missing.Select(link => link.Name.HostAndPort)) is { } unreachable)
        {
            yield return new(
                NodeProblemKind.NodeMissing, $"Channels can't reach {unreachable}.", IsBad: true, ProblemHealth.Healthy);
        }
        var detours = links[true].Where(link => link.UsesTcp && link.Peer.WebSocketUri is null && !link.Services.UsesOnlyTcp);
        foreach (var alike in detours.GroupBy(link => link.OnlyProbesPass, link => link.Name.HostAndPort))
            yield return Problem.Note(NodeProblemKind.UsesTcp, ReasonText.OfTcp(NodeNames.Of(alike)!, onlyProbesPass: alike.Key));
    }
}
