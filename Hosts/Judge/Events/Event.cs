using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Events;

/// <summary>Trouble that hits a cluster while it works. The run then waits until the cluster has recovered.</summary>
/// <param name="Name">Its name in a cell.</param>
/// <param name="Description">For the story.</param>
/// <param name="Happen">Causes it.</param>
internal sealed record Event(string Name, string Description, Func<RunningCluster, Task> Happen)
{
    /// <summary>The events by their subject.</summary>
    public static IReadOnlyDictionary<string, Event[]> Families { get; } = new Dictionary<string, Event[]>
    {
        ["changes"] = Changes.All,
        ["failures"] = Failures.All,
        ["reach"] = [.. Reach.All, .. Clients.All],
    };

    public static Event[] All { get; } = [.. Families.Values.SelectMany(family => family)];

    /// <summary>Whether the table has it for each application. Otherwise, only single cells and random ones have it.</summary>
    public bool IsColumn { get; init; }

    /// <summary>Whether nothing fails, so that nothing needs to be lost.</summary>
    public bool IsOrderly { get; init; }

    /// <summary>Whether nothing is worth a warning.</summary>
    public bool IsCalm { get; init; }

    /// <summary>Whether some nodes run Akka alone.</summary>
    public bool HasAkkaAlone { get; init; }

    /// <summary>HOCON for all nodes.</summary>
    public string Settings { get; init; } = "";

    /// <summary>Runs before the first node starts.</summary>
    public Action<RunningCluster>? Prepare { get; init; }
}
