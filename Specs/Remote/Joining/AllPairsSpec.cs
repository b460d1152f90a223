using Akka.Cluster;

namespace ActorUdp.Specs.Remote.Joining;

/// <summary>The first seed node starts beside a running cluster, and must not start a second one.</summary>
public sealed class AllPairsSpec : SeedNodesSpec
{
    // A busy machine runs 49 nodes at once.
    private const string Timeout = "akka.cluster.seed-node-timeout = 8 s";

    private static readonly string[] _rounds = ["plain", "accept", "use", "require"];
    private static readonly string[] _kinds = [.. _rounds, "another secret", "another cluster-id"];

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(false, 1)]
    [InlineData(false, 100)]
    [InlineData(true, 1)]
    [InlineData(true, 100)]
    public async Task The_first_seed_node_joins_or_waits(bool dropsUdp, int roundTrip)
    {
        RemoteNode Node(string kind) => StartKind(kind, NewPath(dropsUdp, roundTrip).Settings + Timeout);
        var clusters = await Task.WhenAll(
            _kinds.Append("DotNetty").Select(async kind => (Kind: kind, Node: await Found(Node(kind)))));
        var pairs =
            (from cluster in clusters from kind in _kinds select (Kind: kind, Node: Node(kind), Cluster: cluster)).ToArray();

        await Task.WhenAll(pairs.Select(async pair =>
        {
            var (first, running, name) = (pair.Node, pair.Cluster.Node.Address, $"{pair.Kind} beside {pair.Cluster.Kind}");
            var (warnings, canJoin) = (JoinAsFirst(first, running), Fit(pair.Kind, pair.Cluster.Kind));

            // A node that joins learns of the members one by one, so it may first see only itself. But it isn't Up then.
            bool IsUp() => Cluster.Get(first.System).SelfMember.Status == MemberStatus.Up;
            await Eventually.Holds(
                () => MembersOf(first).Contains(running) || IsUp()
                    || (!canJoin && warnings.Any(line => line.StartsWith(Waits, StringComparison.Ordinal))),
                () => $"{name} has no result:\n{string.Join('\n', warnings)}");

            Assert.True(
                !IsUp() || MembersOf(first).Contains(running),
                $"{name} has started a second cluster:\n{string.Join('\n', warnings)}");
        }));
    }

    private static bool Fit(string first, string running) => first == running || (running == "DotNetty"
        ? first is "plain" or "accept" or "another cluster-id"
        : _rounds.Contains(first) && _rounds.Contains(running)
            && Math.Abs(_rounds.IndexOf(first) - _rounds.IndexOf(running)) == 1);
}
