using System.Diagnostics;

namespace ActorUdp.Cli.Application;

/// <summary>Finds the harm in the entries of all nodes.</summary>
internal static class Ledger
{
    // A node doesn't wait for answers before it ends.
    private static readonly TimeSpan _answerTime = TimeSpan.FromSeconds(1);

    /// <summary>Judges each kind of traffic that has an entry.</summary>
    /// <param name="entries">Those with the same time must be in the order in which they happened.</param>
    public static SortedDictionary<Traffic, TrafficVerdict> Judge(IEnumerable<Entry> entries)
    {
        Entry[] all = [.. entries.OrderBy(entry => entry.At)];
        var ends = all.Where(entry => entry.Step == Step.NodeEnded).ToLookup(entry => entry.Node, entry => entry.At);
        var twice = SecondStarts(all).ToList();
        HashSet<(string, long)> written = [];
        var conflicts = Array.FindAll(
            all, entry => entry.Step == Step.Refused || (entry.Sequence > 0 && !written.Add((entry.Actor, entry.Sequence))));

        SortedDictionary<Traffic, TrafficVerdict> verdicts = [];
        foreach (var kind in all.Where(entry => entry.Request is not null).GroupBy(entry => entry.Request!.Kind))
        {
            var verdict = verdicts[kind.Key] = JudgeRequests(kind.ToLookup(entry => entry.Step), ends);
            HashSet<string> actors = [.. kind.Select(entry => entry.Actor), .. kind.Select(entry => entry.Request!.To)];
            verdict.Twice.AddRange(twice.Where(entry => actors.Contains(entry.Actor)));
            verdict.Conflicts.AddRange(conflicts.Where(entry => actors.Contains(entry.Actor)));
        }
        return verdicts;
    }

    /// <summary>
    /// Takes what persistent actors have handled from their journal, instead of their own notes. An event has the time before its
    /// write, so it gets that of its note, when the answer was sent.
    /// </summary>
    public static IEnumerable<Entry> WithJournal(IReadOnlyCollection<Entry> noted, IEnumerable<Entry> stored)
    {
        Dictionary<(string Actor, long Sequence), long> answeredAt = [];
        foreach (var note in noted.Where(entry => entry.Sequence > 0))
            answeredAt[(note.Actor, note.Sequence)] = note.At;
        return noted.Where(entry => entry.Sequence == 0)
            .Concat(stored.Select(
                entry => entry with { At = answeredAt.GetValueOrDefault((entry.Actor, entry.Sequence), entry.At) }));
    }

    private static TrafficVerdict JudgeRequests(ILookup<Step, Entry> steps, ILookup<string, long> ends)
    {
        var fates = steps[Step.Sent].ToDictionary(entry => entry.Request!, _ => new Fate());
        var verdict = new TrafficVerdict(fates.Count);
        Dictionary<(string Node, string From, string To), int> highest = [];

        // For persistent actors, the order in the journal counts.
        foreach (var entry in steps[Step.Handled].OrderBy(entry => entry.Sequence))
        {
            var request = entry.Request!;
            var pair = (request.Node, request.From, request.To);
            if (!fates.TryGetValue(request, out var fate) || entry.Actor != request.To)
            {
                verdict.Wrong.Add(entry);
            }
            else if (++fate.Handled > 1)
            {
                verdict.Repeated.Add(entry);
            }
            else
            {
                verdict.Handled.Add(entry);
                if (request.Number < highest.GetValueOrDefault(pair))
                    verdict.Overtaken.Add(entry);
                else
                    highest[pair] = request.Number;
            }
        }
        foreach (var entry in steps[Step.Answered])
        {
            var request = entry.Request!;
            if (!fates.TryGetValue(request, out var fate) || fate.Handled == 0
                || entry.Actor != request.To || entry.Node != request.Node)
            {
                verdict.Wrong.Add(entry);
            }
            else if (++fate.Answered > fate.Handled)
            {
                verdict.Repeated.Add(entry);
            }
        }
        verdict.Lost.AddRange(steps[Step.Sent].Where(entry => fates[entry.Request!].Handled == 0));
        verdict.Unanswered.AddRange(verdict.Handled.Where(entry => entry.Request is { From: Source.Id } request
            && fates[request].Answered == 0
            && ends[request.Node].All(end => Stopwatch.GetElapsedTime(entry.At, end) > _answerTime)));
        return verdict;
    }

    private static IEnumerable<Entry> SecondStarts(Entry[] entries)
    {
        List<(string Actor, string Node)> living = [];
        HashSet<string> ended = [];
        foreach (var entry in entries)
        {
            switch (entry.Step)
            {
                case Step.Started when !ended.Contains(entry.Node):
                    if (living.Exists(other => other.Actor == entry.Actor))
                        yield return entry;
                    living.Add((entry.Actor, entry.Node));
                    break;
                case Step.Stopped:
                    living.Remove((entry.Actor, entry.Node));
                    break;
                case Step.NodeEnded:
                    ended.Add(entry.Node);
                    living.RemoveAll(other => other.Node == entry.Node);
                    break;
            }
        }
    }

    private sealed class Fate
    {
        public int Handled { get; set; }

        public int Answered { get; set; }
    }
}
