using ActorUdp.Specs.Applications.Support;
using Akka.Coordination;
using Akka.Hosting;

namespace ActorUdp.Specs.Applications;

/// <summary>A lease that needs a server uses the network's store.</summary>
public sealed class LeaseSpec : NetworkSpec
{
    private const string Settings = """
        lease {
          lease-class = "Akka.Coordination.Azure.AzureLease, Akka.Coordination.Azure"
          heartbeat-timeout = 30 s
          heartbeat-interval = 5 s
        }
        """;

    private readonly Lease _ofA;
    private readonly Lease _ofB;

    public LeaseSpec()
    {
        _ofA = LeaseOf("a");
        _ofB = LeaseOf("b");
    }

    [Fact]
    public async Task It_has_one_owner_until_that_releases_it()
    {
        Assert.True(await Until(_ofA.Acquire()));
        await Network.Advance(S(100));
        Assert.False(await Until(_ofB.Acquire()));
        Assert.False(await Until(_ofB.Release()));

        Assert.True(await Until(_ofA.Release()));
        Assert.True(await Until(_ofB.Acquire()));

        Assert.Equal((false, true, "b"), (_ofA.CheckLease(), _ofB.CheckLease(), Network.Leases.OwnerOf("job")));
    }

    [Theory]
    [InlineData("crash", 0)]
    [InlineData("pause", 1)]
    [InlineData("isolation", 1)]
    public async Task It_expires_and_an_owner_that_runs_is_told(string fault, int expectedLosses)
    {
        var losses = 0;
        await Until(_ofA.Acquire(_ => losses++));
        if (fault == "crash")
            await Network.Crash("a");
        else if (fault == "pause")
            Network.Pause("a");
        else
            Network.Isolate("a");

        await Network.Advance(S(29));
        Assert.False(await Until(_ofB.Acquire()));
        await Network.Advance(S(2));
        Assert.True(await Until(_ofB.Acquire()));
        Network.Resume("a");
        await Network.Advance(S(10));

        Assert.Equal(expectedLosses, losses);
    }

    [Fact]
    public async Task Calls_time_out_while_the_store_fails()
    {
        Network.Leases.IsAvailable = false;

        await Assert.ThrowsAsync<LeaseTimeoutException>(() => Until(_ofA.Acquire()));
    }

    private Lease LeaseOf(string node) =>
        LeaseProvider.Get(Start(node, akka => akka.AddHocon(Settings, HoconAddMode.Prepend)).System)
            .GetLease("job", "lease", node);
}
