using System.Runtime.ExceptionServices;
using ActorUdp.Streams;

namespace ActorUdp.Specs.Transport.Streams;

/// <summary>Files that another program has open. Only Windows minds that, so <c>./actorudp platforms</c> runs this.</summary>
public sealed class OpenFileSpec : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_file_gets_its_name_when_a_virus_scanner_has_closed_it()
    {
        File.WriteAllText(_folder["part"], "content");

        using (new Scanner(_folder["part"]))
            Assert.True(FileRename.TryRename(_folder["part"], _folder["name"]));

        Assert.Equal(["name"], _folder.Names);
    }

    [Fact]
    public void A_file_is_replaced_when_its_reader_has_closed_it()
    {
        File.WriteAllText(_folder["part"], "new");
        File.WriteAllText(_folder["name"], "old");

        using (new Scanner(_folder["name"]))
            FileRename.Replace(_folder["part"], _folder["name"]);

        Assert.Equal("new", File.ReadAllText(_folder["name"]));
    }

    [Fact]
    public void A_name_that_exists_is_kept_while_a_virus_scanner_reads_its_file()
    {
        File.WriteAllText(_folder["part"], "new");
        File.WriteAllText(_folder["name"], "old");

        using (new Scanner(_folder["name"]))
            Assert.False(FileRename.TryRename(_folder["part"], _folder["name"]));

        Assert.Equal("old", File.ReadAllText(_folder["name"]));
    }

    [Fact]
    public async Task A_file_that_has_a_writer_can_be_sent_until_it_grows()
    {
        using var writer = File.OpenHandle(_folder["log"], FileMode.CreateNew, FileAccess.Write, FileShare.Read);
        RandomAccess.Write(writer, "first"u8, 0);

        await using var content = new FileContent(_folder["log"]);

        Assert.Equal(5, await content.ReadAsync(new byte[10], default));
        Assert.Null(content.FindChange());
        RandomAccess.Write(writer, "second"u8, 5);
        Assert.NotNull(content.FindChange());
    }

    [Fact]
    public async Task A_file_that_is_being_sent_can_be_written_and_renamed()
    {
        await File.WriteAllTextAsync(_folder["log"], "first");
        await using var content = new FileContent(_folder["log"]);

        await File.AppendAllTextAsync(_folder["log"], "second");
        File.Move(_folder["log"], _folder["log.1"]);

        Assert.NotNull(content.FindChange());
    }

    /// <summary>Keeps a file open until that has caused an exception on the thread that has created this object.</summary>
    private sealed class Scanner : IDisposable
    {
        private readonly Thread _thread = Thread.CurrentThread;
        private readonly FileStream _file;

        public Scanner(string path)
        {
            _file = File.OpenRead(path);
            AppDomain.CurrentDomain.FirstChanceException += OnThrown;
        }

        public void Dispose()
        {
            AppDomain.CurrentDomain.FirstChanceException -= OnThrown;
            _file.Dispose();
        }

        private void OnThrown(object? sender, FirstChanceExceptionEventArgs thrown)
        {
            if (Thread.CurrentThread == _thread)
                _file.Dispose();
        }
    }
}
