using System.Diagnostics;
using System.Text.RegularExpressions;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>What happened during a run, and when. All times are those of <see cref="Stopwatch"/>.</summary>
internal sealed partial class Timeline
{
    /// <summary>Longer waits are listed.</summary>
    public static readonly TimeSpan LongWait = TimeSpan.FromSeconds(1);

    // Similar lines within this time are printed once, with their number.
    private static readonly TimeSpan _similarTime = TimeSpan.FromSeconds(1);

    private readonly List<(long At, string Text)> _lines = [];
    private readonly List<long> _replacements = [];
    private readonly long _started = Stopwatch.GetTimestamp();

    public void Add(long at, string text) => _lines.Add((Math.Max(at, _started), text));

    public void Add(string text) => Add(Stopwatch.GetTimestamp(), text);

    /// <summary>Notes that a replacement begins now.</summary>
    public void BeginReplacement(string text)
    {
        _replacements.Add(Stopwatch.GetTimestamp());
        Add(_replacements[^1], $"REPLACEMENT {_replacements.Count}: {text}");
    }

    /// <summary>Adds a line for each fault.</summary>
    public void AddFaults(Traffic kind, TrafficVerdict verdict)
    {
        foreach (var (harm, entries) in verdict.Harms)
            entries.ForEach(at => Add(at.At, $"{at.Node}: {harm.ToUpperInvariant()}: {kind} {at.Request?.Number} at {at.Actor}"));
    }

    /// <summary>Adds the beginning and the end of each period in which commands had a long wait.</summary>
    public void AddWaits(IEnumerable<Entry> events)
    {
        var waits = events.Where(processed => processed.Wait > LongWait).OrderBy(entry => entry.SentAt).ToArray();
        for (var next = 0; next < waits.Length;)
        {
            var (first, end) = (next, waits[next].At);
            for (; next < waits.Length && waits[next].SentAt <= end; next++)
                end = Math.Max(end, waits[next].At);
            var period = waits[first..next];
            var longest = period.MaxBy(processed => processed.Wait)!;
            var senders = string.Join(", ", period.Select(processed => processed.Request!.Node).Distinct().Order());
            Add(period[0].SentAt, $"LONG WAITS BEGIN: {Human.Count(period.Length)} commands from {senders}");
            Add(longest.At, $"THE LONGEST WAIT ENDS: {longest.Wait.TotalSeconds:0.00} s, from {longest.Request!.Node}");
            Add(end, "LONG WAITS END");
        }
    }

    /// <summary>Returns the lines, each with its replacement (0: the start) and the seconds since that began.</summary>
    public IEnumerable<string> ToLines()
    {
        List<(long At, string Text, int Count)> merged = [];
        Dictionary<string, int> places = [];
        foreach (var (at, text) in _lines.OrderBy(line => line.At))
        {
            var kind = Details().Replace(text, "");
            if (places.TryGetValue(kind, out var place) && Stopwatch.GetElapsedTime(merged[place].At, at) < _similarTime)
            {
                merged[place] = merged[place] with { Count = merged[place].Count + 1 };
                continue;
            }
            places[kind] = merged.Count;
            merged.Add((at, text, 1));
        }
        return merged.Select(line =>
        {
            var replacement = _replacements.Count(began => began <= line.At);
            var time = Stopwatch.GetElapsedTime(replacement == 0 ? _started : _replacements[replacement - 1], line.At);
            var similar = line.Count == 1 ? "" : $" (and {line.Count - 1} similar)";
            return $"{replacement,3} {time.TotalSeconds,6:0.00} s  {line.Text}{similar}";
        });
    }

    /// <summary>Matches numbers, except those of nodes.</summary>
    [GeneratedRegex(@"(?<!node \d*)\d+")]
    private static partial Regex Details();
}
