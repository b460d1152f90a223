using ActorUdp.Messaging;
using Envelope = ActorUdp.Messaging.Envelope;

namespace ActorUdp.Specs.Transport.Messaging;

/// <summary>The numbers that a sender assigns to the headings of one channel.</summary>
public sealed class EnvelopeNumbersSpec
{
    private readonly NumberTable _table = NewTable();

    [Fact]
    public void A_part_has_its_own_number_in_each_table_that_it_is_used_in_by_turns()
    {
        var (part, other) = (Heading("orders"), NewTable());
        Heading("first").NumberIn(other);
        part.NumberIn(other)!.OnAnnounced();
        Assert.False(part.NumberIn(_table)!.IsAnnounced);
        part.NumberIn(_table)!.OnAnnounced();

        Assert.Equal([1, 2, 1, 2], ((NumberTable[])[_table, other, _table, other]).Select(table => part.NumberIn(table)!.Number));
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

        Assert.Equal(1, orders.NumberIn(NewTable())!.Number);
    }

    [Fact]
    public void When_all_numbers_are_assigned_other_parts_get_none()
    {
        for (var i = 1; i <= Envelope.MaximumNumber; i++)
            Assert.Equal(i, Heading($"n{i}").NumberIn(_table)!.Number);

        Assert.Null(Heading("late").NumberIn(_table));
        Assert.Equal(Envelope.MaximumNumber, Heading($"n{Envelope.MaximumNumber}").NumberIn(_table)!.Number);
    }

    [Fact]
    public void A_long_part_gets_no_number() =>
        Assert.Null(new EnvelopePart(new byte[Envelope.MaximumNumberedLength + 1], PartKind.Lasting).NumberIn(_table));

    [Fact]
    public void Concurrent_threads_agree_on_the_numbers()
    {
        int[][] assigned = [.. Enumerable.Range(0, 4).AsParallel().WithDegreeOfParallelism(4)
            .Select(_ => Enumerable.Range(0, 500).Select(i => Heading($"n{i}").NumberIn(_table)!.Number).ToArray())];

        Assert.All(assigned, a => Assert.Equal(assigned[0], a));
        Assert.Equal(500, assigned[0].Distinct().Count());
        Assert.Equal((1, 500), (assigned[0].Min(), assigned[0].Max()));
    }

    private static NumberTable NewTable() => new(new(capacity: 1, highWatermark: 1), epoch: 0, new(() => []));

    private static EnvelopePart Heading(string recipient, string? replyTo = null) =>
        new(Envelope.Heading(recipient, replyTo), PartKind.Lasting);
}
