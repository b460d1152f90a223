using System.Globalization;

namespace ActorUdp.TestKit.Search;

/// <summary>What has happened on a network, for the report of a failed seed. Thread-safe.</summary>
internal sealed class Story(SimulatedNetwork network)
{
    private const int MaximumLines = 200;
    private const int MaximumOfOneKind = 3;
    private const int MaximumLength = 240;

    private readonly Lock _lock = new();
    private readonly Queue<(TimeSpan At, Func<string> Text)> _lines = [];
    private readonly Dictionary<string, int> _counts = [];
    private int _forgotten;

    public void Add(string text, string? kind = null) => Add(() => text, kind);

    /// <param name="text">What happens now. It is only called for a report.</param>
    /// <param name="kind">A plural noun for events that come in large numbers. Only the first ones are told.</param>
    public void Add(Func<string> text, string? kind)
    {
        lock (_lock)
        {
            if (kind is not null && (_counts[kind] = _counts.GetValueOrDefault(kind) + 1) > MaximumOfOneKind)
                return;
            _lines.Enqueue((network.Elapsed, text));
            if (_lines.Count > MaximumLines && _lines.TryDequeue(out _))
                _forgotten++;
        }
    }

    public override string ToString()
    {
        lock (_lock)
        {
            var omitted = _counts.Select(kind => (What: $"further {kind.Key}", Count: kind.Value - MaximumOfOneKind))
                .Append((What: "earlier lines", Count: _forgotten))
                .Where(kind => kind.Count > 0)
                .Select(kind => $"Not shown: {kind.Count} {kind.What}.");
            return string.Join('\n', _lines.Select(Format).Concat(omitted));
        }
    }

    private static string Format((TimeSpan At, Func<string> Text) line)
    {
        var text = line.Text().ReplaceLineEndings(" ");
        text = text.Length > MaximumLength ? $"{text[..MaximumLength]}…" : text;
        return string.Create(CultureInfo.InvariantCulture, $"{line.At.TotalSeconds,8:0.000} s  {text}");
    }
}
