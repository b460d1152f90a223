using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>The clocks of a node jump while it sends. All messages arrive once, and the connection is kept.</summary>
public abstract class SteppedClockSpec(bool isUnix) : IAsyncLifetime
{
    private const int Step = 3_000;
    private const int Steps = 6;

    // Much longer than all timeouts of the reference configuration.
    private static readonly TimeSpan _jump = TimeSpan.FromHours(1);

    private readonly Scene _scene = new() { IsUnix = isUnix };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _scene.DisposeAsync().AsTask();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_monotonic_clock_that_jumps_ahead_loses_and_doubles_nothing(bool atSender)
    {
        var sender = await _scene.Start(1);
        var receiver = await _scene.Start(2);

        await StreamWhile(sender, receiver, _ =>
        {
            (atSender ? sender : receiver).Jump(_jump);
            return Task.CompletedTask;
        });
    }

    /// <summary>The connection of idle nodes is kept, too, even if the clock jumps while a heartbeat is being sent.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_monotonic_clock_that_jumps_ahead_leaves_an_idle_connection_alone(bool atSender)
    {
        var sender = await _scene.Start(1);
        var receiver = await _scene.Start(2);
        await sender.Send([receiver.Address], 1).End();
        await sender.Flush();

        (atSender ? sender : receiver).Jump(_jump);
        await sender.Send([receiver.Address], 1, series: 2).End();
        await sender.Flush();

        var tallies = receiver.Ledger;
        tallies.Of(1, series: 1).AssertIs(1, 1);
        tallies.Of(1, series: 2).AssertIs(1, 1);
        await receiver.Event("PeerAccepted");
        AssertNothingHappened(sender, receiver);
        Assert.Single(receiver.Events("PeerAccepted"));
    }

    /// <summary>Changes a clock several times while messages are sent, and checks that this has no effect.</summary>
    internal static async Task StreamWhile(ControlledNode sender, ControlledNode receiver, Func<int, Task> happen)
    {
        var sending = sender.Send([receiver.Address]);
        for (var step = 0; step < Steps; step++)
        {
            await receiver.Received(receiver.Ledger.Of(1).Distinct + Step);
            await happen(step);
        }
        await receiver.Received(receiver.Ledger.Of(1).Distinct + Step);
        var accepted = await sending.Stop();
        await sender.Flush();

        var tallies = receiver.Ledger;
        tallies.Of(1).AssertIs(1, accepted);
        var report = await sender.Report();
        Assert.Equal((1, 0, (long)accepted), (tallies.All.Count, tallies.Damaged, report.Peers("acknowledged")));
        AssertNothingHappened(sender, receiver);

        // About twelve messages fit into a datagram, so this limit is only exceeded if most datagrams are sent again.
        Assert.InRange(report.DatagramsSent, 1, accepted);
        Assert.InRange((await receiver.Report()).DatagramsSent, 1, accepted);
    }

    private static void AssertNothingHappened(params ControlledNode[] nodes)
    {
        // Peers may become unreachable, because a busy machine can delay them for long.
        foreach (var node in nodes)
        {
            foreach (var trouble in (string[])
            [
                "MessagesUndelivered", "PeerRestarted", "PeerClosed", "PeerLeft", "EndpointRestarted",
            ])
            {
                Assert.True(node.Events(trouble).Count == 0, string.Join('\n', node.Events(trouble).Select(e => e.Json)));
            }
        }
    }
}

public sealed class UdpSteppedClockSpec() : SteppedClockSpec(isUnix: false);

public sealed class UnixSteppedClockSpec() : SteppedClockSpec(isUnix: true);

/// <summary>The clock of the day is changed. Each of the two processes has a node for UDP and one for unix sockets.</summary>
public sealed class DaySteppedClockSpec
{
    [FaketimeFact]
    [Trait("Runs", "Audit")]
    public async Task A_clock_of_the_day_that_is_set_back_and_forth_by_hours_is_not_noticed()
    {
        await using var scene = new Scene();
        var clock = new FakeClock(scene.File("clock"));
        var senders = await Start(1);
        var receivers = await Start(2);

        foreach ((var sender, var receiver) in senders.Zip(receivers))
        {
            await SteppedClockSpec.StreamWhile(sender, receiver, async step =>
            {
                var hours = step % 2 == 0 ? 5 : -5;
                clock.Set(hours);
                Assert.Equal(hours, HoursAhead((await sender.Report()).Clock));
                Assert.Equal(hours, HoursAhead((await receiver.Report()).Clock));
            });
        }

        // If they were killed, the shared memory of libfaketime would remain.
        await senders[0].EndWithFakeClock();
        await receivers[0].EndWithFakeClock();

        Task<ControlledNode[]> Start(ushort origin) =>
            scene.Start(
                [scene.Plan(origin), scene.Plan(origin, listen: $"unix:{scene.File($"{origin}.sock")}")], clock.Environment);
    }

    private static double HoursAhead(DateTimeOffset clock) => Math.Round((clock - DateTimeOffset.UtcNow).TotalHours);
}
