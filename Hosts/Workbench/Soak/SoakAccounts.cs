using ActorUdp.Workbench.Numbers;

namespace ActorUdp.Workbench.Soak;

/// <summary>The ledger of one process of a node.</summary>
internal sealed record NodeCounts(int Node, int Incarnation, bool WasKilled, NumberLedger Ledger);

/// <summary>
/// Compares the ledgers of all nodes. Between two processes, each message must arrive once and in order. If the receiver was
/// restarted, messages may be missing, but must be reported. Messages that a killed process had accepted are lost with it,
/// without a report.
/// </summary>
internal sealed record SoakAccounts
{
    public long Accepted { get; private set; }

    public long Delivered { get; private set; }

    /// <summary>Messages that arrived more than once, also at different processes of the receiver.</summary>
    public long Doubled { get; private set; }

    /// <summary>Messages that arrived after a later one, or that a process missed between others.</summary>
    public long OutOfOrder { get; private set; }

    public long Damaged { get; private set; }

    /// <summary>Messages that were reported as undelivered.</summary>
    public long Reported { get; private set; }

    /// <summary>Messages that were reported as undelivered to a peer that was never restarted.</summary>
    public long ReportedWithoutCause { get; private set; }

    /// <summary>Messages that did not arrive and were not reported.</summary>
    public long LostInSilence { get; private set; }

    /// <summary>Messages that a killed process had accepted, and that did not arrive.</summary>
    public long LostWithTheSender { get; private set; }

    public bool IsClean => Doubled + OutOfOrder + Damaged + ReportedWithoutCause + LostInSilence == 0 && Delivered > 0;

    public static SoakAccounts Of(IReadOnlyList<NodeCounts> all)
    {
        var accounts = new SoakAccounts { Damaged = all.Sum(n => n.Ledger.Damaged) };
        foreach (var sender in all)
        {
            foreach (var peer in all.Select(n => n.Node).Distinct().Where(n => n != sender.Node))
                accounts.Add(sender, peer, [.. all.Where(n => n.Node == peer).OrderBy(n => n.Incarnation)]);
        }
        return accounts;
    }

    private void Add(NodeCounts sender, int peer, NodeCounts[] receivers)
    {
        long missing = 0;
        foreach ((var stream, var accepted) in sender.Ledger.Sent(peer))
        {
            var delivered = Count(stream, receivers);
            Accepted += accepted;
            Delivered += delivered;
            missing += accepted - delivered;
        }
        if (sender.WasKilled)
        {
            LostWithTheSender += missing;
            return;
        }
        var reported = sender.Ledger.Undelivered(peer);
        Reported += reported;
        if (receivers.Length == 1)
            ReportedWithoutCause += reported;
        LostInSilence += Math.Max(0, missing - (receivers.Length == 1 ? 0 : reported));
    }

    private long Count(NumberStream stream, NodeCounts[] receivers)
    {
        long delivered = 0, last = 0;
        foreach (var received in receivers.Select(receiver => receiver.Ledger.Of(stream)).Where(received => received.Highest > 0))
        {
            var again = Math.Max(0, last - received.Lowest + 1);
            OutOfOrder += received.Disordered + received.Missing;
            Doubled += received.Duplicated + again;
            delivered += received.Distinct - again;
            last = received.Highest;
        }
        return delivered;
    }
}
