using System.Text.Json.Nodes;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>
/// A receiver whose disk is full refuses a file with this reason, and deletes the incomplete file. Messages are still delivered.
/// </summary>
public abstract class FullDiskSpec(bool isUnix) : IAsyncLifetime
{
    private const long MiB = 1 << 20;
    private const long DiskSize = 96 * MiB;
    private const int Messages = 500;

    private readonly Scene _scene = new() { IsUnix = isUnix };
    private Tmpfs? _disk;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        // The nodes end first, because they use files on the disk.
        await _scene.EndNodes();
        _disk?.Dispose();
        await _scene.DisposeAsync();
    }

    [TmpfsFact]
    public async Task A_file_that_does_not_fit_is_refused_before_it_is_sent()
    {
        (var sender, var receiver, var disk) = await Start();

        var outcome = await sender.Stream(receiver.Address, _scene.ZeroFile("large", DiskSize + MiB));
        AssertRefused(outcome);
        Assert.Equal(0, (long)outcome["sentBytes"]!);

        Assert.Empty(disk.Names);
        await AssertThatOneFits(sender, receiver, disk);
    }

    [TmpfsFact]
    public async Task A_file_for_which_the_space_runs_out_midway_is_refused_and_leaves_nothing()
    {
        (var sender, var receiver, var disk) = await Start();
        using var watcher = new FileSystemWatcher(disk.Path);
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        watcher.Created += (_, _) => begun.TrySetResult();
        watcher.EnableRaisingEvents = true;
        var beside = sender.Send([receiver.Address], interval: TimeSpan.FromMilliseconds(1));

        // There is enough space at the start. Another file takes it while the sender is stopped.
        var streaming = sender.Stream(receiver.Address, _scene.ZeroFile("half", DiskSize - MiB));
        await begun.Task.WaitAsync(ControlledNode.TimeLimit);
        sender.Pause();
        disk.Fill("filler", leave: MiB);
        sender.Resume();

        // On a busy machine, the sender may be stopped for so long that the file is offered twice.
        AssertRefused(await streaming);
        Assert.Equal(["filler"], disk.Names);
        await receiver.Received(receiver.Ledger.Of(1).Distinct + Messages);
        var accepted = await beside.Stop();
        await sender.Flush();
        var tallies = receiver.Ledger;
        tallies.Of(1).AssertIs(1, accepted);
        Assert.Equal((0, 0L), (tallies.Damaged, sender.Undelivered()));

        File.Delete(disk.File("filler"));
        await AssertThatOneFits(sender, receiver, disk);
    }

    private static void AssertRefused(JsonObject outcome) =>
        Assert.Equal(("Refused", "DiskFull"), ((string?)outcome["status"], (string?)outcome["reason"]));

    private async Task AssertThatOneFits(ControlledNode sender, ControlledNode receiver, Tmpfs disk)
    {
        var outcome = await sender.Stream(receiver.Address, _scene.NoiseFile("small", 8 * MiB));
        Assert.Equal("Confirmed", (string?)outcome["status"]);
        Assert.Equal(["small"], disk.Names);
        Assert.Equal(8 * MiB, new FileInfo(disk.File("small")).Length);
    }

    private async Task<(ControlledNode Sender, ControlledNode Receiver, Tmpfs Disk)> Start()
    {
        _disk = new Tmpfs(_scene.File("disk"), DiskSize);

        // Slow enough to fill the disk meanwhile.
        var sender = await _scene.Start(1, "stream-rate-limit = 64 MiB");
        var receiver = await _scene.Start(_scene.Plan(2) with { Files = _disk.Path });
        return (sender, receiver, _disk);
    }
}

public sealed class UdpFullDiskSpec() : FullDiskSpec(isUnix: false);

public sealed class UnixFullDiskSpec() : FullDiskSpec(isUnix: true);
