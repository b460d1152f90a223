using ActorUdp.Remote;
using ActorUdp.Security;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Actor.Setup;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>Nodes with ActorUdp use the simulated TCP, too, and the name server.</summary>
public sealed class SecondPathSpec : IAsyncLifetime
{
    private const string Remote = "akka { actor.provider = remote, loggers = [] }\n";

    private readonly SimulatedNetwork _network = new(seed: (int)SpecSeed.Value, SimulatedTime.Virtual);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _network.DisposeAsync().AsTask();

    [Fact]
    public async Task Messages_use_TCP_while_UDP_is_blocked()
    {
        _network.BlockUdp("b");
        Start();

        await AskB();
        Assert.Equal(RemotePath.Tcp, PathToB());

        _network.BlockUdp("b", isBlocked: false);
        await _network.Until(() => PathToB() == RemotePath.Udp, TimeSpan.FromSeconds(10));
        Assert.Empty(_network.Warnings);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task A_request_takes_less_than_a_second_when_a_firewall_begins_to_drop_UDP(string blocked)
    {
        Start();
        await AskB();
        await _network.Advance(TimeSpan.FromMilliseconds(new Random(_network.Seed).Next(3_000)));
        _network.BlockUdp(blocked);
        var began = _network.Elapsed;

        await AskB();

        Assert.InRange((_network.Elapsed - began).TotalSeconds, 0, 1);
        Assert.Equal(RemotePath.Tcp, PathToB());
    }

    /// <summary>TCP may be the first to answer afterwards, but that doesn't show that UDP is blocked.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Messages_stay_on_UDP_whenever_a_pause_or_an_outage_ends(int draw)
    {
        var random = new Random(_network.Seed + draw);
        Start();
        await AskB();

        for (var round = 0; round < 40; round++)
        {
            var isPause = random.Next(2) == 0;
            var length = TimeSpan.FromMilliseconds(random.Next(300, 3_000));
            (isPause ? (Action<string>)_network.Pause : _network.Isolate)("b");
            var answer = await BeginToAskB();
            await _network.Advance(length);
            if (isPause)
                _network.Resume("b");
            _network.HealAll();

            await _network.Until(() => answer.IsCompleted, TimeSpan.FromSeconds(30));
            await _network.Advance(TimeSpan.FromSeconds(2));
            Assert.True(PathToB() == RemotePath.Udp, $"round {round}: {(isPause ? "pause" : "outage")} of {length}");
        }
    }

    /// <summary>If TLS ran on the thread pool, virtual time would go on without it.</summary>
    [Fact]
    public async Task With_TLS_each_request_over_TCP_takes_one_round_trip()
    {
        var secret = Secrets.Create();
        var setup = ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig(Remote + "actor-udp.path = tcp"),
            new TlsSetup(TlsOptions.FromSecret(() => secret)));
        _network.Everywhere().Delay(TimeSpan.FromMilliseconds(5));
        _network.CreateNode("a", setup);
        _network.CreateNode("b", setup);
        await AskB();
        await _network.Advance(TimeSpan.FromSeconds(1));

        for (var request = 0; request < 100; request++)
        {
            var answer = await BeginToAskB();
            await _network.Advance(TimeSpan.FromMilliseconds(11));
            Assert.True(answer.IsCompletedSuccessfully, $"request {request}");
        }
    }

    [Fact]
    public async Task A_node_without_ActorUdp_is_reached_through_Akkas_remoting()
    {
        _network.UseAkkaAlone("b");
        Start();

        await AskB();

        Assert.Equal(RemotePath.AkkaRemote, PathToB());
        Assert.False(_network["b"].System.HasExtension<UdpTransport>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_waits_once_for_a_slow_name_server(bool isAkkaAlone)
    {
        _network.UseAkkaAlone("a", isAkkaAlone);
        _network.UseAkkaAlone("b", isAkkaAlone);
        _network.NameServer.Delay = TimeSpan.FromSeconds(3);
        Start();

        await AskB();

        Assert.InRange(_network.Elapsed.TotalSeconds, 3, 4);
    }

    [Fact]
    public async Task A_request_waits_until_a_name_is_known()
    {
        _network.NameServer.Forget("b");
        Start();
        var answer = await BeginToAskB();
        await _network.Advance(TimeSpan.FromSeconds(2));
        Assert.False(answer.IsCompleted);

        _network.NameServer.Correct("b");

        await _network.Until(() => answer.IsCompletedSuccessfully, TimeSpan.FromSeconds(3));
    }

    private void Start()
    {
        _network.CreateNode("a", Remote);
        _network.CreateNode("b", Remote);
    }

    private RemotePath PathToB() => Assert.Single(RemotePeerStatus.Of(_network["a"].System)).Path;

    private async Task AskB()
    {
        var answer = await BeginToAskB();
        await _network.Until(() => answer.IsCompleted, TimeSpan.FromSeconds(30));
        await answer;
    }

    private async Task<Task> BeginToAskB()
    {
        Task answer = null!;
        await _network.AtOnce(
            () => answer = _network["a"].System.ActorSelection("akka.tcp://b@b:9000/user").ResolveOne(TimeSpan.FromSeconds(20)));
        return answer;
    }
}
