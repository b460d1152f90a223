using System.Globalization;
using System.Text.RegularExpressions;

namespace ActorUdp.TestKit.Search;

/// <summary>What has happened on a network, for the report of a failed seed. Thread-safe.</summary>
internal sealed partial class Story(SimulatedNetwork network)
{
    private const int MaximumLines = 300;
    private const int MaximumOfOneKind = 3;
    private const int MaximumSubjects = 100;
    private const int MaximumLength = 320;

    private readonly Lock _lock = new();
    private readonly Queue<(TimeSpan At, Func<string> Text)> _lines = [];
    private readonly Dictionary<string, Kind> _kinds = [];
    private int _forgotten;

    /// <summary>Gets each event that doesn't come in large numbers.</summary>
    public event Action<string>? Told;

    /// <param name="text">What happens now.</param>
    /// <param name="kind">A plural noun for events that come in large numbers. Only the first ones are told.</param>
    /// <param name="subject">Whom such an event concerns. The first event of each subject is told.</param>
    public void Add(string text, string? kind = null, string? subject = null)
    {
        Add(() => text, kind, subject);
        if (kind is null)
            Told?.Invoke(text);
    }

    /// <summary>Tells the first error of each actor.</summary>
    public void AddError(string node, Error error)
    {
        var actor = AddressOrUid().Replace(error.LogSource ?? "", "");
        Add(() => $"{node} logs an error in {actor}: {error.Cause?.Message} {error.Message}", "errors", $"{node}:{actor}");
    }

    public override string ToString()
    {
        lock (_lock)
        {
            var omitted = _kinds.Select(kind => (What: $"further {kind.Key}", Count: kind.Value.Omitted))
                .Append((What: "earlier lines", Count: _forgotten))
                .Where(kind => kind.Count > 0)
                .Select(kind => $"Not shown: {kind.Count} {kind.What}.");
            return string.Join('\n', _lines.Select(Format).Concat(omitted));
        }
    }

    [GeneratedRegex(@"\[?akka[\w.]*://[^/)\]]*|#-?\d+\]?|^\[|\]$")]
    private static partial Regex AddressOrUid();

    private static string Format((TimeSpan At, Func<string> Text) line)
    {
        var text = line.Text().ReplaceLineEndings(" ");
        text = text.Length > MaximumLength ? $"{text[..MaximumLength]}…" : text;
        return string.Create(CultureInfo.InvariantCulture, $"{line.At.TotalSeconds,8:0.000} s  {text}");
    }

    // The text is only built for a report.
    private void Add(Func<string> text, string? kind, string? subject)
    {
        lock (_lock)
        {
            if (kind is not null && !KindOf(kind).Admit(subject))
                return;
            _lines.Enqueue((network.Elapsed, text));
            if (_lines.Count > MaximumLines && _lines.TryDequeue(out _))
                _forgotten++;
        }
    }

    private Kind KindOf(string name) => _kinds.TryGetValue(name, out var kind) ? kind : _kinds[name] = new();

    private sealed class Kind
    {
        private readonly HashSet<string> _subjects = [];
        private int _count;

        public int Omitted { get; private set; }

        public bool Admit(string? subject)
        {
            _count++;
            var isFirstOfSubject = subject is not null && _subjects.Count < MaximumSubjects && _subjects.Add(subject);
            if (isFirstOfSubject || _count <= MaximumOfOneKind)
                return true;
            Omitted++;
            return false;
        }
    }
}
