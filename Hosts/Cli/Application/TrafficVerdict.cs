namespace ActorUdp.Cli.Application;

/// <summary>The harm to one kind of traffic. Each list has the entries that show it.</summary>
/// <param name="Sent">The number of requests.</param>
internal sealed record TrafficVerdict(long Sent)
{
    /// <summary>Requests that no actor has handled.</summary>
    public List<Entry> Lost { get; } = [];

    /// <summary>Requests that were handled, but whose answer hasn't reached a node that still ran.</summary>
    public List<Entry> Unanswered { get; } = [];

    /// <summary>Each further time that a request was handled, and answers that arrived more often than they were given.</summary>
    public List<Entry> Repeated { get; } = [];

    /// <summary>Requests that an actor handled after a later one from the same sender.</summary>
    public List<Entry> Overtaken { get; } = [];

    /// <summary>Requests and answers that nobody has sent like this, or that reached the wrong actor or node.</summary>
    public List<Entry> Wrong { get; } = [];

    /// <summary>Starts of a sender or recipient that was still running.</summary>
    public List<Entry> Twice { get; } = [];

    /// <summary>Events of a sender or recipient with a sequence number that was in use.</summary>
    public List<Entry> Conflicts { get; } = [];

    /// <summary>The first time that each request was handled.</summary>
    public List<Entry> Handled { get; } = [];

    /// <summary>Whether each request was handled once and in order, by the only actor with its recipient's ID.</summary>
    public bool IsFlawless => Lost.Count + Repeated.Count + Overtaken.Count + Wrong.Count + Twice.Count + Conflicts.Count == 0;

    public IEnumerable<(string Name, List<Entry> Entries)> Harms =>
    [
        ("lost", Lost), ("unanswered", Unanswered), ("repeated", Repeated), ("overtaken", Overtaken), ("wrong", Wrong),
        ("ran twice", Twice), ("written twice", Conflicts),
    ];
}
