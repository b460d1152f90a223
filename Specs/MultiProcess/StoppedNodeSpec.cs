using System.Diagnostics;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>
/// A node is stopped by SIGSTOP while it sends or receives, and continues later, like a suspended virtual machine. Within
/// give-up-timeout, nothing is lost. Later, all lost messages are reported. Each case is a class, so that they run in parallel.
/// </summary>
public abstract class StoppedNodeSpec(bool isUnix) : IAsyncLifetime
{
    private protected const int BeforeStop = 10_000;
    private protected const int AfterStop = 5_000;

    /// <summary>Shortens the spec, but is long enough for a busy machine.</summary>
    private protected const string QuickToGiveUp = "unreachable-timeout = 4 s, give-up-timeout = 8 s";

    /// <summary>Between the give-up-timeout of the reference configuration and the short one.</summary>
    private protected static readonly TimeSpan TenSeconds = TimeSpan.FromSeconds(10);

    private protected Scene Scene { get; } = new() { IsUnix = isUnix };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Scene.DisposeAsync().AsTask();

    /// <summary>The duration of the fault.</summary>
    private protected static async Task Stop(ControlledNode node, TimeSpan time, Func<Task>? meanwhile = null)
    {
        var stopped = Stopwatch.GetTimestamp();
        node.Pause();
        if (meanwhile is not null)
            await meanwhile();
        var left = time - Stopwatch.GetElapsedTime(stopped);
        if (left > TimeSpan.Zero)
            await Task.Delay(left);
        node.Resume();
    }

    /// <summary>Ends the messages, and checks that all arrived once and in order, and that none was reported.</summary>
    private protected static async Task AssertAllDelivered(
        ControlledNode sender, ControlledNode.Sending sending, ControlledNode receiver)
    {
        var accepted = await sending.Stop();
        await sender.Flush();
        var tallies = receiver.Ledger;
        tallies.Of(1).AssertIs(1, accepted);
        Assert.Equal((1, 0, 0L), (tallies.All.Count, tallies.Damaged, sender.Undelivered()));
        Assert.Equal(accepted, (await sender.Report()).Peers("acknowledged"));
    }
}

public abstract class StoppedReceiverSpec(bool isUnix) : StoppedNodeSpec(isUnix)
{
    [UnixFact]
    [Trait("Runs", "Audit")]
    public async Task A_receiver_that_is_stopped_for_ten_seconds_loses_and_doubles_nothing()
    {
        var sender = await Scene.Start(1);
        var receiver = await Scene.Start(2);
        var sending = sender.Send([receiver.Address]);
        await receiver.Received(BeforeStop);

        await Stop(receiver, TenSeconds, async () =>
            Assert.Equal("Silent", (await sender.Event("PeerUnreachable")).Text("reason")));
        await sender.Event("PeerReachable");
        await receiver.Received(receiver.Ledger.Of(1).Distinct + AfterStop);

        await AssertAllDelivered(sender, sending, receiver);
        Assert.Empty(sender.Events("PeerRestarted"));
    }
}

public abstract class StoppedSenderSpec(bool isUnix) : StoppedNodeSpec(isUnix)
{
    [UnixFact]
    [Trait("Runs", "Audit")]
    public async Task A_sender_that_is_stopped_for_ten_seconds_loses_and_doubles_nothing()
    {
        var sender = await Scene.Start(1);
        var receiver = await Scene.Start(2);
        var sending = sender.Send([receiver.Address]);
        await receiver.Received(BeforeStop);

        await Stop(sender, TenSeconds);
        await receiver.Received(receiver.Ledger.Of(1).Distinct + AfterStop);

        await AssertAllDelivered(sender, sending, receiver);
    }
}

public abstract class LongStoppedReceiverSpec(bool isUnix) : StoppedNodeSpec(isUnix)
{
    [UnixFact]
    [Trait("Runs", "Audit")]
    public async Task What_is_given_up_while_a_receiver_is_stopped_is_counted_and_new_messages_flow_after()
    {
        var sender = await Scene.Start(1, QuickToGiveUp);
        var receiver = await Scene.Start(2);
        var sending = sender.Send([receiver.Address]);
        await receiver.Received(BeforeStop);

        await Stop(receiver, TimeSpan.Zero, () => sender.Event("MessagesUndelivered"));
        var mark = sender.Mark;
        await sender.Event("PeerReachable", mark);
        await receiver.Received(receiver.Ledger.Of(1).Distinct + AfterStop);
        var accepted = await sending.Stop();
        await sender.Flush();

        // When the process continues, it still delivers the messages in its socket, although the sender has given them up. They
        // can arrive among those of the new connection, so the order only holds within each connection.
        var given = Assert.Single(sender.Events("MessagesUndelivered"));
        Assert.Equal("GaveUp", given.Text("reason"));
        var tallies = receiver.Ledger;
        var got = tallies.Of(1);
        var report = await sender.Report();
        Assert.Equal((accepted, 0), (got.Highest, got.Duplicated));
        Assert.Equal(accepted, report.Peers("acknowledged") + given.Number("count"));
        Assert.InRange(accepted - got.Distinct, 0, given.Number("count"));
        Assert.Equal((1, 0), (tallies.All.Count, tallies.Damaged));
    }
}

public abstract class LongStoppedSenderSpec(bool isUnix) : StoppedNodeSpec(isUnix)
{
    [UnixFact]
    [Trait("Runs", "Audit")]
    [Trait("Runs", "Audit")]
    public async Task A_sender_does_not_take_the_time_that_it_was_stopped_for_a_silence_of_its_peer()
    {
        var sender = await Scene.Start(1, QuickToGiveUp);
        var receiver = await Scene.Start(2);
        var sending = sender.Send([receiver.Address]);
        await receiver.Received(BeforeStop);

        await Stop(sender, TenSeconds);
        await receiver.Received(receiver.Ledger.Of(1).Distinct + AfterStop);

        await AssertAllDelivered(sender, sending, receiver);
    }
}

public sealed class UdpStoppedReceiverSpec() : StoppedReceiverSpec(isUnix: false);

public sealed class UnixStoppedReceiverSpec() : StoppedReceiverSpec(isUnix: true);

public sealed class UdpStoppedSenderSpec() : StoppedSenderSpec(isUnix: false);

public sealed class UnixStoppedSenderSpec() : StoppedSenderSpec(isUnix: true);

public sealed class UdpLongStoppedReceiverSpec() : LongStoppedReceiverSpec(isUnix: false);

public sealed class UnixLongStoppedReceiverSpec() : LongStoppedReceiverSpec(isUnix: true);

public sealed class UdpLongStoppedSenderSpec() : LongStoppedSenderSpec(isUnix: false);

public sealed class UnixLongStoppedSenderSpec() : LongStoppedSenderSpec(isUnix: true);
