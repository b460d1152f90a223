namespace ActorUdp.TestKit.Search;

/// <summary>The rule for the nodes that faults hit.</summary>
internal static class Victims
{
    /// <summary>Why faults can't hit these nodes; null if they can.</summary>
    /// <param name="victims">The chosen nodes.</param>
    /// <param name="hosts">The nodes that start their actors again.</param>
    public static string? ProblemOf(string[] victims, string[] hosts)
    {
        var unfit = victims.Except(hosts, StringComparer.OrdinalIgnoreCase);
        if (victims is not [] && !unfit.Any())
            return null;
        return "Faults need running nodes that start their actors again: use CreateProgram, CreateHost, "
            + $"or CreateNode with a start function. Victims: [{string.Join(", ", victims)}]. "
            + $"Such nodes: [{string.Join(", ", hosts)}].";
    }
}
