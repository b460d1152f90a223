using System.Globalization;
using System.Text.RegularExpressions;
using ActorUdp.TestKit.Outcomes;

namespace ActorUdp.TestKit.Search;

/// <summary>What has happened on a network, for the report of a failed seed. Thread-safe.</summary>
internal sealed partial class Story(SimulatedNetwork network)
{
    private const int MaximumLines = 300;
    private const int MaximumOfOneKind = 3;
    private const int MaximumSubjects = 100;
    private const int MaximumLength = 320;
    private const int MaximumFirstErrors = 5;

    private readonly Lock _lock = new();
    private readonly Queue<(TimeSpan At, Func<string> Text)> _lines = [];
    private readonly Dictionary<string, Kind> _kinds = [];
    private readonly List<(string Subject, TimeSpan At, Func<string> Text)> _firstErrors = [];
    private int _forgotten;

    /// <summary>Gets each event that doesn't come in large numbers.</summary>
    public event Action<string>? Told;

    /// <summary>The first errors of different actors, one line for each.</summary>
    public string[] FirstErrors
    {
        get
        {
            lock (_lock)
                return [.. _firstErrors.Select(first => Format((first.At, first.Text)))];
        }
    }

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
        var subject = $"{node}:{actor}";
        Add(Text, "errors", subject);
        lock (_lock)
        {
            if (_firstErrors.Count < MaximumFirstErrors && !_firstErrors.Exists(first => first.Subject == subject))
                _firstErrors.Add((subject, network.Elapsed, Text));
        }

        string Text() => $"{node} logs an error in {actor}: {TextOf(error)}";
    }

    /// <summary>Tells the first dead letter of each of the application's types.</summary>
    public void AddDeadLetter(string node, DeadLetter letter)
    {
        if (Discards.ContentOf(letter.Message, letter.Recipient)?.GetType().Name is { } type)
        {
            Add(
                () => $"{node} has a dead letter: {type} to {letter.Recipient.Path.ToStringWithoutAddress()}",
                "dead letters",
                type);
        }
    }

    /// <summary>The latest lines, the oldest first.</summary>
    public string[] Last(int count)
    {
        lock (_lock)
            return [.. _lines.TakeLast(count).Select(Format)];
    }

    /// <summary>Makes a text one line of limited length.</summary>
    public static string Shorten(string text)
    {
        text = text.ReplaceLineEndings(" ");
        return text.Length > MaximumLength ? $"{text[..MaximumLength]}…" : text;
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

    private static string Format((TimeSpan At, Func<string> Text) line) =>
        string.Create(CultureInfo.InvariantCulture, $"{line.At.TotalSeconds,8:0.000} s  {Shorten(line.Text())}");

    // Akka wraps the exception of a constructor, and logs that of a handler also as the message.
    private static string TextOf(Error error)
    {
        var message = $"{error.Message}";
        if (error.Cause?.GetBaseException() is not { } cause)
            return message;
        return $"{cause.Message} ({cause.GetType().Name}){(message == cause.Message ? "" : $" {message}")}";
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
