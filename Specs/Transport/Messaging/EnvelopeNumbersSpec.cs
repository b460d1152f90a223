using ActorUdp.Messaging;
using Envelope = ActorUdp.Messaging.Envelope;

namespace ActorUdp.Specs.Transport.Messaging;

/// <summary>The numbers that a sender assigns to the headings of one channel.</summary>
public sealed class EnvelopeNumbersSpec
{
    private readonly NumberTable _table = new();

    [Fact]
    public void A_part_has_its_own_number_in_each_table_that_it_is_used_in_by_turns()
    {
        var (part, other) = (Heading("orders"), new NumberTable());
        Heading("first").NumberIn(other);
        part.NumberIn(other)!.OnAnnounced();
        Assert.Equal(0, part.AnnouncedIn(_table));
        part.NumberIn(_table)!.OnAnnounced();

        Assert.Equal([1, 2, 1, 2], ((NumberTable[])[_table, other, _table, other]).Select(part.AnnouncedIn));
    }

    [Fact]
    public void Equal_parts_share_a_number()
    {
        var orders = Heading("orders").NumberIn(_table)!;

        Assert.Equal(1, orders.Number);
        Assert.Same(orders, Heading("orders").NumberIn(_table));
        Assert.Equal(2, Heading("orders", "replies").NumberIn(_table)!.Number);
    }

    [Fact]
    public void Another_connection_starts_without_numbers()
    {
        var orders = Heading("orders");
        Heading("first").NumberIn(_table);
        Assert.Equal(2, orders.NumberIn(_table)!.Number);

        Assert.Equal(1, orders.NumberIn(new NumberTable())!.Number);
    }

    [Fact]
    public void A_part_that_is_not_lasting_gets_a_number_when_it_is_used_again()
    {
        var part = new EnvelopePart([7], isLasting: false);

        Assert.Null(part.NumberIn(_table));
        Assert.Equal(1, part.NumberIn(_table)!.Number);
    }

    [Fact]
    public void When_all_numbers_are_assigned_other_parts_get_none()
    {
        for (var i = 1; i <= Envelope.MaximumNumber; i++)
            Assert.Equal(i, Heading($"n{i}").NumberIn(_table)!.Number);
        var none = Heading("late").NumberIn(_table)!;
        none.OnAnnounced();

        Assert.Equal((0, false), (none.Number, none.IsAnnounced));
        Assert.Equal(Envelope.MaximumNumber, Heading($"n{Envelope.MaximumNumber}").NumberIn(_table)!.Number);
    }

    [Fact]
    public void A_long_part_gets_no_number() =>
        Assert.Equal(0, new EnvelopePart(new byte[Envelope.MaximumNumberedLength + 1], isLasting: true).NumberIn(_table)!.Number);

    [Fact]
    public void Concurrent_threads_agree_on_the_numbers()
    {
        int[][] assigned = [.. Enumerable.Range(0, 4).AsParallel().WithDegreeOfParallelism(4)
            .Select(_ => Enumerable.Range(0, 500).Select(i => _table.NumberOf(BitConverter.GetBytes(i)).Number).ToArray())];

        Assert.All(assigned, a => Assert.Equal(assigned[0], a));
        Assert.Equal(500, assigned[0].Distinct().Count());
        Assert.Equal((1, 500), (assigned[0].Min(), assigned[0].Max()));
    }

    private static EnvelopePart Heading(string recipient, string? replyTo = null) =>
        new(Envelope.Heading(recipient, replyTo), isLasting: true);
}
