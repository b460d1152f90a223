using ActorUdp.Diagnostics;

namespace ActorUdp.Remote;

/// <summary>
/// Finds out whether this node has joined, whether its messages use UDP, and whether all nodes answer. Thread-safe.
/// </summary>
internal sealed class ConnectionProblems(
    LocalNode local, RemotePeers peers, PeerStatuses statuses, DepartedNodes departed,
    OtherProtocols protocols, UndialableMembers undialable, ClusterFeatures? cluster)
{
    private bool WantsUdp => !local.Services.UsesOnlyTcp;

    public IEnumerable<Problem> Find()
    {
        // All else would follow from it.
        if (WhyCutOff() is { } fatal)
            return [fatal];

        // Clients come and go, and their networks aren't this node's problem.
        RemotePeer[] nodes = [.. peers.Where(peer => !statuses.IsClient(peer) && !statuses.IsBypassed(peer))];
        var known = statuses.Of(nodes);
        Problem?[] all = [cluster?.MembershipProblem, .. OfTcp(known), .. OfAnswers(nodes, known), .. nodes.Select(OfThrottle)];
        return all.OfType<Problem>().Concat(undialable.Problems());
    }

    private static Problem? OfThrottle(RemotePeer peer) =>
        peer.ThrottleProblem is { } text ? Problem.Warning(NodeProblemKind.UdpLimited, text) : null;

    private static NodeNames? Names(IEnumerable<RemotePeerStatus> nodes) => NodeNames.Of(nodes.Select(node => node.Address));

    private Problem? WhyCutOff()
    {
        if (cluster?.JoinProblem is { } cause)
            return Problem.Fatal(NodeProblemKind.NotJoined, $"This node hasn't joined the cluster: {cause}.");
        if (ClosedPort() is { } port)
        {
            return local.AllowsTcp
                ? null
                : Problem.Fatal(NodeProblemKind.PortClosed, $"This node can't exchange messages. {port}");
        }
        if (protocols.Problem is not { } mismatch || statuses.Of(peers).Any(peer => peer.Path != RemotePath.None))
            return null;

        // A member works, also alone. A wrong address in its application must not take it from a load balancer.
        var isMember = cluster?.Members is [_, ..];
        var problem = isMember ? Missing(mismatch, isBad: true) : Problem.Fatal(NodeProblemKind.NodeMissing, mismatch);
        return problem with { Section = Sections.TlsFails };
    }

    private string? ClosedPort() => local.Core.Listener is { IsOpen: false } listener && WantsUdp
        ? $"UDP port {listener.LocalEndPoint.Port} isn't open. {listener.Failure?.Advice} This node tries again each second."
        : null;

    private IEnumerable<Problem> OfTcp(RemotePeerStatus[] known)
    {
        if (ClosedPort() is { } port)
            return [Problem.Warning(NodeProblemKind.PortClosed, $"Messages use TCP. {port}")];
        return known.Where(peer => peer.Path == RemotePath.Tcp && WantsUdp && !MustUseTcp(peer.Address))
            .GroupBy(peer => peers.Find(peer.Address)?.Snapshot.Link?.OnlyProbesPass == true)
            .Select(
                alike => Problem.Warning(NodeProblemKind.UsesTcp, ReasonText.OfTcp(Names(alike)!, onlyProbesPass: alike.Key)));
    }

    // The log has said why.
    private bool MustUseTcp(Address node) => peers.Find(node) is { Name: var name } peer
        && (peer.Snapshot.Link?.HasPreferredTcp == true || cluster?.PrefersTcp(name) == true || local.Inbound.KeepsOnTcp(name));

    // Never fatal: this node works, and a load balancer must not remove all nodes because one has failed.
    private IEnumerable<Problem> OfAnswers(RemotePeer[] nodes, RemotePeerStatus[] known)
    {
        if (Names(known.Where(peer => peer.State == RemotePeerState.Busy)) is { } busy)
            yield return Problem.Warning(NodeProblemKind.NodeBusy, ReasonText.OfBusy(busy));
        var awaited = nodes.Where(IsAwaited).Select(peer => peer.Address).ToHashSet();
        var unreachable =
            (cluster?.Members ?? []).Where(member => member.IsUnreachable).Select(member => member.Address).ToHashSet();
        List<RemotePeerStatus> missing = [];
        foreach (var peer in known)
        {
            var isBusy = peer.State == RemotePeerState.Busy;
            var isMissing = !isBusy && (awaited.Contains(peer.Address) || statuses.IsSilent(peer.Address));
            if (isBusy || isMissing)
                unreachable.Remove(peer.Address);
            if (RefusalOf(peer.Address, isMissing) is { } refusal)
                yield return Missing(refusal, isBad: isMissing && DoesHarm(peer.Address));
            else if (isMissing)
                missing.Add(peer);
        }
        foreach (var group in missing.GroupBy(peer => peer.State == RemotePeerState.Ended))
        {
            var text = ReasonText.OfMissing(Names(group)!, haveEnded: group.Key);
            var problem = Missing(text, group.Any(peer => DoesHarm(peer.Address)));
            yield return group.Key ? problem with { Section = Sections.NodeEnded } : problem;
        }

        // They lack ActorUdp, or only other members miss them.
        if (NodeNames.Of(unreachable.Where(DoesHarm)) is { } others)
            yield return Missing($"Akka regards {others} as unreachable.", isBad: true);
    }

    private static Problem Missing(string text, bool isBad) =>
        new(NodeProblemKind.NodeMissing, text, isBad, ProblemHealth.Degraded);

    // Akka still sends some messages to nodes that have just left.
    private bool IsAwaited(RemotePeer peer) => peer.IsMissing
        && !statuses.AwaitsTcp(peer)
        && !departed.HasLeft(peer.Name, within: local.Timeouts.Gate);

    // Messages wait through a short silence. A cluster also calls seed nodes that don't run, and members on their way out.
    private bool DoesHarm(Address node) => cluster is null
        ? local.Services.Reports.Discarded.HasGivenUp
        : cluster.Members.Any(
            member => member.Address.Equals(node) && member is { IsUnreachable: true, IsExiting: false, IsDown: false });

    private string? RefusalOf(Address node, bool isMissing)
    {
        var refused = AkkaAddresses.TryToPeer(node, out var name) ? local.Refused.Find(name) : null;
        if (refused is not null && (refused.IsInbound || isMissing))
            return $"A connection with {node} has failed: {refused.Text}.";
        if (isMissing && peers.Find(node)?.Snapshot.Link?.Waits.OnSecondPath is { } open)
            return $"{open.Text}. Check that the node is running, its log, and that both nodes use TLS or neither.";
        return null;
    }
}
