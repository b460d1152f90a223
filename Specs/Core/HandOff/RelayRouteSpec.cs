using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.HandOff;

public sealed class RelayRouteSpec : IRelayOutput<string, string>
{
    private readonly RelayRoute<string, string> _route;
    private readonly List<string> _done = [];
    private readonly Dictionary<string, long> _questions = [];

    public RelayRouteSpec() => _route = new(this);

    [Fact]
    public void Messages_wait_until_the_earlier_ones_have_arrived()
    {
        _route.Add("new", isEarlier: false);
        _route.Add("buffered", isEarlier: true);
        _route.Start(["owner"], fallback: null, default);

        Answer("all", by: "b");
        Assert.Empty(_done);
        Answer("owner", by: "owner");

        Assert.Equal(["buffered to b", "new to b"], _done);
    }

    [Fact]
    public void The_next_target_gets_messages_only_behind_a_fence_through_the_previous_one()
    {
        Open();
        _route.OnTimer(default);
        var early = _questions["b"];
        _route.Add("first", isEarlier: false);
        Answer("b", by: "c");
        _route.Add("second", isEarlier: false);

        _route.OnAnswer(early, "c", canRelay: true, default);
        Assert.Equal(["first to b"], _done);
        Answer("b", by: "c");

        Assert.Equal(["first to b", "second to c"], _done);
    }

    [Fact]
    public void A_silent_target_is_reported_and_replaced()
    {
        Open();
        _route.Add("first", isEarlier: false);

        _route.OnTimer(new(5 * MonotonicNanos.PerSecond));
        _route.Add("second", isEarlier: false);
        Answer("all", by: "c");

        Assert.Equal(["first to b", "b is unconfirmed", "second to c"], _done);
    }

    [Fact]
    public void Messages_are_dropped_at_the_limit_and_at_the_end()
    {
        for (var i = 0; i <= HandOffLimits.Held; i++)
            _route.Add($"{i}", isEarlier: false);
        Assert.Equal([$"{HandOffLimits.Held} is dropped"], _done);

        _route.Finish(default);

        Assert.Equal(HandOffLimits.Held + 1, _done.Count);
    }

    int IRelayOutput<string, string>.Search(long number)
    {
        _questions["all"] = number;
        return 2;
    }

    void IRelayOutput<string, string>.Fence(string actor, long number) => _questions[actor] = number;

    void IRelayOutput<string, string>.Send(string target, string message) => _done.Add($"{message} to {target}");

    void IRelayOutput<string, string>.Drop(string message, bool isFull) => _done.Add($"{message} is dropped");

    void IRelayOutput<string, string>.OnUnconfirmed(string target) => _done.Add($"{target} is unconfirmed");

    private void Open()
    {
        _route.Start([], fallback: null, default);
        Answer("all", by: "b");
    }

    private void Answer(string asked, string by) => _route.OnAnswer(_questions[asked], by, canRelay: true, default);
}
