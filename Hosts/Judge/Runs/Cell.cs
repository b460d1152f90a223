using ActorUdp.Judge.Events;

namespace ActorUdp.Judge.Runs;

/// <summary>
/// An application, and what happens to it. Its name is APPLICATION/EVENT, with further events and circumstances.
/// </summary>
/// <example><c>accounts/rebalance,crash+tcp+far</c></example>
internal sealed class Cell(Application application, Event[] events, Circumstance[] circumstances)
{
    public Application Application => application;

    /// <summary>They happen one after the other.</summary>
    public Event[] Events => events;

    public Circumstance[] Circumstances => circumstances;

    public string Name { get; } = $"{application.Name}/{string.Join(',', events.Select(one => one.Name))}"
        + string.Concat(circumstances.Select(one => $"+{one.Name}"));

    /// <summary>Whether nothing fails, so that nothing needs to be lost.</summary>
    public bool IsOrderly => events.All(one => one.IsOrderly) && !circumstances.Any(one => one.MayLose);

    /// <summary>How long callers wait for an answer.</summary>
    public TimeSpan Timeout => circumstances.Max(one => one.Timeout) ?? TimeSpan.FromSeconds(5);

    public bool HasService => circumstances.Any(one => one.NeedsService);

    /// <summary>
    /// The seed of its first run in a table. Each application has its own, so that a chance doesn't fill a column.
    /// </summary>
    public int FirstSeed => 1 + (20 * (int)((uint)Akka.Util.MurmurHash.StringHash(application.Name) % 1_000));

    public Cell WithoutChoices => new(application, events, [.. circumstances.Except(Circumstance.Choices)]);

    /// <summary>Each application with each of the usual events.</summary>
    public static IEnumerable<Cell> Grid =>
        from application in Application.All
        from happening in Event.All
        where happening.IsColumn
        select new Cell(application, [happening], []);

    /// <summary>The failures in which a choice matters, each with callers that it may help or hurt.</summary>
    public static IEnumerable<Cell> GridOf(Circumstance choice) =>
        from happening in (string[])["crash", "silent-machine", "seed-restart", "partition", "long-partition", "deployment"]
        from callers in (string[])["", "+busy+timeout-30", "+gateway+retries", "+redelivery"]
        select Parse($"counters/{happening}{callers}").With(choice);

    /// <exception cref="FormatException">A name is unknown.</exception>
    public static Cell Parse(string name)
    {
        if (name.Split('/') is not [var application, var rest])
            throw new FormatException($"'{name}' is no cell; examples: accounts/crash, accounts/rebalance,crash+tcp+far");
        var parts = rest.Split('+');
        return new(
            Find(Application.All, one => one.Name, application, "application"),
            [.. parts[0].Split(',').Select(part => Find(Event.All, one => one.Name, part, "event"))],
            [.. parts[1..].Select(part => Find(Circumstance.All, one => one.Name, part, "circumstance"))]);
    }

    /// <param name="seed">Determines the cell.</param>
    /// <param name="events">The events to choose from.</param>
    public static Cell Draw(int seed, IReadOnlyList<Event> events)
    {
        var random = new Random(Akka.Util.MurmurHash.StringHash($"cell {seed}"));
        var application = Application.All[random.Next(Application.All.Count)];
        var happenings = random.GetItems([.. events], random.Next(3) == 0 ? 2 : 1).Distinct();
        var circumstances = Circumstance.Ordinary.Where(_ => random.Next(6) == 0).ToList();
        var cell = new Cell(application, [.. happenings], []);

        // Callers have one timeout.
        var timeout = circumstances.Find(one => one.Timeout is not null);
        circumstances.RemoveAll(one => one.Timeout is not null && one != timeout);

        // Akka alone has no secret.
        if (circumstances.Contains(Circumstance.Mixed) || cell.Events.Any(one => one.HasAkkaAlone))
            circumstances.Remove(Circumstance.Secret);
        return new(application, cell.Events, [.. circumstances]);
    }

    /// <summary>Whether a pattern such as <c>*/crash+tcp</c> names it.</summary>
    public bool Fits(string pattern)
    {
        var parts = pattern.Split('/', ',', '+');
        var names = events.Select(one => one.Name).Concat(circumstances.Select(one => one.Name)).Append("*");
        return (parts[0] == "*" || parts[0] == application.Name) && !parts[1..].Except(names).Any();
    }

    public Cell With(Circumstance? added) => added is null ? this : new(application, events, [.. circumstances, added]);

    public bool Has(Circumstance circumstance) => circumstances.Contains(circumstance);

    public override string ToString() => Name;

    private static T Find<T>(IEnumerable<T> all, Func<T, string> nameOf, string name, string kind) =>
        all.FirstOrDefault(one => nameOf(one) == name)
        ?? throw new FormatException($"there is no {kind} '{name}'; there are: {string.Join(", ", all.Select(nameOf))}");
}
