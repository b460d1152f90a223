using System.Text.Json;
using ActorUdp.Endpoints;

namespace ActorUdp;

/// <summary>Something that is wrong with a node now, as in the headline of its dashboard.</summary>
/// <example>
/// <code>
/// foreach (var problem in NodeProblem.Of(system).Where(problem => problem.IsBad))
///     Console.WriteLine($"{problem.Kind}: {problem.Text} See {problem.Help}.");
/// </code>
/// </example>
public sealed record NodeProblem
{
    private NodeProblem()
    {
    }

    /// <summary>
    /// What it is about, as in the metric <c>actorudp.problems</c>. The values are <c>shut_down</c>, <c>not_running</c>,
    /// <c>not_joined</c>, <c>port_closed</c>, <c>keys</c>, <c>feature_off</c>, <c>not_dialable</c>, <c>node_busy</c>,
    /// <c>node_missing</c>, <c>member_lost</c>, <c>uses_tcp</c>, <c>batches_lost</c>, <c>udp_limited</c>,
    /// <c>messages_discarded</c>, <c>actors_fail</c>, <c>requests_unanswered</c>, <c>requests_fail</c>, <c>backlog_grows</c>,
    /// <c>node_slow</c> and <c>entity_hot</c>.
    /// </summary>
    public required string Kind { get; init; }

    /// <summary>Whole sentences. They may name nodes, actors and entities, but contain no message.</summary>
    public required string Text { get; init; }

    /// <summary>Whether it does harm now. The dashboard then shows it in red, and otherwise in yellow.</summary>
    public required bool IsBad { get; init; }

    /// <summary>
    /// The address of the section in ActorUdp's manual that says what to do. Packages that were built without an address have
    /// its path in the repository: <c>docs/troubleshooting.md#…</c>.
    /// </summary>
    public required string Help { get; init; }

    /// <summary>
    /// Returns all problems of a node, the worst first. The list is empty if all is well. It doesn't start ActorUdp, and needs no
    /// web server. Thread-safe.
    /// </summary>
    /// <param name="system">The actor system.</param>
    public static IReadOnlyList<NodeProblem> Of(ActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return
        [
            .. Diagnostics.Problem.WorstFirst(NodeProblems.Of(system)).Select(problem => new NodeProblem
            {
                Kind = JsonNamingPolicy.SnakeCaseLower.ConvertName($"{problem.Kind}"),
                Text = problem.PrivateText ?? problem.Text,
                IsBad = problem.IsBad,
                Help = problem.Help,
            }),
        ];
    }

    /// <summary>The text, and where to find help.</summary>
    public override string ToString() => $"{Text} See {Help}.";
}
