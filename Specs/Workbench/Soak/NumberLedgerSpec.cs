using ActorUdp.Workbench.Numbers;

namespace ActorUdp.Specs.Workbench.Soak;

public sealed class NumberLedgerSpec : IDisposable
{
    private static readonly NumberStream _stream = new(Origin: 300, Series: 2, ChannelKind.Bulk);

    private readonly TempFolder _folder = new();
    private readonly NumberLedger _ledger;

    public NumberLedgerSpec() => _ledger = NumberLedger.Create(_folder["ledger"]);

    public void Dispose()
    {
        _ledger.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(3, 5, 0, 0, 0, 3, 4, 5)]
    [InlineData(1, 6, 1, 1, 1, 1, 2, 2, 5, 4, 6)]
    [InlineData(2, 4, 0, 0, 2, 4, 2, 3)]
    [InlineData(1, 3, 0, 2, 0, 1, 2, 3, 3, 1)]
    public void Loss_duplicates_and_disorder_are_told_apart(
        int lowest, int highest, int missing, int duplicated, int disordered, params int[] numbers)
    {
        foreach (var number in numbers)
            Receive(_stream, number);

        Assert.Equal(new ReceivedNumbers(_stream, lowest, highest, missing, duplicated, disordered), _ledger.Of(_stream));
        Assert.Equal(numbers.Distinct().Count(), _ledger.Of(_stream).Distinct);
        Assert.Equal((numbers.Length, 50 * numbers.Length), (_ledger.Messages, _ledger.Bytes));
    }

    [Fact]
    public void Another_process_can_read_it_at_any_time()
    {
        using var other = NumberLedger.Open(_folder["ledger"]);
        NumberStream[] streams = [_stream, _stream with { Series = 3 }, _stream with { Channel = ChannelKind.Control }];

        foreach (var stream in streams)
            Receive(stream, 1);
        _ledger.Send(7, _stream, 12);
        _ledger.AddUndelivered(7, 3);
        _ledger.AddUndelivered(7, 2);

        Assert.Equal(streams, other.All.Select(received => received.Stream));
        Assert.Equal([(_stream, 12L)], other.Sent(7));
        Assert.Equal((5, 0, 0), (other.Undelivered(7), other.Undelivered(6), other.Damaged));
    }

    [Fact]
    public void Damaged_messages_are_counted()
    {
        Receive(_stream, 1);
        Receive(_stream, 2, count: 99);
        _ledger.Receive(new byte[50]);

        Assert.Equal((2, 1), (_ledger.Damaged, _ledger.Of(_stream).Distinct));
    }

    private void Receive(NumberStream stream, int number, int count = 1_000)
    {
        var message = new byte[50];
        NumberMessage.Write(message, stream, number, count);
        _ledger.Receive(message);
    }
}
