namespace ActorUdp.Diagnostics;

/// <summary>What can be wrong with a node. Causes come before their effects. The names are values of a metric's attribute.</summary>
internal enum NodeProblemKind
{
    ShutDown,
    NotJoined,
    PortClosed,
    Keys,
    FeatureOff,
    NodeBusy,
    NodeMissing,
    UsesTcp,
    BatchesLost,
    UdpLimited,
    MessagesDiscarded,
    ActorsFail,
    RequestsUnanswered,
    RequestsFail,
    BacklogGrows,
    NodeSlow,
    EntityHot,
}

/// <summary>What a problem makes of the health check. The worst one counts.</summary>
internal enum ProblemHealth
{
    Healthy,
    Degraded,

    /// <summary>It fails readiness. So it is never for a problem of another node, or of the application.</summary>
    Unhealthy,
}

/// <summary>An entry of the list from which the dashboard, the health check and the metric learn what is wrong.</summary>
/// <param name="Kind">What it is about.</param>
/// <param name="Text">Whole sentences, without the content of any message.</param>
/// <param name="IsBad">Whether it does harm now. Then the headline is red, and otherwise yellow.</param>
/// <param name="Health">Its effect on the health check.</param>
internal sealed record Problem(NodeProblemKind Kind, string Text, bool IsBad, ProblemHealth Health)
{
    private const int ShownOfKind = 3;

    /// <summary>The recipient of requests, for the alert; otherwise empty.</summary>
    public string Recipient { get; init; } = "";

    /// <summary>Replaces the text on the dashboard, which alone may name an entity.</summary>
    public string? PrivateText { get; init; }

    public string Level => IsBad ? "bad" : "warning";

    /// <summary>The anchor in docs/troubleshooting.md.</summary>
    public string Section => Kind switch
    {
        NodeProblemKind.ShutDown => "a-node-shuts-itself-down",
        NodeProblemKind.NotJoined => "a-node-doesnt-join",
        NodeProblemKind.PortClosed or NodeProblemKind.UsesTcp => "messages-use-tcp",
        NodeProblemKind.Keys => "keys-expire-or-are-invalid",
        NodeProblemKind.FeatureOff => "a-feature-is-off",
        NodeProblemKind.NodeBusy => "a-node-stalls",
        NodeProblemKind.NodeMissing => "a-node-isnt-reachable",
        NodeProblemKind.BatchesLost => "the-network-drops-batches",
        NodeProblemKind.UdpLimited => "the-link-is-full",
        NodeProblemKind.MessagesDiscarded => "messages-are-lost",
        NodeProblemKind.ActorsFail or NodeProblemKind.RequestsFail => "actors-keep-failing",
        NodeProblemKind.RequestsUnanswered => "an-ask-gets-no-answer",
        _ => "requests-are-slow",
    };

    public static Problem Note(NodeProblemKind kind, string text) => new(kind, text, IsBad: false, ProblemHealth.Healthy);

    public static Problem Warning(NodeProblemKind kind, string text) => new(kind, text, IsBad: false, ProblemHealth.Degraded);

    public static Problem Bad(NodeProblemKind kind, string text) => new(kind, text, IsBad: true, ProblemHealth.Degraded);

    public static Problem Fatal(NodeProblemKind kind, string text) => new(kind, text, IsBad: true, ProblemHealth.Unhealthy);

    public static Problem BadOrNote(bool isBad, NodeProblemKind kind, string text) => isBad ? Bad(kind, text) : Note(kind, text);

    /// <summary>Those that people get to read: a few of each kind, the worst first.</summary>
    public static Problem[] Shown(IEnumerable<Problem> all)
    {
        var few = WorstFirst(all).GroupBy(problem => problem.Kind).SelectMany(kind => Shorten([.. kind]));
        return [.. WorstFirst(few)];
    }

    private static Problem[] Shorten(Problem[] alike) => alike.Length <= ShownOfKind + 1
        ? alike
        : [.. alike[..ShownOfKind], alike[ShownOfKind] with { Text = $"{alike.Length - ShownOfKind} more such problems." }];

    private static IEnumerable<Problem> WorstFirst(IEnumerable<Problem> problems) =>
        problems.OrderByDescending(problem => (problem.IsBad, problem.Health)).ThenBy(problem => problem.Kind);
}
