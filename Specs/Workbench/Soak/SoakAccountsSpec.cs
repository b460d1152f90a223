using ActorUdp.Workbench.Numbers;
using ActorUdp.Workbench.Soak;

namespace ActorUdp.Specs.Workbench.Soak;

/// <summary>Accounts of two nodes. The first one sends.</summary>
public sealed class SoakAccountsSpec : IDisposable
{
    private static readonly NumberStream _stream = new(Origin: 0, Series: 5, ChannelKind.Ordinary);

    private readonly TempFolder _folder = new();
    private readonly List<NodeCounts> _counts = [];

    public void Dispose()
    {
        foreach (var counts in _counts)
            counts.Ledger.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void All_delivered_in_order_is_clean()
    {
        Sends(10);
        Receives(1, 1, 10);

        var accounts = SoakAccounts.Of(_counts);

        Assert.True(accounts.IsClean);
        Assert.Equal((10, 10), (accounts.Accepted, accounts.Delivered));
    }

    [Fact]
    public void A_message_that_did_not_arrive_is_lost_unless_it_was_reported_and_the_peer_restarted()
    {
        var sender = Sends(10);
        Receives(1, 1, 4);

        Assert.Equal(6, SoakAccounts.Of(_counts).LostInSilence);
        sender.Ledger.AddUndelivered(1, 6);
        Assert.Equal((6, 6), (SoakAccounts.Of(_counts).LostInSilence, SoakAccounts.Of(_counts).ReportedWithoutCause));
    }

    [Fact]
    public void A_restarted_peer_may_miss_messages_that_were_reported()
    {
        var sender = Sends(10);
        Receives(1, 1, 4);
        Receives(2, 7, 10);

        Assert.Equal(2, SoakAccounts.Of(_counts).LostInSilence);
        sender.Ledger.AddUndelivered(1, 3); // one of them arrived, but was not acknowledged
        var accounts = SoakAccounts.Of(_counts);
        Assert.True(accounts.IsClean);
        Assert.Equal((8, 3), (accounts.Delivered, accounts.Reported));
    }

    [Fact]
    public void A_message_at_two_processes_of_a_node_is_doubled()
    {
        Sends(10);
        Receives(1, 1, 6);
        Receives(2, 6, 10);

        Assert.Equal(1, SoakAccounts.Of(_counts).Doubled);
    }

    [Fact]
    public void Duplicates_late_messages_and_gaps_are_wrong()
    {
        Sends(6);
        Receives(1, 1, 2, 2, 4, 3, 6);

        var accounts = SoakAccounts.Of(_counts);

        Assert.Equal((1, 2, 1), (accounts.Doubled, accounts.OutOfOrder, accounts.LostInSilence));
        Assert.False(accounts.IsClean);
    }

    [Fact]
    public void Messages_of_a_killed_sender_are_lost_with_it()
    {
        Sends(10, wasKilled: true);
        Receives(1, 1, 7);

        var accounts = SoakAccounts.Of(_counts);

        Assert.True(accounts.IsClean);
        Assert.Equal(3, accounts.LostWithTheSender);
    }

    private NodeCounts Sends(int count, bool wasKilled = false)
    {
        var sender = Node(0, 1, wasKilled);
        sender.Ledger.Send(1, _stream, count);
        return sender;
    }

    private void Receives(int incarnation, int first, int last) =>
        Receives(incarnation, [.. Enumerable.Range(first, last - first + 1)]);

    private void Receives(int incarnation, params int[] numbers)
    {
        var ledger = Node(1, incarnation, wasKilled: false).Ledger;
        var message = new byte[50];
        foreach (var number in numbers)
        {
            NumberMessage.Write(message, _stream, number, int.MaxValue);
            ledger.Receive(message);
        }
    }

    private NodeCounts Node(int node, int incarnation, bool wasKilled)
    {
        var counts = new NodeCounts(node, incarnation, wasKilled, NumberLedger.Create(_folder[$"{node}-{incarnation}"]));
        _counts.Add(counts);
        return counts;
    }
}
