using Akka.Cluster;

namespace ActorUdp.TestKit;

/// <summary>What the nodes of a network know about their clusters. Only call it if Akka.Cluster is in use.</summary>
internal static class Membership
{
    /// <summary>Replaces discovery: a node joins the running nodes with its system name, or else founds the cluster.</summary>
    public static string[] SeedsFor(SimulatedNetwork network, string system, string name)
    {
        SimulatedNode[] others = [.. NodesOf(network, system)];
        return others.Any(node => Of(node).SelfMember.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up)
            ? [.. others.Select(node => node.Name)]
            : [name];
    }

    /// <summary>Whether a node sees exactly the running nodes of its cluster, all of them up and reachable.</summary>
    public static bool IsWhole(SimulatedNetwork network, SimulatedNode node) =>
        Of(node) is { IsTerminated: false, State: { Unreachable.IsEmpty: true } state }
        && state.Members.All(member => member.Status == MemberStatus.Up)
        && state.Members.Select(member => member.UniqueAddress).ToHashSet()
            .SetEquals(NodesOf(network, node.System.Name).Select(other => Of(other).SelfUniqueAddress));

    /// <summary>Whether a node has started, and has joined if it has seed nodes. The node needn't have a cluster.</summary>
    public static bool IsReady(SimulatedNetwork network, SimulatedNode node)
    {
        if (!node.IsAlive || !node.Started.IsCompletedSuccessfully)
            return false;
        return !node.HasCluster || !HasSeeds(node) || IsWhole(network, node);
    }

    /// <summary>Whether a node has seed nodes, and isn't a member yet. The node needn't have a cluster.</summary>
    public static bool IsJoining(SimulatedNode node) => node.HasCluster && HasSeeds(node) && !WasUp(node);

    public static string WhyNotReady(SimulatedNode node) =>
        node.Started.IsCompletedSuccessfully && node.HasCluster ? Describe(node) : $"{node.Name} doesn't start";

    /// <summary>Whether another member has downed or removed a node.</summary>
    public static bool IsGivenUp(SimulatedNetwork network, SimulatedNode node) => NodesOf(network, node.System.Name).Select(Of)
        .Any(other => other.SelfMember.Status == MemberStatus.Up && !other.State.Members.Any(
            member => member.UniqueAddress.Equals(Of(node).SelfUniqueAddress) && member.Status != MemberStatus.Down));

    public static string Describe(SimulatedNode node)
    {
        var state = Of(node).State;
        var members = state.Members.Select(member =>
            $"{member.Address.Host} {member.Status}{(state.Unreachable.Contains(member) ? " (unreachable)" : "")}");
        return $"{node.Name} sees {string.Join(", ", members.DefaultIfEmpty("no members"))}";
    }

    private static bool WasUp(SimulatedNode node) =>
        Of(node).IsTerminated || Of(node).SelfMember.Status is not (MemberStatus.Removed or MemberStatus.Joining);

    private static bool HasSeeds(SimulatedNode node) => !Of(node).Settings.SeedNodes.IsEmpty;

    private static Cluster Of(SimulatedNode node) => Cluster.Get(node.System);

    private static IEnumerable<SimulatedNode> NodesOf(SimulatedNetwork network, string system) =>
        network.Nodes.Where(node => node.IsAlive && node.HasCluster && node.System.Name == system && !Of(node).IsTerminated);
}
