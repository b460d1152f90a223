using ActorUdp.Protocol;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Endpoints;

public sealed class PeerRouteSpec
{
    private static readonly PeerTimeouts _timeouts = new(Answer: Seconds(15), Gate: Seconds(5), System: Seconds(180));
    private static readonly RouteFacts _facts = new() { AllowsSecondPath = true };

    private readonly PeerRoute _route = new(_timeouts, At(0)) { Facts = _facts };

    [Fact]
    public void A_peer_that_answers_over_UDP_is_not_asked_on_the_second_path()
    {
        Assert.Equal(RouteWork.None, _route.Poll(At(0.19)));

        _route.Observe(responds: true, At(0.19));

        Assert.Equal(RouteState.Udp, _route.State);
        Assert.Null(_route.NextTimeout);
        Assert.Equal(RouteWork.None, _route.Poll(At(100)));
    }

    [Fact]
    public void The_second_path_is_tried_each_second_while_the_peer_is_silent()
    {
        Assert.Equal(At(0.2), _route.NextTimeout);
        Assert.Equal(RouteWork.TrySecondPath, _route.Poll(At(0.2)));
        Assert.Equal(RouteWork.None, _route.Poll(At(0.7)));
        Assert.Equal(At(1.2), _route.NextTimeout);
        Assert.Equal(RouteWork.TrySecondPath, _route.Poll(At(1.2)));
    }

    [Fact]
    public void A_second_path_that_is_prepared_early_is_only_used_after_the_head_start()
    {
        Assert.Equal(RouteWork.TrySecondPath, Poll(_facts with { PreparesSecondPath = true }, At(0.05)));
        Assert.Equal(SecondPathUse.None, _route.OnSecondPathFound(At(0.1)));

        Assert.Equal(At(0.2), _route.NextTimeout);
        Assert.Equal(RouteWork.TrySecondPath, _route.Poll(At(0.2)));
        Assert.Equal(SecondPathUse.Now, _route.OnSecondPathFound(At(0.25)));
    }

    [Fact]
    public void Channels_give_UDP_a_whole_second() =>
        Assert.Equal(At(1), new PeerRoute(timeouts: null, At(0)) { Facts = _facts }.NextTimeout);

    [Fact]
    public void A_late_turn_that_is_repeated_delays_the_second_path_by_a_head_start_at_most()
    {
        _route.OnTurn(due: At(0.1), At(10));
        _route.OnTurn(due: At(0.1), At(10));

        Assert.Equal(RouteWork.TrySecondPath, _route.Poll(At(10.2)));
    }

    [Fact]
    public void A_Hello_that_the_socket_holds_back_does_not_delay_the_second_path()
    {
        _route.Poll(At(0.1));

        _route.OnTurn(due: At(0.05), At(0.2));

        Assert.Equal(RouteWork.TrySecondPath, _route.Poll(At(0.2)));
    }

    [Fact]
    public void The_pause_after_a_rejection_is_no_silence_however_late_the_turns_are()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            var wired = new Wired(dialer: new(11, "another cluster", "dialer", ""));
            var route = new PeerRoute(timeouts: null, wired.Now) { Facts = _facts };
            wired.Outbound.Open(wired.Now);
            wired.Exchange();
            route.Observe(wired.Outbound, wired.Now);
            route.Facts = _facts with { IsRejecting = true };

            while (wired.Outbound.State == OutboundState.BackingOff)
            {
                wired.Pass(TimeSpan.FromMilliseconds(random.Next(8_000)));
                wired.Outbound.OnTimeout(wired.Now);
                route.Observe(wired.Outbound, wired.Now);
                Assert.Equal(RouteWork.None, route.Poll(wired.Now));
            }

            Assert.Equal(OutboundState.Dialing, wired.Outbound.State);
            Assert.Equal(wired.Now + TimeSpan.FromSeconds(1), route.NextTimeout);
        }
    }

    [Fact]
    public void A_peer_that_has_dialed_on_the_second_path_is_answered_there_at_once()
    {
        Assert.Equal(RouteWork.TrySecondPath, Poll(_facts with { HasDialedOnSecondPath = true }, At(0)));
        _route.OnSecondPathMissing();

        Assert.Equal(SecondPathUse.Now, _route.OnSecondPathFound(At(0.001)));
    }

    [Fact]
    public void A_connected_peer_that_becomes_silent_is_looked_for_sooner()
    {
        _route.Observe(responds: true, At(10));
        _route.Observe(responds: false, At(20));

        Assert.Equal(RouteState.UdpSilent, _route.State);
        Assert.True(_route.IsConnected);
        Assert.Equal(At(20.5), _route.NextTimeout);
        Assert.Equal(RouteWork.TrySecondPath, _route.Poll(At(20.5)));
    }

    [Fact]
    public void A_peer_that_pauses_in_the_handshake_is_asked_over_UDP_again_before_it_changes_its_path()
    {
        var wired = new Wired();
        var route = new PeerRoute(_timeouts, wired.Now) { Facts = _facts };
        wired.Outbound.Open(wired.Now);
        wired.Outbound.OnDatagram(new(wired.Arrive(wired.Sent().Single())!, wired.Now));
        route.Observe(wired.Outbound, wired.Now);
        Assert.Equal(OutboundState.Proving, wired.Outbound.State);
        wired.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(RouteWork.TrySecondPath, route.Poll(wired.Now));

        Assert.Equal(SecondPathUse.AfterUdp, route.OnSecondPathFound(wired.Now));

        wired.Pass(TimeSpan.FromMilliseconds(200));
        Assert.Equal(RouteWork.TrySecondPath, route.Poll(wired.Now));
        Assert.Equal(SecondPathUse.Now, route.OnSecondPathFound(wired.Now));
    }

    [Fact]
    public void A_connected_peer_only_changes_its_path_if_UDP_stays_silent_after_an_answer_on_the_other()
    {
        _route.Observe(responds: true, At(10));
        _route.Observe(responds: false, At(20));
        _route.Poll(At(20.5));

        Assert.Equal(SecondPathUse.AfterUdp, _route.OnSecondPathFound(At(20.6)));

        Assert.Equal(At(20.8), _route.NextTimeout);
        Assert.Equal(RouteWork.TrySecondPath, _route.Poll(At(20.8)));
        Assert.Equal(SecondPathUse.Now, _route.OnSecondPathFound(At(20.9)));
    }

    [Fact]
    public void A_peer_on_the_second_path_returns_to_UDP_when_it_answers_there()
    {
        UseSecondPath();
        Assert.Equal(RouteWork.ProbeUdp, _route.Poll(_route.NextTimeout!.Value));

        _route.Fire(RouteInput.UdpAnswered, At(8));

        Assert.False(_route.UsesSecondPath);
        Assert.True(_route.IsConnected);
    }

    [Fact]
    public void Without_UDP_a_peer_on_the_second_path_needs_no_timer()
    {
        var route = new PeerRoute(_timeouts, At(0)) { AllowsUdp = false };
        Assert.Equal(SecondPathUse.Now, route.OnSecondPathFound(At(0.1)));
        route.Observe(responds: true, At(0.2));

        Assert.Null(route.NextTimeout);
        Assert.Equal(RouteWork.None, route.Poll(At(100)));
    }

    [Fact]
    public void A_peer_that_is_silent_on_the_second_path_is_asked_over_UDP_again()
    {
        UseSecondPath();
        _route.Observe(responds: false, At(3));
        Assert.Equal(RouteWork.None, _route.Poll(At(7.9)));
        Assert.True(_route.UsesSecondPath);

        _route.Poll(At(8));

        Assert.Equal(RouteState.UdpSilent, _route.State);
    }

    [Fact]
    public void A_second_path_that_is_found_too_late_is_not_used()
    {
        _route.Poll(At(1));
        _route.Observe(responds: true, At(1.1));

        Assert.Equal(SecondPathUse.None, _route.OnSecondPathFound(At(1.2)));
    }

    [Fact]
    public void A_peer_that_starts_is_asked_over_UDP_before_the_second_path_is_used()
    {
        _route.Poll(At(1));
        _route.OnSecondPathMissing();

        _route.Poll(At(2));
        Assert.Equal(SecondPathUse.AfterUdp, _route.OnSecondPathFound(At(2.1)));
        Assert.Equal(RouteWork.TrySecondPath, _route.Poll(At(3.1)));
        Assert.Equal(SecondPathUse.Now, _route.OnSecondPathFound(At(3.2)));
    }

    [Fact]
    public void A_refusal_over_UDP_counts_when_the_second_path_is_missing_too()
    {
        Assert.True(_route.OnRefused(At(0.1)));
        Assert.Equal(RouteWork.TrySecondPath, _route.Poll(At(0.1)));
        Assert.True(_route.OnSecondPathMissing());

        // The second path was tried a moment ago.
        Assert.False(_route.OnRefused(At(0.2)));
    }

    [Fact]
    public void Two_answers_are_needed_to_say_that_a_peer_does_not_have_the_transport()
    {
        Assert.False(_route.OnTransportMissing(At(1)));
        Assert.True(_route.OnTransportMissing(At(1.3)));
        Assert.Equal(RouteState.AkkaRemote, _route.State);
    }

    [Fact]
    public void Messages_wait_for_those_that_travel_through_Akka_when_a_peer_changes_to_this_transport()
    {
        _route.OnTransportMissing(At(1));
        _route.OnTransportMissing(At(1.3));

        _route.OnPeerDialed(At(5));
        _route.Observe(responds: true, At(5.1));
        Assert.True(_route.IsUndecided);

        _route.OnTransportAnswered(At(5.2));
        _route.Observe(responds: true, At(5.2));
        Assert.Equal(RouteState.Udp, _route.State);
    }

    [Fact]
    public void A_slow_check_of_the_port_does_not_use_up_the_timeout()
    {
        RouteFacts slow = new() { CheckTime = Seconds(10) };
        Assert.Equal(RouteWork.None, Poll(slow, At(24.9)));
        Assert.Equal(RouteWork.GiveUp, Poll(slow, At(25)));
    }

    [Fact]
    public void Messages_are_given_up_after_the_timeout_and_system_messages_later()
    {
        RouteFacts silent = default;
        Assert.Equal(RouteWork.None, Poll(silent, At(14.9)));
        Assert.Equal(RouteWork.GiveUp, Poll(silent, At(15)));
        Assert.Equal(RouteWork.GiveUp | RouteWork.GiveUpSystem, Poll(silent, At(180)));
    }

    [Fact]
    public void Messages_to_an_address_where_nobody_listens_are_given_up_sooner()
    {
        var refused = new RouteFacts { IsRefused = true };
        Assert.Equal(RouteWork.None, Poll(refused, At(4.9)));
        Assert.Equal(RouteWork.GiveUp, Poll(refused, At(5)));
        Assert.Equal(RouteWork.GiveUp | RouteWork.GiveUpSystem, Poll(refused with { IsUnknown = true }, At(5)));
    }

    [Theory]
    [InlineData(false, new[] { 15.0, 180 })]
    [InlineData(true, new[] { 5.0, 180 })]
    public void Without_a_second_path_the_owner_is_only_called_when_messages_are_given_up(bool isRefused, double[] expected)
    {
        List<MonotonicNanos> calls = [];
        for (Poll(new RouteFacts { IsRefused = isRefused }, At(0)); _route.NextTimeout is { } due; calls.Add(due))
            Assert.NotEqual(RouteWork.None, _route.Poll(due));

        Assert.Equal(expected.Select(At), calls);
    }

    [Fact]
    public void A_refusal_counts_at_once_while_the_second_path_is_paused()
    {
        Poll(_facts with { PausedUntil = Seconds(10) }, At(0));

        Assert.False(_route.OnRefused(At(0.1)));
        Assert.Equal(At(10), _route.NextTimeout);
    }

    [Fact]
    public void Messages_to_a_new_system_name_wait_again_and_those_to_a_silent_peer_are_not_given_up_sooner()
    {
        Assert.Equal(RouteWork.GiveUp, Poll(default, At(15)));
        _route.OnRenamed(At(16));
        Assert.Equal(RouteWork.None, _route.Poll(At(30.9)));

        _route.Observe(responds: true, At(31));
        _route.Observe(responds: false, At(32));
        _route.OnRenamed(At(33));

        Assert.Equal(RouteWork.None, _route.Poll(At(100)));
    }

    [Fact]
    public void Replies_to_a_peer_that_has_connected_wait_again()
    {
        Poll(default, At(15));

        _route.OnPeerDialed(At(20));

        Assert.Equal(RouteWork.None, Poll(default, At(34)));
        Assert.Equal(RouteWork.GiveUp, Poll(default, At(35)));
    }

    [Fact]
    public void Messages_wait_again_when_the_gate_has_opened()
    {
        Poll(default, At(15));
        _route.OnMessageWaits(At(19.9));
        Assert.Equal(RouteWork.GiveUp, Poll(default, At(19.9)));

        _route.OnMessageWaits(At(20));

        Assert.Equal(RouteWork.None, Poll(default, At(20)));
    }

    [Fact]
    public void A_failed_TLS_handshake_pauses_the_second_path()
    {
        _route.OnTlsFailed(At(1));
        Assert.Equal(RouteWork.None, _route.Poll(At(10.9)));
        Assert.Equal(RouteWork.TrySecondPath, _route.Poll(At(11)));
    }

    /// <summary>
    /// Random inputs. The owner must never be called in an endless loop, and a peer that answers always gets a connection.
    /// </summary>
    [Fact]
    public void Each_peer_that_answers_is_connected_in_the_end()
    {
        var random = new Random(35);
        for (var life = 0; life < 5_000; life++)
        {
            var route = new PeerRoute(_timeouts, At(0)) { AllowsUdp = random.Next(8) > 0, Facts = _facts };
            double now = 0;
            for (var i = 0; i < 30; i++)
            {
                now += random.NextDouble() * random.Next(1, 8);
                Do(route, random, At(now));
                if (route.NextTimeout is { } due && due.Value > At(now).Value)
                {
                    route.Poll(due);
                    Assert.True(
                        route.NextTimeout is not { } next || next.Value > due.Value,
                        $"life {life}: {route.State} is polled without end");
                    now = Math.Max(now, (double)due.Value / MonotonicNanos.PerSecond);
                }
            }
            route.OnPeerDialed(At(now));
            route.OnTransportAnswered(At(now));
            route.Observe(responds: true, At(now));
            Assert.True(route.IsConnected, $"life {life}: {route.State}");
        }
    }

    private static void Do(PeerRoute route, Random random, MonotonicNanos now)
    {
        switch (random.Next(8))
        {
            case 0:
                route.OnRefused(now);
                break;
            case 1:
                route.OnSecondPathFound(now);
                break;
            case 2:
                route.OnSecondPathMissing();
                break;
            case 3:
                route.OnPeerDialed(now);
                break;
            case 4:
                route.OnTransportMissing(now);
                break;
            case 5:
                route.Observe(random.Next(2) == 0, now);
                break;
            default:
                route.Fire((RouteInput)random.Next(Enum.GetValues<RouteInput>().Length), now);
                break;
        }
    }

    private static MonotonicNanos At(double seconds) => new((long)Math.Round(seconds * MonotonicNanos.PerSecond));

    private static long Seconds(int seconds) => seconds * MonotonicNanos.PerSecond;

    private RouteWork Poll(RouteFacts facts, MonotonicNanos now)
    {
        _route.Facts = facts;
        return _route.Poll(now);
    }

    private void UseSecondPath()
    {
        _route.Poll(At(1));
        Assert.Equal(SecondPathUse.Now, _route.OnSecondPathFound(At(1.1)));
        _route.Observe(responds: true, At(1.2));
        Assert.Equal(RouteState.SecondPath, _route.State);
    }
}
