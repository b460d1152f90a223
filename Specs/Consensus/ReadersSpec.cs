using System.Runtime.Versioning;
using ActorUdp.Streams;

namespace ActorUdp.Specs.Consensus;

/// <summary>A received file is never more readable than its source, also while it arrives.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ReadersSpec : IDisposable
{
    private const UnixFileMode OfOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly Snapshot _snapshot = new(Shard: 1, From: 1, To: 2, Term: 1, Index: 1);

    private readonly List<ActorSystem> _systems = [];
    private readonly TempFolder _folder = new();
    private readonly Engine _sender;
    private readonly Engine _receiver;

    // What the engine has got.
    private Dictionary<string, UnixFileMode> _modes = [];

    public ReadersSpec()
    {
        _sender = Start("");
        _receiver = Start(_folder["snapshots"]);
        _receiver.Transport.Udp.ReceiveStreams(new StreamFolder(_folder["inbox"]));
        _sender.Transport.Replicas.Add(1, 2, _receiver.Address);
    }

    private UdpTransport Udp => _sender.Transport.Udp;

    /// <summary>What the umask leaves of a new file.</summary>
    private UnixFileMode Usual => File.GetUnixFileMode(_folder.NoiseFile("usual", 0));

    public void Dispose()
    {
        Task.WhenAll(_systems.Select(system => system.Terminate())).Wait();
        _folder.Dispose();
    }

    [UnixFact]
    public async Task A_file_is_only_readable_for_others_if_everybody_may_read_its_source()
    {
        // The receiver's group has other members than that of the source.
        foreach (var mode in (string[])["600", "400", "640", "604", "644", "777"])
        {
            var source = Source(mode, mode);
            File.CreateSymbolicLink(_folder[$"link {mode}"], source.FullName);
            await using var opened = source.OpenRead();

            await Udp.SendStreamAsync(_receiver.Address, $"file {mode}", source);
            await Udp.SendStreamAsync(_receiver.Address, $"link {mode}", new FileInfo(_folder[$"link {mode}"]));
            await Udp.SendStreamAsync(_receiver.Address, $"opened {mode}", opened);

            var expected = mode is "644" or "777" ? Usual : Usual & OfOwner;
            Assert.All((string[])["file", "link", "opened"], way => Assert.Equal(expected, ModeInInbox($"{way} {mode}")));
        }
    }

    [UnixFact]
    public async Task Content_without_a_mode_is_private_from_its_first_byte()
    {
        var rest = new TaskCompletionSource();
        var stream = Udp.SendStreamAsync(_receiver.Address, "blocks", Blocks(rest.Task));
        var snapshot = _sender.Transport.SendSnapshotAsync(_snapshot, Blocks(rest.Task));
        await Eventually.Holds(() => HasBytes("inbox") && HasBytes("snapshots"), () => "the transfers haven't begun");

        AssertPrivate(ModesBelow(_folder["inbox"]));
        AssertPrivate(ModesBelow(_folder["snapshots"]));
        rest.SetResult();

        Assert.Equal(StreamStatus.Stored, (await stream).Status);
        Assert.Equal(SnapshotStatus.Delivered, (await snapshot).Status);
        AssertPrivate(ModesBelow(_folder["inbox"]));
        AssertPrivate(_modes);
    }

    [UnixFact]
    public async Task The_sender_can_make_any_content_public()
    {
        await Udp.SendStreamAsync(_receiver.Address, "blocks", Blocks(Task.CompletedTask), new StreamOptions { IsPublic = true });

        Assert.Equal(Usual, ModeInInbox("blocks"));
    }

    [UnixFact]
    public async Task One_private_file_or_folder_makes_the_whole_snapshot_private()
    {
        var root = Source("db/a/b/state", "644").Directory!.Parent!.Parent!;
        Source("db/log", "644");
        root.CreateSubdirectory("c/empty");
        foreach (var folder in root.GetDirectories("*", SearchOption.AllDirectories).Append(root))
            folder.UnixFileMode = Mode("755");

        foreach (var path in (string[])["db", "db/a", "db/a/b/state", "db/log"])
        {
            var mode = File.GetUnixFileMode(_folder[path]);
            File.SetUnixFileMode(_folder[path], mode & OfOwner);
            await SendAsync();
            File.SetUnixFileMode(_folder[path], mode);
            AssertPrivate(_modes);
        }

        await SendAsync();
        Assert.Equal(Usual, _modes.Single(entry => Path.GetFileName(entry.Key) == "state").Value);

        async Task SendAsync()
        {
            var result = await _sender.Transport.SendSnapshotAsync(_snapshot, new DirectoryInfo(root.FullName));
            Assert.Equal(SnapshotStatus.Delivered, result.Status);
        }
    }

    [UnixFact]
    public async Task A_snapshot_of_files_follows_their_modes_and_links()
    {
        var open = Source("open", "644");
        var link = (FileInfo)File.CreateSymbolicLink(_folder["link"], Source("secret", "600").FullName);

        await _sender.Transport.SendSnapshotAsync(_snapshot, [open, link]);
        AssertPrivate(_modes);

        // Files with the same name keep their subfolders.
        FileInfo[] twins = [Source("a/state", "644"), Source("b/state", "644")];
        twins[1].Directory!.UnixFileMode = OfOwner;
        await _sender.Transport.SendSnapshotAsync(_snapshot, twins);
        AssertPrivate(_modes);

        await _sender.Transport.SendSnapshotAsync(_snapshot, [open]);
        Assert.Equal(Usual, _modes.Single(entry => Path.GetFileName(entry.Key) == "open").Value);
    }

    [UnixFact]
    public async Task A_readable_part_becomes_private_before_it_is_continued()
    {
        var metadata = SnapshotFormat.Write(_snapshot, [new SnapshotFile("first", 1), new SnapshotFile("second", 2)]);
        var offer = new StreamOffer(Guid.NewGuid(), _sender.Address, "film", Length: 3, metadata);
        var options = new ConsensusOptions { SnapshotFolder = _folder["parts"] };
        Source($"parts/.film.{offer.ContentId:N}.part", "644");
        Source($"parts/.1-2.{offer.ContentId:N}.part/first", "644");
        StreamStore[] stores =
            [new StreamFolder(_folder["parts"]), new SnapshotStore(options, _receiver, TimeProvider.System, Disk.OfProcess)];

        foreach (var store in stores)
        {
            await using var target = await store.OpenAsync(offer, default);
            await using var stored = target.OpenStored();
            Assert.Equal(1, stored?.Length);
        }

        AssertPrivate(ModesBelow(_folder["parts"]));
    }

    private static UnixFileMode Mode(string octal) => (UnixFileMode)Convert.ToInt32(octal, 8);

    private static Dictionary<string, UnixFileMode> ModesBelow(string folder) =>
        Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories).ToDictionary(path => path, File.GetUnixFileMode);

    private static void AssertPrivate(Dictionary<string, UnixFileMode> modes)
    {
        Assert.NotEmpty(modes);
        Assert.All(modes, entry => Assert.Equal(UnixFileMode.None, entry.Value & ~OfOwner));
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> Blocks(Task rest)
    {
        yield return new byte[1 << 20];
        await rest;
        yield return new byte[1];
    }

    private UnixFileMode ModeInInbox(string name) => File.GetUnixFileMode(Path.Combine(_folder["inbox"], name));

    private bool HasBytes(string folder) => Directory.Exists(_folder[folder])
        && new DirectoryInfo(_folder[folder]).GetFiles("*", SearchOption.AllDirectories).Any(file => file.Length > 0);

    private FileInfo Source(string path, string mode)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder[path])!);
        return new FileInfo(_folder.NoiseFile(path, 1)) { UnixFileMode = Mode(mode) };
    }

    private Engine Start(string folder)
    {
        var system = ActorSystem.Create("node", """
            akka { loglevel = WARNING, loggers = [], stdout-loglevel = OFF }
            actor-udp { hostname = "127.0.0.1", port = 0 }
            """);
        _systems.Add(system);
        return new Engine(system, new ConsensusOptions { SnapshotFolder = folder }, _ => _modes = ModesBelow(folder));
    }
}
