using ActorUdp.Configuration;
using ActorUdp.Remote;
using ActorUdp.Remote.Messages;
using ActorUdp.Remote.Settings;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ActorUdp.Hosting;

/// <summary>
/// Reports whether messages use UDP and all nodes answer, and what to do otherwise. Its data has the path to each node.
/// </summary>
internal sealed class UdpHealthCheck : IAkkaHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var peers = RemotePeerStatus.Of(context.ActorSystem);
        (var status, var description) = Check(context.ActorSystem, peers);
        var tls = NodeWiring.Of(context.ActorSystem)?.Local.Tls;
        if (tls?.Problem is { Text: var problem })
        {
            description = $"{problem.TrimEnd('.')}. Correct the keys before this node restarts. {description}";
            status = status == HealthStatus.Healthy ? HealthStatus.Degraded : status;
        }
        if (tls?.Expiry is { IsNear: true } expiry)
        {
            description = $"{expiry} {description}";
            status = expiry.IsPast && status == HealthStatus.Healthy ? HealthStatus.Degraded : status;
        }
        return Task.FromResult(new HealthCheckResult(
            status == HealthStatus.Unhealthy ? context.Registration.FailureStatus : status,
            description,
            data: peers.ToDictionary(peer => peer.Address.ToString(), peer => (object)peer.Path.ToString())));
    }

    private static (HealthStatus Status, string Description) Check(ActorSystem system, IReadOnlyList<RemotePeerStatus> peers)
    {
        if (NodeWiring.Of(system) is not { } wiring)
            return (HealthStatus.Unhealthy, "This node doesn't use ActorUdp. Call WithActorUdp() after WithActorRefProvider().");
        if (wiring.Local.IsShutDown || system.WhenTerminated.IsCompleted)
            return (HealthStatus.Unhealthy, "The actor system has shut down. Restart this process.");
        if (wiring.Cluster?.JoinProblem is { } cause)
            return (HealthStatus.Unhealthy, $"This node hasn't joined the cluster: {cause}.");
        var isTcp = wiring.Local.Settings.Path == PathKind.Tcp;
        var usual = isTcp ? "Messages use TCP (actor-udp.path)." : "Messages use UDP.";
        if (!wiring.Local.Core.Listener.IsOpen && !isTcp)
        {
            var port = wiring.Local.Core.Listener.LocalEndPoint.Port;
            var advice =
                $"UDP port {port} isn't open. {wiring.Local.Core.Listener.Failure?.Advice} This node tries again each second.";
            return wiring.Local.AllowsTcp
                ? (HealthStatus.Degraded, $"Messages use TCP. {advice}")
                : (HealthStatus.Unhealthy, $"This node can't exchange messages. {advice}");
        }
        if (wiring.OtherProtocols.Problem is { } mismatch && peers.All(peer => peer.Path == RemotePath.None))
            return (HealthStatus.Unhealthy, mismatch);
        if (peers.Count == 0)
            return (HealthStatus.Healthy, $"{usual} No other node is connected yet.");
        List<string> problems = [];

        // Clients come and go, and their networks aren't this node's problem.
        RemotePeer[] nodes = [.. wiring.Peers.Where(peer => !wiring.Statuses.IsClient(peer) && !wiring.Statuses.IsBypassed(peer))];
        peers = wiring.Statuses.Of(nodes);

        // Akka still sends some messages to nodes that have just left.
        var gate = (long)wiring.Local.Provider.RemoteSettings.RetryGateClosedFor.TotalNanoseconds;
        var awaited = nodes.Where(
            peer => peer.IsMissing && !wiring.Statuses.AwaitsTcp(peer) && !wiring.Departed.HasLeft(peer.Name, within: gate));
        HashSet<Address> missing = [.. awaited.Select(peer => peer.Address)];

        // Not unhealthy: this node works, and a load balancer must not remove all nodes because one has failed.
        if (Names(peers.Where(peer => peer.State == RemotePeerState.Busy).Select(peer => peer.Address)) is { Length: > 0 } busy)
            problems.Add(ReasonText.OfBusy(busy));
        List<RemotePeerStatus> silent = [];
        foreach (var peer in peers)
        {
            var refused = AkkaAddresses.TryToPeer(peer.Address, out var name) ? wiring.Local.Links.Refused.Find(name) : null;
            if (refused is not null && (refused.IsInbound || IsMissing(peer)))
                problems.Add($"A connection with {peer.Address} has failed: {refused.Text}.");
            else if (IsMissing(peer) && wiring.Peers.Find(peer.Address)?.Snapshot.Link?.Waits.OnSecondPath is { } open)
                problems.Add($"{open.Text}. Check that the node is running, its log, and that both nodes use TLS or neither.");
            else if (IsMissing(peer))
                silent.Add(peer);
        }
        foreach (var group in silent.GroupBy(peer => peer.State == RemotePeerState.Ended))
            problems.Add(ReasonText.OfMissing(Names(group.Select(peer => peer.Address)), haveEnded: group.Key));
        var overTcp = Names(peers.Where(peer => peer.Path == RemotePath.Tcp && !isTcp).Select(peer => peer.Address));
        if (overTcp.Length > 0)
            problems.Add(ReasonText.OfTcp(overTcp));
        problems.AddRange(nodes.Select(peer => peer.ThrottleProblem).OfType<string>());
        return problems.Count == 0
            ? (HealthStatus.Healthy, usual)
            : (HealthStatus.Degraded, string.Join(' ', problems));

        bool IsMissing(RemotePeerStatus peer) => peer.State != RemotePeerState.Busy
            && (missing.Contains(peer.Address) || wiring.Statuses.IsSilent(peer.Address));
    }

    private static string Names(IEnumerable<Address> nodes) => string.Join(", ", nodes);
}
