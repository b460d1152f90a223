using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>A node is killed while it sends or receives, and started again at the same port.</summary>
public abstract class KilledNodeSpec(bool isUnix) : IAsyncLifetime
{
    private const int BeforeKill = 20_000;
    private const int AfterRestart = 5_000;

    private readonly Scene _scene = new() { IsUnix = isUnix };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _scene.DisposeAsync().AsTask();

    [Fact]
    public async Task A_killed_receiver_gets_each_message_in_one_life_or_the_sender_is_told_the_count()
    {
        var sender = await _scene.Start(1);
        var first = await _scene.Start(_scene.Plan(2));
        var sending = sender.Send([first.Address]);
        await first.Received(BeforeKill);
        first.Kill();

        var second = await _scene.Restart(2, first);
        await sender.Event("PeerRestarted");
        await second.Received(AfterRestart);
        var accepted = await sending.Stop();
        await sender.Flush();

        // The first process received 1 to firstGot, and the second one newFirst to the last accepted message. Those between them
        // are lost. They are reported, and so are received messages whose acknowledgement is missing.
        var report = await sender.Report();
        var firstGot = first.Ledger.Of(1);
        var secondGot = second.Ledger.Of(1);
        var undelivered = sender.Undelivered("PeerRestarted");
        var acknowledgedByFirst = secondGot.Lowest - 1 - undelivered;
        firstGot.AssertIs(1, firstGot.Highest);
        secondGot.AssertIs(secondGot.Lowest, accepted);
        Assert.InRange(firstGot.Highest, Math.Max(BeforeKill, acknowledgedByFirst), secondGot.Lowest - 1);
        Assert.Equal(accepted, report.Peers("acknowledged") + undelivered);
        Assert.Equal((undelivered, undelivered), (sender.Undelivered(), report.Peers("undelivered")));
        Assert.Equal(acknowledgedByFirst + secondGot.Distinct, report.Peers("acknowledged"));
        Assert.Single(sender.Events("PeerRestarted"));
        Assert.Equal((0, 0), (first.Ledger.Damaged, second.Ledger.Damaged));
    }

    [Fact]
    public async Task What_a_killed_sender_sent_arrived_once_and_in_order_and_so_does_all_of_its_next_life()
    {
        var receiver = await _scene.Start(1);
        var first = await _scene.Start(2);
        first.Send([receiver.Address]);
        await receiver.Received(BeforeKill);
        first.Kill();
        var gotOfFirst = receiver.Ledger.Of(2).Distinct;

        var second = await _scene.Restart(2, first);
        Assert.Equal(AfterRestart, await second.Send([receiver.Address], AfterRestart, series: 2).End());
        await second.Flush();

        var tallies = receiver.Ledger;
        var ofFirst = tallies.Of(2);
        Assert.InRange(ofFirst.Distinct, gotOfFirst, int.MaxValue);
        ofFirst.AssertIs(1, ofFirst.Highest);
        tallies.Of(2, series: 2).AssertIs(1, AfterRestart);
        Assert.Equal(2, tallies.All.Count);
        Assert.Equal((0, 0L), (tallies.Damaged, second.Undelivered()));
    }
}

public sealed class UdpKilledNodeSpec() : KilledNodeSpec(isUnix: false);

public sealed class UnixKilledNodeSpec() : KilledNodeSpec(isUnix: true);
