namespace ActorUdp.Diagnostics;

/// <summary>
/// What can be wrong with a node. Causes come before their effects. The names are values of a metric's attribute.
/// </summary>
internal enum NodeProblemKind
{
    ShutDown,
    NotRunning,
    NotJoined,
    PortClosed,
    Keys,
    FeatureOff,
    NotDialable,
    NodeBusy,
    NodeMissing,
    MemberLost,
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

/// <summary>The sections of docs/troubleshooting.md for problems that differ from the others of their kind.</summary>
internal static class Sections
{
    public const string NodeEnded = "a-node-has-ended";
    public const string ShardsWait = "shards-wait-for-a-failed-member";
    public const string TlsFails = "a-tls-handshake-fails";
    public const string AkkaDrops = "akka-drops-messages";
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

    /// <summary>The anchor in docs/troubleshooting.md. Set it if the section of its kind is about something else.</summary>
    public string Section { get => field ?? SectionOf(Kind); init; }

    public string Help => Manual.At($"docs/troubleshooting.md#{Section}");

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

    public static IEnumerable<Problem> WorstFirst(IEnumerable<Problem> problems) =>
        problems.OrderByDescending(problem => (problem.IsBad, problem.Health)).ThenBy(problem => problem.Kind);

    private static Problem[] Shorten(Problem[] alike)
    {
        if (alike.Length <= ShownOfKind + 1)
            return alike;
        var rest = alike[ShownOfKind] with { Text = $"{alike.Length - ShownOfKind} more such problems.", PrivateText = null };
        return [.. alike[..ShownOfKind], rest];
    }

    private static string SectionOf(NodeProblemKind kind) => kind switch
    {
        NodeProblemKind.ShutDown => "a-node-shuts-itself-down",
        NodeProblemKind.NotRunning => "actorudp-doesnt-run",
        NodeProblemKind.NotJoined => "a-node-doesnt-join",
        NodeProblemKind.PortClosed => "the-udp-port-isnt-open",
        NodeProblemKind.Keys => "keys-expire-or-are-invalid",
        NodeProblemKind.FeatureOff => "a-feature-is-off",
        NodeProblemKind.NotDialable => "a-member-cant-be-dialed",
        NodeProblemKind.NodeBusy => "a-node-stalls",
        NodeProblemKind.NodeMissing => "a-node-isnt-reachable",
        NodeProblemKind.MemberLost => "a-member-was-removed",
        NodeProblemKind.UsesTcp => "messages-use-tcp",
        NodeProblemKind.BatchesLost => "the-network-drops-batches",
        NodeProblemKind.UdpLimited => "the-link-is-full",
        NodeProblemKind.MessagesDiscarded => "messages-are-lost",
        NodeProblemKind.ActorsFail => "actors-keep-failing",
        NodeProblemKind.RequestsUnanswered => "an-ask-gets-no-answer",
        NodeProblemKind.RequestsFail => "requests-fail",
        NodeProblemKind.BacklogGrows => "answers-take-longer-and-longer",
        NodeProblemKind.NodeSlow => "one-node-is-slower-than-the-others",
        NodeProblemKind.EntityHot => "an-entity-is-hot",
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };
}
