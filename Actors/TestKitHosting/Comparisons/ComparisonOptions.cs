using ActorUdp.Configuration;
using Akka.Configuration;

namespace ActorUdp.TestKit;

/// <summary>What a <see cref="FaultComparison"/> runs.</summary>
public sealed class ComparisonOptions
{
    private TimeSpan? _interval;

    /// <summary>
    /// The sides. Each is compared with the first one. By default: Akka alone, ActorUdp, and ActorUdp with fast failover.
    /// </summary>
    public IList<ComparisonColumn> Columns { get; } =
        [ComparisonColumn.AkkaAlone, ComparisonColumn.ActorUdp, ComparisonColumn.FastFailover];

    /// <summary>The faults. By default: all.</summary>
    public IList<ComparedFault> Faults { get; set; } = [.. Enum.GetValues<ComparedFault>()];

    /// <summary>
    /// The names of the nodes that a deployment replaces, in that order. The other faults hit the first one. Empty: the nodes
    /// that have entities or singletons, the oldest first. If there are none, all that can restart.
    /// </summary>
    public IList<string> Victims { get; set; } = [];

    /// <summary>
    /// The number of runs for each fault and column. The default is 3. With fewer, chance can look like a difference.
    /// </summary>
    public int Seeds { get; set; } = 3;

    /// <summary>The seed of the first run. Each further run adds 1. The default is 1.</summary>
    public int FirstSeed { get; set; } = 1;

    /// <summary>
    /// The virtual time between two calls of the client, from 1 ms to 10 s. The default is 100 ms. While a node leaves, the
    /// default is 10 ms, because Akka only loses the requests of a short moment.
    /// </summary>
    public TimeSpan Interval
    {
        get => _interval ?? TimeSpan.FromMilliseconds(100);
        set => _interval = value;
    }

    /// <summary>
    /// Gets a line after each run, with the time that is left. The default prints it to standard error. Null: none.
    /// </summary>
    public Action<string>? Progress { get; set; } = line => Console.Error.WriteLine(line);

    /// <summary>After this time, a request of the client has failed. From 1 s to 10 minutes; the default is 30 s.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(30);

    internal TimeSpan IntervalOfMoves => _interval ?? TimeSpan.FromMilliseconds(10);

    internal void Validate()
    {
        Require(Columns.Count >= 2, nameof(Columns), Columns.Count, "a comparison needs at least two");
        Require(!Columns.Contains(null!), nameof(Columns), "null", "each entry must be a column");
        var names = Columns.Select(column => column.Name).ToList();
        var areNamed = !names.Exists(string.IsNullOrWhiteSpace) && names.Distinct().Count() == names.Count;
        Require(areNamed, nameof(Columns), string.Join(", ", names), "each needs a name of its own");
        Require(Faults is { Count: > 0 }, nameof(Faults), "none", "choose at least one");
        var areKnown = Faults.All(Enum.IsDefined) && Faults.Distinct().Count() == Faults.Count;
        Require(areKnown, nameof(Faults), string.Join(", ", Faults), $"each must be another value of {nameof(ComparedFault)}");
        Require(Victims is not null, nameof(Victims), "null", "leave it empty, or name nodes");
        Require(Seeds is >= 1 and <= 1000, nameof(Seeds), Seeds, "allowed are 1 to 1000");
        Require(FirstSeed <= int.MaxValue - Seeds, nameof(FirstSeed), FirstSeed, "the last seed must fit into an int");
        Require(Interval.TotalMilliseconds is >= 1 and <= 10_000, nameof(Interval), Interval, "allowed are 1 ms to 10 s");
        Require(Timeout.TotalSeconds is >= 1 and <= 600, nameof(Timeout), Timeout, "allowed are 1 s to 10 minutes");
        foreach (var column in Columns)
            ValidateSettings(column);
    }

    // A setting without effect would look like a feature without use.
    private static void ValidateSettings(ComparisonColumn column)
    {
        Require(column.Settings is not null, nameof(column.Settings), "null", "it must be HOCON, or empty");
        if (SettingsValidator.Check(Parse(column)).FirstOrDefault(problem =>
            problem.Kind == ProblemKind.UnknownKey) is { } unknown)
        {
            throw new ArgumentException($"The settings of the column '{column.Name}' would have no effect: {unknown}");
        }
    }

    private static Config Parse(ComparisonColumn column)
    {
        try
        {
            return ConfigurationFactory.ParseString(column.Settings);
        }
        catch (Exception e)
        {
            throw new ArgumentException($"The settings of the column '{column.Name}' aren't valid HOCON: {e.Message}", e);
        }
    }

    private static void Require(bool holds, string option, object value, string allowed)
    {
        if (!holds)
            throw new ArgumentException($"The option {option} has '{value}', but {allowed}.");
    }
}

/// <summary>One side of a <see cref="FaultComparison"/>.</summary>
/// <param name="Name">Its heading.</param>
/// <param name="Settings">
/// HOCON that overrides the configuration of all nodes, such as <c>actor-udp.hold-messages = on</c>.
/// </param>
public sealed record ComparisonColumn(string Name, string Settings = "")
{
    /// <summary>Akka's own provider and remoting, over simulated TCP.</summary>
    public static ComparisonColumn AkkaAlone { get; } = new("Akka alone") { IsAkkaAlone = true };

    /// <summary>ActorUdp without fast failover, as by default. Other settings of the programs stay.</summary>
    public static ComparisonColumn ActorUdp { get; } = new("ActorUdp", "actor-udp.fast-failover = off");

    /// <summary>ActorUdp with fast failover.</summary>
    public static ComparisonColumn FastFailover { get; } = new("Fast failover", "actor-udp.fast-failover = on");

    /// <summary>Whether the nodes run without ActorUdp, also if their set-up asks for it.</summary>
    public bool IsAkkaAlone { get; init; }
}

/// <summary>What happens to the nodes in a <see cref="FaultComparison"/>.</summary>
public enum ComparedFault
{
    /// <summary>One node after the other gets SIGTERM, and starts again. A node that still runs after 30 s is killed.</summary>
    Deployment,

    /// <summary>A process is killed, and doesn't start again. Its machine keeps running.</summary>
    Crash,

    /// <summary>The machine of a node fails, so the others notice only silence.</summary>
    SilentMachine,

    /// <summary>A node and the others can't reach each other for 5 to 15 s. The client still reaches all of them.</summary>
    Partition,

    /// <summary>A process is killed, and starts again after 2 s, at the same address.</summary>
    CrashAndRestart,

    /// <summary>
    /// A partition lasts until the split-brain resolver has removed the node, but at most 2 minutes. A node that has ended then
    /// starts again.
    /// </summary>
    LongPartition,
}
