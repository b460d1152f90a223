using System.Diagnostics;
using System.Globalization;

namespace ActorUdp.Cli.Application;

/// <summary>What an <see cref="Entry"/> reports.</summary>
internal enum Step
{
    Sent,
    Handled,

    /// <summary>An answer has arrived. The entry names the actor that gave it.</summary>
    Answered,

    /// <summary>The database has refused an event, because its sequence number was in use.</summary>
    Refused,
    Started,
    Stopped,

    /// <summary>The node has ended with all its actors. Whoever ends a node writes this entry.</summary>
    NodeEnded,
}

/// <summary>A line of the <see cref="Ledger"/>.</summary>
/// <param name="Step">What happened.</param>
/// <param name="At">In the unit of <see cref="Stopwatch"/>, by a clock that all nodes share.</param>
/// <param name="Node">Where it happened. A node that starts again needs a new name.</param>
/// <param name="Actor">The ID of the actor.</param>
/// <param name="Request">Null for the start and end of actors and nodes.</param>
/// <param name="Sequence">The sequence number of the persisted event; otherwise 0.</param>
internal sealed record Entry(Step Step, long At, string Node, string Actor = "", Request? Request = null, long Sequence = 0)
{
    public long SentAt => Request?.SentAt ?? At;

    /// <summary>The time since the request was sent.</summary>
    public TimeSpan Wait => Stopwatch.GetElapsedTime(SentAt, At);

    public static Entry Parse(string line)
    {
        var fields = line.Split('|');
        var request = fields.Length == 5
            ? null
            : new Request(Enum.Parse<Traffic>(fields[5]), Name(6), (int)Number(7), Name(8), Name(9), Number(10));
        return new Entry(Enum.Parse<Step>(fields[0]), Number(1), Name(2), Name(3), request, Number(4));

        long Number(int field) => long.Parse(fields[field], CultureInfo.InvariantCulture);

        // A run has millions of entries, but only hundreds of names.
        string Name(int field) => string.Intern(fields[field]);
    }

    public override string ToString() => $"{Step}|{At}|{Node}|{Actor}|{Sequence}"
        + (Request is { } of ? $"|{of.Kind}|{of.Node}|{of.Number}|{of.From}|{of.To}|{of.SentAt}" : "");
}
