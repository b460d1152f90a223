namespace ActorUdp.Diagnostics;

/// <summary>Who reads a <see cref="MessageReport"/>.</summary>
internal enum Audience
{
    /// <summary>The dashboard gets the rows that are most important now.</summary>
    Page,

    /// <summary>Metrics get rows whose names are limited over the life of the node.</summary>
    Metrics,
}

/// <summary>The statistics of Akka's messages, for metrics and the dashboard. Names may come from other nodes.</summary>
internal sealed record MessageReport
{
    /// <summary>The name of the row for all that a table has no room for.</summary>
    public const string Others = "(others)";

    /// <summary>The node of requests that haven't left this one.</summary>
    public const string ThisNode = "(this node)";

    /// <summary>A request is overdue if it has been open for so many seconds.</summary>
    public const int OverdueSeconds = 5;

    public RequestFigures[] Requests { get; init; } = [];

    /// <summary>Not for metrics.</summary>
    public FailingRequests[] Failing { get; init; } = [];

    /// <summary>Not for metrics.</summary>
    public HotEntity[] HotEntities { get; init; } = [];

    public TrafficFigures[] Types { get; init; } = [];

    public TrafficFigures[] Recipients { get; init; } = [];

    public TrafficFigures[] Shards { get; init; } = [];

    /// <summary>Not for metrics.</summary>
    public TrafficFigures[] Entities { get; init; } = [];

    /// <summary>Like <see cref="Entities"/>, for the messages from other nodes.</summary>
    public TrafficFigures[] ReceivedEntities { get; init; } = [];

    public LargestMessage? Largest { get; init; }

    /// <summary>Only one in so many answers or small messages is examined at the moment.</summary>
    public int SampledOneIn { get; init; } = 1;
}

/// <summary>How many requests have ended in each way.</summary>
internal readonly record struct Outcomes(long Answered, long Failed, long TimedOut, long Cancelled)
{
    public long All => Answered + Failed + TimedOut + Cancelled;
}

/// <summary>The times of so many examined answers, in seconds; 0 without any.</summary>
internal readonly record struct AnswerTimes(long Count, double P10, double P50, double P99)
{
    /// <summary>Fewer answers say little.</summary>
    public const int Enough = 5;
}

/// <summary>The requests of one type to one recipient at one node. "Now" covers 3 to 6 s, and "recent" 30 to 60 s.</summary>
internal sealed record RequestFigures(string Type, string Recipient, string Node)
{
    public Outcomes Total { get; init; }

    public Outcomes Recent { get; init; }

    public Outcomes Now { get; init; }

    public long Overdue { get; init; }

    /// <summary>
    /// Overdue requests without a timeout that have been open twice as long as the slowest of the last answers took.
    /// </summary>
    public long Stuck { get; init; }

    /// <summary>The requests that end now, per second.</summary>
    public double Rate { get; init; }

    public AnswerTimes TimesNow { get; init; }

    public AnswerTimes RecentTimes { get; init; }
}

/// <summary>Messages and their bytes: in all, and per second in the last 3 to 6 s.</summary>
internal sealed record TrafficFigures(string Name, long Messages, long Bytes, double MessageRate, double ByteRate)
{
    /// <summary>Whether most of them have fallen back to Newtonsoft.Json.</summary>
    public bool IsSlow { get; init; }

    /// <summary>Whether the bytes lack some of the last messages, because Akka's own remoting has serialized those.</summary>
    public bool LacksSizes { get; init; }
}

/// <summary>Requests that fail much more often than before. The shares of failures are from 0 to 1.</summary>
internal sealed record FailingRequests(string Type, string Recipient, double Share, double UsualShare);

/// <summary>An entity with most of the messages that this node passes to its type. The share is from 0 to 1.</summary>
internal sealed record HotEntity(string Type, string Name, double Share);

internal sealed record LargestMessage(string Type, string Recipient, int Bytes);
