using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>An endpoint actor fails repeatedly while messages are sent. All of them arrive once and in order.</summary>
public abstract class RestartedActorsSpec(bool isUnix) : IAsyncLifetime
{
    // Allows more restarts than the reference configuration, without a pause.
    private const string Settings = "restart { maximum = 1000, within = 1 m, minimum-backoff = 1 ms, maximum-backoff = 10 ms }";

    // Messages arrive between two failures.
    private const int Between = 200;

    private readonly Scene _scene = new() { IsUnix = isUnix };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _scene.DisposeAsync().AsTask();

    [Theory]
    [InlineData("sender-*", 100)]
    [InlineData("receiver-*", 100)]
    [InlineData("listener", 100)]
    public async Task Every_message_arrives_once_and_in_order(string actor, int restarts)
    {
        var sender = await _scene.Start(1, Settings);
        var receiver = await _scene.Start(2, Settings);
        var failing = actor.StartsWith("sender", StringComparison.Ordinal) ? sender : receiver;
        var restarted = actor == "listener" ? "ListenerRestarted" : "EndpointRestarted";
        var sending = sender.Send([receiver.Address], burst: 50, interval: TimeSpan.FromMilliseconds(5));

        for (int i = 0, mark = 0; i < restarts; i++)
        {
            await receiver.Received(receiver.Ledger.Of(1).Distinct + Between);
            failing.Crash(actor);
            var happened = await failing.Event(restarted, mark);
            mark = failing.MarkAfter(happened);
        }
        await receiver.Received(receiver.Ledger.Of(1).Distinct + Between);
        var accepted = await sending.Stop();
        await sender.Flush();

        var tallies = receiver.Ledger;
        tallies.Of(1).AssertIs(1, accepted);
        var report = await sender.Report();
        Assert.Equal((1, 0, (long)accepted), (tallies.All.Count, tallies.Damaged, report.Peers("acknowledged")));
        Assert.Equal(restarts, failing.Events(restarted).Count);
        Assert.Equal(0, sender.Undelivered());
        Assert.Empty(sender.Events("PeerRestarted"));
    }
}

public sealed class UdpRestartedActorsSpec() : RestartedActorsSpec(isUnix: false);

public sealed class UnixRestartedActorsSpec() : RestartedActorsSpec(isUnix: true);
