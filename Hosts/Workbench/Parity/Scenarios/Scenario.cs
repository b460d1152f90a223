using System.Globalization;
using System.Text;

namespace ActorUdp.Workbench.Parity.Scenarios;

/// <summary>What two to four processes do. The same for both transports.</summary>
/// <param name="Seed">Determines everything else.</param>
/// <param name="IsCluster">Whether the nodes form a cluster.</param>
/// <param name="Nodes">The nodes.</param>
/// <param name="Steps">What they do.</param>
internal sealed record Scenario(int Seed, bool IsCluster, IReadOnlyList<NodePlan> Nodes, IReadOnlyList<Step> Steps)
{
    /// <summary>Whether the nodes use TLS, with a chain of certificates.</summary>
    public bool HasTls { get; init; }

    /// <summary>Whether ActorUdp's nodes have a secret. With odd seeds, they only use TCP.</summary>
    public bool HasSecret { get; init; }

    /// <summary>Whether a step drops datagrams. The nodes need other sockets for that.</summary>
    public bool FiltersUdp { get; init; }

    /// <summary>The steps as a table. Those that begin together have one number.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        var kind = (IsCluster ? "a cluster" : "nodes without a cluster") + (HasTls ? ", with TLS" : "")
            + (HasSecret ? ", with --secret" : "");
        text.AppendLine(CultureInfo.InvariantCulture, $"seed {Seed}: {kind}");
        foreach (var node in Nodes)
        {
            text.AppendLine(
                CultureInfo.InvariantCulture, $"  {node.Name}: {string.Join("; ", [$"system {node.System}", .. node.Settings])}");
        }
        var number = 0;
        foreach (var step in Steps)
        {
            var position = step.IsAlongside ? "" : $"{++number}.";
            text.AppendLine(CultureInfo.InvariantCulture, $"{position,5} {step}");
        }
        return text.ToString();
    }
}
