using ActorUdp.Remote.Internals;
using Akka.Cluster;

namespace ActorUdp.TestKit.Search;

/// <summary>Finds what waits for a role that too few nodes have. Akka itself waits silently.</summary>
internal static class MissingRoles
{
    // Regions, proxies and routers are near the top, while entities may be many.
    private const int MaximumActors = 2000;

    /// <summary>Returns a sentence for each role.</summary>
    public static string[] Of(SimulatedNetwork network) =>
        network.Nodes.Where(node => node.IsAlive && node.HasCluster).ToArray() is [_, ..] members ? Of(members) : [];

    // A method of its own, because it needs Akka.Cluster.
    private static string[] Of(SimulatedNode[] members)
    {
        var needs = members.SelectMany(node => NeedsOf(node).Select(need => (node, need.Role, need.Count, need.Of)));
        return
        [
            .. from need in needs
               let present = members.Count(other => other.System.Name == need.node.System.Name && HasRole(other, need.Role))
               where present < need.Count
               group (need, present) by need.Role into ofRole
               let first = ofRole.First()
               select $"{first.need.Of} on {first.need.node.Name} needs the role '{ofRole.Key}', but {Who(first.present)} it "
                   + "in akka.cluster.roles.",
        ];

        static bool HasRole(SimulatedNode node, string role) => Cluster.Get(node.System).SelfRoles.Contains(role);

        static string Who(int count) => count == 0 ? "no running node has" : $"only {count} of the running nodes have";
    }

    private static IEnumerable<(string Role, int Count, string Of)> NeedsOf(SimulatedNode node)
    {
        foreach (var (role, count) in Cluster.Get(node.System).Settings.MinNrOfMembersOfRole)
            yield return (role, count, $"The setting min-nr-of-members = {count}");
        var provider = ((ExtendedActorSystem)node.System).Provider;
        Queue<IActorRef> actors = new([provider.Guardian, provider.SystemGuardian]);
        for (var seen = 0; seen < MaximumActors && actors.TryDequeue(out var next); seen++)
        {
            if (next is not ActorRefWithCell actor)
                continue;
            if (TestKitInternals.RoleOf(actor.Underlying.Props) is { } role)
                yield return (role, 1, actor.Path.ToStringWithoutAddress());
            foreach (var child in actor.Children.Take(MaximumActors / 10))
                actors.Enqueue(child);
        }
    }
}
