namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>A command that wasn't processed once and in order, or an event with a sequence number that was in use.</summary>
/// <param name="Sender">The number of the node that sent the command.</param>
/// <param name="Number">The number of the command.</param>
/// <param name="At">
/// When it was processed. For a lost command: when the last earlier command that arrived was sent, or 0 if there is none.
/// </param>
internal readonly record struct Fault(int Sender, int Number, long At);

/// <summary>What the journal shows about the commands of a run.</summary>
/// <param name="Sent">The number of commands.</param>
/// <param name="Lost">Commands without an event.</param>
/// <param name="Repeated">Each event of a command after its first one.</param>
/// <param name="Overtaken">Commands that an entity persisted after a later one from the same sender.</param>
/// <param name="Conflicts">Each event after the first one with the same entity and sequence number.</param>
internal sealed record DeployVerdict(
    long Sent, List<Fault> Lost, List<Fault> Repeated, List<Fault> Overtaken, List<Fault> Conflicts)
{
    public bool IsFlawless => Lost.Count + Repeated.Count + Overtaken.Count + Conflicts.Count == 0;

    /// <summary>Compares the journal with what was sent.</summary>
    /// <param name="sent">The number of the last command of each sender.</param>
    /// <param name="rows">All events, in any order.</param>
    public static DeployVerdict Of(IReadOnlyDictionary<int, int> sent, IEnumerable<JournalRow> rows)
    {
        var verdict = new DeployVerdict(sent.Values.Sum(count => (long)count), [], [], [], []);
        Dictionary<(int Sender, int Number), long> sentAt = [];
        foreach (var entity in rows.GroupBy(row => row.Entity))
        {
            Dictionary<int, int> highest = [];
            long? previous = null;
            foreach (var (_, sequenceNumber, processed) in entity.OrderBy(row => (row.SequenceNumber, row.Event.ProcessedAt)))
            {
                var fault = new Fault(processed.Sender, processed.Number, processed.ProcessedAt);
                if (sequenceNumber == previous)
                    verdict.Conflicts.Add(fault);
                previous = sequenceNumber;
                if (!sentAt.TryAdd((processed.Sender, processed.Number), processed.SentAt))
                    verdict.Repeated.Add(fault);
                else if (processed.Number < highest.GetValueOrDefault(processed.Sender))
                    verdict.Overtaken.Add(fault);
                else
                    highest[processed.Sender] = processed.Number;
            }
        }
        foreach (var (sender, count) in sent)
        {
            var last = 0L;
            for (var number = 1; number <= count; number++)
            {
                if (sentAt.TryGetValue((sender, number), out var at))
                    last = at;
                else
                    verdict.Lost.Add(new Fault(sender, number, last));
            }
        }
        return verdict;
    }
}
