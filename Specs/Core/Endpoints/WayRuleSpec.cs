using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Endpoints;

public sealed class WayRuleSpec
{
    private const ulong Connected = 7, Other = 8;

    [Theory]

    // names a process, has a flow, is held, is connected to Akka
    [InlineData(true, false, false, false, "address")]
    [InlineData(true, true, false, false, "flow")]
    [InlineData(true, true, true, false, "address")]
    [InlineData(true, true, false, true, "flow")]
    [InlineData(false, false, false, false, "address")]
    [InlineData(false, true, false, false, "flow")]
    [InlineData(false, true, false, true, "address")]
    public void A_new_message_chooses_its_link(
        bool namesProcess, bool hasFlow, bool isDelayed, bool isConnectedToAkka, string link) =>
        Assert.Equal(link == "flow", WayRule.UsesFlow(namesProcess, hasFlow, isDelayed, isConnectedToAkka));

    [Theory]

    // the route; then the way for the address, for the connected process, and for another one
    [InlineData("Asked", "Outbox", "Outbox", "Outbox")]
    [InlineData("AskedOnSecondPath", "Outbox", "Outbox", "Outbox")]
    [InlineData("Settling", "Outbox", "Outbox", "Outbox")]
    [InlineData("Udp", "Connection", "Connection", "Outbox")]
    [InlineData("UdpSilent", "Connection", "Connection", "Outbox")]
    [InlineData("SecondPath", "Connection", "Connection", "Outbox")]
    [InlineData("SecondPathSilent", "Connection", "Connection", "Outbox")]
    [InlineData("AkkaRemote", "AkkaRemote", "Outbox", "Outbox")]
    public void A_new_message_follows_the_route(string route, string forAddress, string forConnected, string forOther)
    {
        var state = Enum.Parse<RouteState>(route);
        ulong?[] processes = [null, Connected, Other];

        Assert.Equal(
            [forAddress, forConnected, forOther], processes.Select(uid => $"{WayRule.OfNew(state, false, uid, Connected)}"));
        Assert.All(processes, uid => Assert.Equal(Way.Outbox, WayRule.OfNew(state, hasBacklog: true, uid, Connected)));
    }

    [Theory]
    [InlineData("", "Wait")]
    [InlineData("runs", "Wait")]
    [InlineData("overdue", "Wait")]
    [InlineData("overdue runs", "Flow")]
    [InlineData("flow", "Flow")]
    [InlineData("address flow overdue runs", "Address")]
    [InlineData("undecided flow overdue runs", "Wait")]
    [InlineData("other:Address overdue runs", "Address")]
    [InlineData("other:Flow", "Flow")]
    [InlineData("other:Nowhere", "Nowhere")]
    [InlineData("other:Nowhere flow", "Flow")]
    public void Waiting_messages_follow_their_process(string facts, string way)
    {
        var words = facts.Split(' ', ':');
        var process = new WaitingFacts
        {
            HasAddress = words.Contains("address"),
            FollowsUndecided = words.Contains("undecided"),
            HasFlow = words.Contains("flow"),
            BesideOther = words is ["other", var beside, ..] ? Enum.Parse<ProcessWay>(beside) : null,
            IsDialOverdue = words.Contains("overdue"),
            Runs = words.Contains("runs"),
        };

        Assert.Equal(way, $"{WayRule.OfWaiting(process)}");
    }
}
