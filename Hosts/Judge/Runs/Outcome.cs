using System.Globalization;
using System.Text.Json;

namespace ActorUdp.Judge.Runs;

/// <summary>What a user sees of a run. Less is better.</summary>
internal enum Outcome
{
    /// <summary>Requests without an answer within the timeout of their caller.</summary>
    Timeouts,

    /// <summary>The most seconds from a request until it, or a later one to the same actor, was answered.</summary>
    Wait,

    /// <summary>The seconds until service is normal again: all in which some caller waits for longer than a second.</summary>
    Outage,

    /// <summary>Jobs that never began.</summary>
    Lost,

    /// <summary>Jobs that began, but didn't finish.</summary>
    HalfDone,

    /// <summary>Steps of work after its cancellation.</summary>
    Unwanted,

    /// <summary>Jobs that began after their caller had given up, or that a redelivery began again.</summary>
    Useless,

    Repeated,

    Overtaken,

    /// <summary>Commands that began after one to the same actor that was sent over 5 s later, by any node.</summary>
    Overwritten,

    /// <summary>The peak of waiting messages on all nodes, in MB. It is only measured if they are large.</summary>
    Memory,

    /// <summary>Entities and singletons that ran on two nodes at once.</summary>
    Twice,

    /// <summary>Nodes that ended although nothing had stopped them.</summary>
    Downed,

    SecondCluster,

    /// <summary>Running nodes that aren't reachable members at the end.</summary>
    Outside,

    /// <summary>Nodes that still ran at the end of their grace period.</summary>
    Killed,

    /// <summary>The most seconds from SIGTERM until a node had ended.</summary>
    Ending,

    /// <summary>Lines in the log, results of the health check and <c>Terminated</c> messages that aren't true.</summary>
    FalseReports,

    /// <summary>Requests failed while no node showed that, or a node was red in a run without harm.</summary>
    WrongColor,
}

internal static class Outcomes
{
    public static Outcome[] All { get; } = Enum.GetValues<Outcome>();

    public static string Name(this Outcome outcome) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{outcome}");

    /// <exception cref="FormatException">There is no such outcome.</exception>
    public static Outcome Parse(string name) => Enum.TryParse<Outcome>(name.Replace("-", ""), ignoreCase: true, out var outcome)
        ? outcome
        : throw new FormatException($"there is no outcome '{name}'; there are: {string.Join(", ", All.Select(Name))}");

    public static bool IsTime(this Outcome outcome) => outcome is Outcome.Wait or Outcome.Outage or Outcome.Ending;

    /// <summary>Whether it counts things that shouldn't happen at all.</summary>
    public static bool IsHarm(this Outcome outcome) => !outcome.IsTime() && outcome != Outcome.Memory;

    /// <summary>Whether a single case is a fault, if Akka alone has none.</summary>
    public static bool IsStrict(this Outcome outcome) =>
        outcome is Outcome.Repeated or Outcome.Overtaken or Outcome.Twice
            or Outcome.Downed or Outcome.SecondCluster or Outcome.WrongColor;

    public static string Format(double value) => value.ToString("0.#", CultureInfo.InvariantCulture);
}

/// <summary>A value for each <see cref="Outcome"/>.</summary>
internal sealed record Figures(double[] Values)
{
    public double this[Outcome outcome] => Values[(int)outcome];

    public static Figures Of(Func<Outcome, double> value) =>
        new([.. Outcomes.All.Select(outcome => Math.Round(value(outcome), 1))]);
}
