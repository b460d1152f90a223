using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Congestion;

public class SocketBudgetSpec
{
    private const long Buffer = 300_000;
    private const long Millisecond = MonotonicNanos.PerMillisecond;

    private readonly SocketBudget _socket = new(Buffer);
    private readonly SocketBudget.Usage[] _usages = new SocketBudget.Usage[30];
    private long _now = MonotonicNanos.PerSecond;

    [Fact]
    public void A_socket_that_has_never_overflowed_limits_nobody()
    {
        AllTransfer();

        Assert.Equal(new Budget(Budget.NoLimit, Overflows: 0), ShareOf(0, isTransferring: true));
    }

    [Fact]
    public void After_an_overflow_the_senders_share_the_buffer()
    {
        _socket.OnOverflow(_now);
        AllTransfer();
        AllTransfer();

        Assert.Equal(new Budget(Buffer / _usages.Length, Overflows: 1), ShareOf(_usages.Length - 1, isTransferring: true));
    }

    [Fact]
    public void Some_of_many_senders_may_send_a_whole_batch_and_the_next_one_when_they_have_finished()
    {
        AllTransfer();
        _socket.OnOverflow(_now);

        var shares = Enumerable.Range(0, _usages.Length).Select(sender => ShareOf(sender, isTransferring: true).Bytes).ToArray();

        Assert.Equal([.. Enumerable.Repeat(65_536L, 8), .. Enumerable.Repeat(10_000L, 22)], shares);
        Assert.Equal(10_000, ShareOf(0, isTransferring: false).Bytes);
        Assert.Equal(65_536, ShareOf(20, isTransferring: true).Bytes);
    }

    [Fact]
    public void Senders_that_have_vanished_keep_no_extra_share()
    {
        _socket.OnOverflow(_now);
        AllTransfer();
        _now += 10 * Millisecond;

        Assert.Equal(65_536, ShareOf(29, isTransferring: true).Bytes);
    }

    [Fact]
    public void A_single_transfer_gets_all_while_the_others_keep_their_share_of_the_peak()
    {
        _socket.OnOverflow(_now);
        AllTransfer();
        _now += 30 * Millisecond;

        Assert.InRange(ShareOf(0, isTransferring: true).Bytes, Buffer, 1.01 * Buffer);
        Assert.InRange(ShareOf(1, isTransferring: false).Bytes * _usages.Length, Buffer, 1.01 * Buffer);
    }

    [Fact]
    public void Lasting_overflows_leave_half_of_the_buffer()
    {
        for (var i = 0; i < 100; i++)
        {
            _now += 10 * Millisecond;
            _socket.OnOverflow(_now);
        }

        Assert.Equal(Buffer / 2, ShareOf(0, isTransferring: true).Bytes);
    }

    [Fact]
    public void Without_further_overflows_the_limit_ends()
    {
        _socket.OnOverflow(_now);
        AllTransfer();
        _now += 90 * MonotonicNanos.PerSecond;

        Assert.Equal(Budget.NoLimit, ShareOf(0, isTransferring: false).Bytes);
    }

    private Budget ShareOf(int sender, bool isTransferring) => _socket.ShareOf(ref _usages[sender], isTransferring, _now);

    private void AllTransfer()
    {
        for (var i = 0; i < _usages.Length; i++)
            ShareOf(i, isTransferring: true);
    }
}
