namespace ActorUdp.Judge.Runs;

/// <summary>
/// An idle singleton, and an idle entity in each shard of the application. Their callers show the harm to others.
/// </summary>
internal static class Bystanders
{
    private const string Name = "idle";

    /// <summary>Call after the application's set-up.</summary>
    public static void SetUp(Node node)
    {
        if (node.Regions is [])
            node.StartEntities("bystanders", Props.Create<Echo>());
        node.StartSingleton(Name, Props.Create<Echo>());
    }

    /// <summary>Starts all shards. The task completes when each bystander has answered.</summary>
    public static Task Wake(Node front)
    {
        var entities =
            from region in front.Regions
            from shard in Enumerable.Range(0, Node.Shards)
            select front[region].Ask(new Job(Node.IdleKey(shard), 0));
        return Task.WhenAll(entities.Append(front[Name].Ask(new Job(Name, 0))));
    }

    public static void Work(Node front)
    {
        var callers = Jobs.Recorder.Callers;
        front.Every(250, _ => callers.Ask($"the {Name} singleton", front[Name], new(Name, 0)));
        foreach (var region in front.Regions)
            front.Every(125, turn => callers.Ask($"{region} {Node.IdleKey(turn)}", front[region], new(Node.IdleKey(turn), 0)));
    }

    public static bool Includes(string recipient) => recipient.Contains(Name, StringComparison.Ordinal);
}
