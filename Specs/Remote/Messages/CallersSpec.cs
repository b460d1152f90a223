using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote;

/// <summary>The answers to very frequent requests share a lane. All others are spread, so that a large one delays few.</summary>
public sealed class CallersSpec : IAsyncLifetime
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly RemoteNode _node = RemoteNode.Start("a");
    private MonotonicNanos _now = new(MonotonicNanos.PerSecond);

    private UdpRemoting Udp => UdpRemoting.Of(_node.System)!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public void Frequent_callers_have_names_of_their_own_and_share_lanes_in_turn()
    {
        var names = Names(new Callers(Udp), 200_000, microseconds: 5).Skip(128).ToArray();

        Assert.All(names, Shares);
        Assert.Equal(names.Length, names.Distinct().Count());
        var lanes = Array.ConvertAll(names, name => UdpActorRef.ChannelOf(Udp, $"/temp/{name}"));
        Assert.InRange(lanes.Zip(lanes.Skip(1)).Count(pair => pair.First != pair.Second), 1, 200_000 / 4_096);
        Assert.InRange(lanes.Distinct().Count(), 8, 16);
    }

    [Fact]
    public void Rare_callers_share_no_lane_also_soon_after_a_burst()
    {
        var callers = new Callers(Udp);
        Assert.All(Names(callers, 1_000, microseconds: 40), SharesNone);
        Shares(Names(callers, 1_000, microseconds: 5)[^1]);

        Assert.All(Names(callers, 100, microseconds: 2_000), SharesNone);
    }

    [Fact]
    public void After_a_large_message_no_lane_is_shared_for_ten_seconds()
    {
        var callers = new Callers(Udp);

        callers.OnLargeMessage(_now);

        Assert.All(Names(callers, 499_999, microseconds: 20), SharesNone);
        Shares(Names(callers, 1, microseconds: 20)[0]);
    }

    [Theory]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task Callers_that_share_a_lane_are_found_by_their_paths(Remoting other)
    {
        await using var b = RemoteNode.Start("b", other);
        var server = b.Probe("server");
        var target = _node.Provider.ResolveActorRef(server.Ref.Path.ToSerializationFormatWithAddress(b.Address));
        foreach (var name in Names(new Callers(Udp), 200, microseconds: 5).Skip(128))
        {
            var answer = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
            var caller = new FutureActorRef<string>(answer, _node.Provider.TempContainer.Path / name, _node.Provider);
            _node.Provider.RegisterTempActor(caller, caller.Path);
            target.Tell(name, caller);
            await server.ExpectMsgAsync(name, _timeout);
            var resolved = b.Provider.ResolveActorRef(server.LastSender.Path.ToSerializationFormat());

            resolved.Tell(name);

            Assert.Equal((server.LastSender as UdpActorRef)?.Channel, (resolved as UdpActorRef)?.Channel);
            Assert.Equal(name, await answer.Task.WaitAsync(_timeout));
        }
    }

    private static void Shares(string name) => Assert.NotEqual(name, Callers.LaneKeyOf(name).ToString());

    private static void SharesNone(string name) => Assert.Equal(name, Callers.LaneKeyOf(name).ToString());

    private string[] Names(Callers callers, int count, int microseconds) =>
        [.. Enumerable.Range(0, count).Select(_ => callers.NextName(_now = _now.Plus(microseconds * MonotonicNanos.PerMicrosecond)))];
}
