namespace ActorUdp.TestKit.Search;

/// <summary>
/// Says what is known about the nodes of a network when a test has waited in vain. The text has at most 40 lines.
/// </summary>
internal static class Diagnosis
{
    private const int MaximumNodes = 10;
    private const int MaximumEvents = 12;
    private const int MaximumRoles = 2;
    private const int MaximumWarnings = 5;

    /// <param name="network">The network.</param>
    /// <param name="problem">The first line.</param>
    public static string Of(SimulatedNetwork network, string problem)
    {
        network.OwnAddresses.CheckPeers();
        List<string> lines = [problem.ReplaceLineEndings(" ")];
        lines.AddRange(Limit(MissingRoles.Of(network), MaximumRoles));
        AddPart(lines, "The first errors:", network.Story.FirstErrors);
        AddPart(lines, "The nodes:", Limit([.. network.Nodes.Select(node => $"  {Story.Shorten(StateOf(node))}")], MaximumNodes));
        if (!network.IsSearched)
        {
            AddPart(lines, "The last events:", network.Story.Last(MaximumEvents));
            lines.Add(
                FormattableString.Invariant($"The seed is {network.Seed}, and the time {network.Elapsed.TotalSeconds:0.000} s."));
        }
        lines.AddRange(
            Limit([.. network.Warnings.Select(warning => $"Warning: {warning.ReplaceLineEndings(" ")}")], MaximumWarnings));
        if (network.FindFailure() is { } failure)
            lines.Add(failure.Message.ReplaceLineEndings(" "));
        return string.Join('\n', lines);
    }

    private static void AddPart(List<string> lines, string heading, string[] part)
    {
        if (part is not [])
            lines.AddRange([heading, .. part]);
    }

    private static string[] Limit(string[] lines, int count) =>
        lines.Length <= count ? lines : [.. lines[..(count - 1)], $"  … and {lines.Length - count + 1} more"];

    private static string StateOf(SimulatedNode node)
    {
        if (!node.IsAlive)
            return $"{node.Name} has ended";
        var state = node.HasCluster ? Membership.Describe(node) : $"{node.Name} runs";
        string?[] remarks =
        [
            node.Started.IsCompleted ? null : "it hasn't finished its start",
            node.IsPaused ? "it is paused or blocked" : null,
            node.Network.Host.IsIsolated ? "it is isolated" : null,
        ];
        return string.Join("; ", remarks.OfType<string>().Prepend(state));
    }
}
