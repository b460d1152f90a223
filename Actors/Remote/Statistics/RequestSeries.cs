using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Statistics;

/// <summary>The labels of a request.</summary>
internal readonly record struct RequestKey(string Type, string Recipient, string Node)
{
    public static RequestKey Others { get; } = new(MessageReport.Others, MessageReport.Others, MessageReport.Others);
}

/// <summary>
/// The rows of requests for metrics. No row is ever removed, so no count is lost between two readings. As the table fills, new
/// rows lose first their node and then their type. The recipient stays longest, because the alert needs it. Not thread-safe.
/// </summary>
internal sealed class RequestSeries(int columns)
{
    /// <summary>With four outcomes for each row, that is below OpenTelemetry's limit (see <see cref="LabelValues"/>).</summary>
    public const int MaximumRows = 450;

    // The last rows are only for recipients that leave requests without an answer.
    private const int WithNode = 150, WithType = 230, WithoutProblem = 300;

    private readonly Dictionary<RequestKey, CountedRow> _rows = new() { [RequestKey.Others] = new(columns) };

    /// <summary>The row that counts a request.</summary>
    public CountedRow RowOf(RequestKey key, bool isUnanswered, long now)
    {
        var row = FindOrAdd(key, WithNode)
            ?? FindOrAdd(key with { Node = MessageReport.Others }, WithType)
            ?? FindOrAdd(RequestKey.Others with { Recipient = key.Recipient }, isUnanswered ? MaximumRows : WithoutProblem)
            ?? _rows[RequestKey.Others];
        row.Advance(now);
        return row;
    }

    /// <returns>Null if the key has no row of its own.</returns>
    public CountedRow? Find(RequestKey key, long now)
    {
        var row = _rows.GetValueOrDefault(key);
        row?.Advance(now);
        return row;
    }

    public IEnumerable<KeyValuePair<RequestKey, CountedRow>> Read(long now)
    {
        foreach (var row in _rows.Values)
            row.Advance(now);
        return _rows;
    }

    private CountedRow? FindOrAdd(RequestKey key, int room)
    {
        if (!_rows.TryGetValue(key, out var row) && _rows.Count < room)
            _rows[key] = row = new(columns);
        return row;
    }
}
