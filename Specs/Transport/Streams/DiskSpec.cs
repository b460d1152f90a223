using System.IO.Pipes;
using ActorUdp.Streams;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Specs.Transport.Streams;

/// <summary>What a store learns from the system about its disk.</summary>
public sealed class DiskSpec : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [UnixFact]
    public void A_flush_that_the_system_refuses_is_an_error()
    {
        using var closed = new SafeFileHandle(int.MaxValue, ownsHandle: false);

        Assert.Throws<IOException>(() => DiskSync.Flush(closed));
        Assert.Throws<IOException>(() => DiskSync.FlushFolder(_folder["missing"]));
    }

    [UnixFact]
    public void A_file_system_that_cant_flush_folders_is_no_error() =>
        Assert.Null(Record.Exception(() => DiskSync.FlushFolder(OperatingSystem.IsLinux() ? "/proc" : "/dev")));

    [UnixFact]
    public void A_file_system_that_cant_flush_files_confirms_nothing()
    {
        using var pipe = new AnonymousPipeServerStream();
        using var unflushable = new SafeFileHandle(pipe.SafePipeHandle.DangerousGetHandle(), ownsHandle: false);

        var thrown = Assert.Throws<IOException>(() => DiskSync.Flush(unflushable));

        Assert.Contains("can't flush files", thrown.Message, StringComparison.Ordinal);
    }

    // Only Windows needs write access for a flush.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_stored_file_is_confirmed_again_if_it_is_read_only_or_being_read(bool isReadOnly)
    {
        var offer = new StreamOffer(Guid.NewGuid(), PeerAddress.Parse("127.0.0.1:1"), "name", 3, default);
        await File.WriteAllBytesAsync(_folder["name"], new byte[3]);
        var file = new FileInfo(_folder["name"]) { IsReadOnly = isReadOnly };
        try
        {
            await using var reader = isReadOnly ? null : file.OpenRead();
            await using var target = await new StreamFolder(_folder.Path).OpenAsync(offer, default);
            await using var stored = target.OpenStored();
            await target.CompleteAsync(default, default);

            Assert.Equal(3, stored?.Length);
        }
        finally
        {
            file.IsReadOnly = false;
        }
    }

    [Fact]
    public async Task Content_whose_flush_has_failed_is_neither_flushed_again_nor_continued()
    {
        var offer = new StreamOffer(Guid.NewGuid(), PeerAddress.Parse("127.0.0.1:1"), "name", 3, default);
        var flushes = 0;
        var store = new StreamFolder(_folder.Path) { Flush = handle => _ = ++flushes == 1 ? throw new IOException() : handle };
        await using (var target = await store.OpenAsync(offer, default))
        {
            await target.WriteAsync(new byte[3], default);
            await Assert.ThrowsAsync<IOException>(() => target.CompleteAsync(default, default).AsTask());
            await Assert.ThrowsAnyAsync<Exception>(() => target.CompleteAsync(default, default).AsTask());
        }

        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory]
    [InlineData("8:1", "8:1", 15, 15)]
    [InlineData("8:1", "8:2", 0, 0)]
    [InlineData("8:1", null, 15, -45)]
    [InlineData(null, null, 15, -45)]
    public void Only_transfers_to_the_same_disk_make_a_part_give_way(
        string? first, string? second, long missing, long surelyMissing)
    {
        var (one, other) = (_folder["first"], _folder["second"]);
        var room = new DiskRoom(_ => new(Size: 100, Free: 70), folder => folder == one ? first : second);
        string[] parts = [Path.Combine(one, "part"), Path.Combine(other, "part")];
        Array.ForEach(parts, part => room.TryTake(part));
        room.TryPromise(parts[0], 60);

        var answer = room.TryPromise(parts[1], 25);

        Assert.Equal((missing, surelyMissing), (answer.Missing, answer.SurelyMissing));
    }

    [Fact]
    public void A_write_to_another_disk_during_the_measurement_causes_no_refusal()
    {
        string[] parts = [_folder["first/part"], _folder["second/part"]];
        var write = () => { };
        var room = new DiskRoom(Measure, identify: folder => folder);
        Array.ForEach(parts, part => room.TryTake(part));
        room.TryPromise(parts[0], 60);
        write = () => room.OnStored(parts[0], 60);

        var answer = room.TryPromise(parts[1], 25);

        Assert.True(answer is { MayFitLater: true, SurelyMissing: <= 0 }, $"{answer}");

        DiskSpace? Measure(string folder)
        {
            write();
            return new(Size: 100, Free: 70);
        }
    }

    [Theory]
    [InlineData("/database", "8:1")]
    [InlineData("/data", "0:31")]
    [InlineData("/data/my files/inbox", "8:3")]
    public void A_folder_belongs_to_the_last_and_innermost_mount(string folder, string device)
    {
        string[] mounts =
        [
            "20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw",
            "21 20 8:2 / /data rw - xfs /dev/sda2 rw",
            "22 21 0:31 / /data rw - tmpfs none rw",
            @"23 22 8:3 / /data/my\040files rw - xfs /dev/sda3 rw",
        ];

        Assert.Equal(device, Mount.Find(folder, mounts)?.Device);
    }
}
