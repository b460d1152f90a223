using ActorUdp.Protocol;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Endpoints;

public sealed class AddressSearchSpec
{
    private readonly Wired _wired = new();
    private readonly AddressSearch _search = new(isName: true);

    [Fact]
    public void A_dial_waits_until_the_name_is_looked_up_but_not_for_a_name_server_that_does_not_respond()
    {
        _wired.Outbound.Open(_wired.Now);
        Assert.True(Poll(hasSocket: false));
        Assert.Null(Poll(hasSocket: false));
        Assert.True(_search.MustWait(_wired.Now));

        _wired.Pass(TimeSpan.FromSeconds(1));

        Assert.False(_search.MustWait(_wired.Now));
    }

    [Fact]
    public void A_peer_that_answers_is_not_looked_up()
    {
        Connect();

        _wired.Pass(TimeSpan.FromMinutes(1));

        Assert.Null(Poll());
    }

    [Fact]
    public void A_silent_peer_is_looked_up_each_second_and_every_second_time_at_another_address()
    {
        Connect();
        BecomeSilent();
        Assert.Null(Poll());

        var lookups = new List<bool?>();
        for (var i = 0; i < 4; i++)
        {
            _wired.Pass(TimeSpan.FromSeconds(1));
            lookups.Add(Poll());
            _search.OnFound(_wired.Outbound, _wired.Now);
            Assert.Null(Poll());
        }
        Assert.Equal([false, true, false, true], lookups);
    }

    [Fact]
    public void A_peer_that_returns_from_the_second_path_gets_time_to_answer_at_its_address()
    {
        Connect();
        BecomeSilent();
        Poll();
        _wired.Pass(TimeSpan.FromSeconds(1));
        Assert.False(Poll());
        _search.OnFound(_wired.Outbound, _wired.Now);

        _search.OnSecondPath();
        _wired.Pass(TimeSpan.FromSeconds(5));

        Assert.Null(Poll());
        _wired.Pass(TimeSpan.FromSeconds(1));
        Assert.False(Poll());
    }

    /// <summary>
    /// A Hello is due at the same time as a lookup. With another socket or address afterwards, its answer would be lost each
    /// time.
    /// </summary>
    [Fact]
    public void Datagrams_to_a_silent_peer_wait_for_each_lookup()
    {
        Connect();
        BecomeSilent();
        Poll();
        for (var i = 0; i < 4; i++)
        {
            Assert.False(_search.MustWait(_wired.Now));
            _wired.Pass(TimeSpan.FromSeconds(1));
            Assert.NotNull(Poll());
            Assert.True(_search.MustWait(_wired.Now));
            _search.OnFound(_wired.Outbound, _wired.Now);
        }
    }

    [Fact]
    public void After_a_slow_lookup_datagrams_are_sent_before_the_next_one()
    {
        Connect();
        BecomeSilent();
        Poll();
        _wired.Pass(TimeSpan.FromSeconds(1));
        Assert.NotNull(Poll());

        _wired.Pass(TimeSpan.FromSeconds(1.01));
        _search.OnFound(_wired.Outbound, _wired.Now);

        Assert.Null(Poll());
        Assert.False(_search.MustWait(_wired.Now));
    }

    [Fact]
    public void Another_socket_is_tried_when_a_peer_has_been_silent_for_three_seconds()
    {
        Connect();
        BecomeSilent();
        Poll();
        Assert.False(_search.IsSocketOld);

        _wired.Pass(TimeSpan.FromSeconds(3));
        Poll();

        Assert.True(_search.IsSocketOld);
        _search.OnSocketReplaced();
        Assert.False(_search.IsSocketOld);
    }

    [Fact]
    public void A_broken_socket_is_replaced_although_the_peer_is_not_silent()
    {
        Connect();
        Assert.Null(Poll(isBroken: true));

        _wired.Pass(TimeSpan.FromSeconds(1));

        Assert.False(Poll(isBroken: true));
    }

    private bool? Poll(bool hasSocket = true, bool isBroken = false) =>
        _search.Poll(_wired.Outbound, hasSocket, isBroken, _wired.Now);

    private void Connect()
    {
        _wired.Outbound.Open(_wired.Now);
        Poll();
        _search.OnFound(_wired.Outbound, _wired.Now);
        _search.OnSocketReplaced();
        _wired.Connected();
        Poll();
    }

    private void BecomeSilent()
    {
        _wired.Send(0, 1);
        _wired.Sent();
        while (!_wired.Outbound.IsSearching)
        {
            _wired.Pass(TimeSpan.FromMilliseconds(100));
            _wired.Outbound.OnTimeout(_wired.Now);
            _wired.Sent();
        }
    }
}
