namespace ActorUdp.TestKit.Comparisons;

/// <summary>What all runs of a comparison have in common.</summary>
/// <param name="Programs">Starts the nodes.</param>
/// <param name="Client">Null: the nodes make requests by themselves.</param>
/// <param name="Options">The options.</param>
/// <param name="Victims">Empty: the next run chooses them.</param>
internal sealed record Plan(
    Action<SimulatedNetwork> Programs, Func<ComparisonClient, Task>? Client, ComparisonOptions Options, string[] Victims);
