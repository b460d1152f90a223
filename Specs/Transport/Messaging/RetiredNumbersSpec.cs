using ActorUdp.Messaging;

namespace ActorUdp.Specs.Transport.Messaging;

/// <summary>The number of a path that is no longer used goes to another one.</summary>
public sealed class RetiredNumbersSpec
{
    private const ulong Epoch = 1;

    private readonly ByteLog _queue = new(capacity: 1 << 20, highWatermark: 1);
    private readonly List<NumberTable> _tables = [];
    private readonly NumberBudget _budget;

    public RetiredNumbersSpec()
    {
        _budget = new(() => _tables);
        _queue.BeginEpoch(Epoch);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100_000)]
    public void A_message_that_was_written_with_a_retired_number_is_refused(int size)
    {
        var table = NewTable();
        var revision = _queue.Revision;
        Path(0).NumberIn(table);
        Assert.Equal(SendResult.Accepted, Append(size, revision));

        Retire(table);

        Assert.Equal(SendResult.Accepted, Append(size, _queue.Revision));
        Assert.Equal(SendResult.StaleEpoch, Append(size, revision));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_number_keeps_its_meaning_until_its_messages_are_acknowledged(bool areAcknowledged)
    {
        var table = NewTable();
        Path(0).NumberIn(table);
        Append(1, _queue.Revision);
        Retire(table);
        Use(table, [Path(1)]);
        Assert.Equal(Path(0).Bytes, table.ToParts()[1]);

        if (areAcknowledged)
            _queue.Free(_queue.ReadableEnd);
        else
            _queue.DropAll();
        Use(table, [Path(2)]);

        Assert.Equal(Path(areAcknowledged ? 2 : 0).Bytes, table.ToParts()[1]);
    }

    [Fact]
    public void Only_a_busy_path_gets_a_number_while_retired_ones_wait()
    {
        var table = NewTable();
        Path(0).NumberIn(table);
        Append(1, _queue.Revision);
        Retire(table);

        Use(table, [.. Enumerable.Range(2, 10_000).Select(Path)], times: 2);
        Use(table, [Path(1)]);

        Assert.Equal(Path(1).Bytes, table.ToParts()[2]);
        Assert.Equal(2, table.ToParts().Count);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    [InlineData(500)]
    public void Paths_that_come_and_go_need_few_numbers_and_leave_a_busy_one_its_own(int uses)
    {
        var table = NewTable();
        var busy = Path(-1);
        var number = busy.NumberIn(table);

        for (var i = 0; i < 200_000 / uses; i++)
            Use(table, [Path(i), busy], uses);

        Assert.Same(number, busy.NumberIn(table));
        Assert.InRange(table.ToParts().Keys.Max(), 1, 2 * NumberTable.FirstPaths);
    }

    [Fact]
    public void All_lanes_share_one_limit_and_idle_ones_return_their_share()
    {
        EnvelopePart[] paths = [.. Enumerable.Range(0, 500).Select(Path)];

        for (var lane = 0; lane < 40; lane++)
        {
            Use(NewTable(), paths, times: 400);
            Assert.InRange(
                _tables.Sum(table => table.ToParts().Count), 1, NumberBudget.MaximumPaths + (2 * NumberTable.FirstPaths));
        }

        Assert.InRange(_tables[^1].ToParts().Count, 450, 500);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Busy_paths_keep_their_numbers_whatever_their_parents_and_their_order()
    {
        var random = new Random((int)SpecSeed.Value);
        for (var draw = 0; draw < 20; draw++)
        {
            var count = random.Next(50, 700);
            var siblings = random.GetItems([1, 1, 3, count], 1)[0];
            var takeTurns = random.Next(2) == 0;
            var table = new NumberTable(_queue, Epoch, new(() => []));
            EnvelopePart[] paths = [.. Enumerable.Range(0, count).Select(name => Child($"/user/{name / siblings}/{name}"))];

            var unnumbered = 0;
            for (var sent = 0; sent < 60 * count; sent++)
            {
                var hasNumber = Send(table, paths[takeTurns ? sent % count : random.Next(count)]);
                unnumbered += hasNumber || sent < 50 * count ? 0 : 1;

                // Other actors come and go meanwhile.
                if (sent % 10 == 0)
                    Send(table, Child($"/user/requests/{sent}"));
            }

            Assert.True(
                unnumbered <= count / 10,
                $"Of {10 * count} messages, {unnumbered} have no number ({siblings} siblings, in turns: {takeTurns}).");
        }

        static EnvelopePart Child(string path) => EnvelopePart.OfPath(path, EnvelopePart.ContainerOf(path), PartKind.Actor);
    }

    /// <summary>Writes a path as a message does. Returns whether that needs only its number.</summary>
    private static bool Send(NumberTable table, EnvelopePart path)
    {
        var length = OutboundReference.TryWriteKnown(
            path, table, allowsSiblings: true, new byte[OutboundReference.MaximumKnownLength]);
        if (length == 0)
            new OutboundReference(path, table, allowsSiblings: true).OnSent();
        return length is 1 or 2;
    }

    private static EnvelopePart Path(int name) => new(BitConverter.GetBytes(name), PartKind.Actor);

    private static void Retire(NumberTable table) => Assert.Equal([1, 0], (int[])[table.Sweep(), table.Sweep()]);

    private static void Use(NumberTable table, EnvelopePart[] paths, int times = 1_000)
    {
        for (var i = 0; i < times * paths.Length; i++)
            paths[i % paths.Length].NumberIn(table, hasShortForm: true);
    }

    private SendResult Append(int size, long revision) => _queue.Append(new byte[size], [], default, Epoch, out _, revision);

    private NumberTable NewTable()
    {
        _tables.Add(new(_queue, Epoch, _budget));
        return _tables[^1];
    }
}
