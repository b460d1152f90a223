namespace ActorUdp.Workbench.Parity.Scenarios;

/// <summary>A node of a scenario.</summary>
/// <param name="Name">Its name in the steps.</param>
/// <param name="System">The name of its actor system.</param>
/// <param name="Settings">HOCON, a setting each, without provider and port.</param>
internal sealed record NodePlan(string Name, string System, IReadOnlyList<string> Settings)
{
    /// <summary>The name of the node that is a copy.</summary>
    public const string CopyName = "X";

    /// <summary>The name of the client that no node can dial. It joins no cluster.</summary>
    public const string VisitorName = "V";

    /// <summary>Whether it runs in the process of another node, and has its settings.</summary>
    public bool IsCopy => Name == CopyName;
}
