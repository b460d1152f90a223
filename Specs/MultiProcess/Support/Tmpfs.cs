using ActorUdp.Harness;

namespace ActorUdp.Specs.MultiProcess.Support;

/// <summary>A small file system in memory. Disposing removes it.</summary>
internal sealed class Tmpfs : IDisposable
{
    private static readonly Lazy<string?> _unavailable = new(Try);

    /// <param name="path">The path, where an empty folder is created.</param>
    /// <param name="bytes">Its size.</param>
    public Tmpfs(string path, long bytes)
    {
        Path = Directory.CreateDirectory(path).FullName;
        new ToolCall("mount", "-t", "tmpfs", "-o", $"size={bytes}", "actorudp-spec", Path).Run();
    }

    /// <summary>The reason why this machine doesn't support it. Null: it does.</summary>
    public static string? Unavailable => _unavailable.Value;

    public string Path { get; }

    /// <summary>The free space in bytes.</summary>
    public long Available => new DriveInfo(Path).AvailableFreeSpace;

    public IEnumerable<string> Names => Directory.EnumerateFileSystemEntries(Path).Select(p => System.IO.Path.GetFileName(p)!);

    public string File(string name) => System.IO.Path.Combine(Path, name);

    /// <summary>Creates a file that leaves only this much free space.</summary>
    public void Fill(string name, long leave)
    {
        while (!TryAllocate(name, Available - leave))
        {
            // Another file has taken space since the call above.
        }
    }

    // A lazy unmount, because a killed process may still use it for a moment.
    public void Dispose() => new ToolCall("umount", "--lazy", Path).Run();

    private bool TryAllocate(string name, long bytes)
    {
        try
        {
            using var filler = new FileStream(File(name), new FileStreamOptions
            {
                Mode = FileMode.Create,
                Access = FileAccess.Write,
                PreallocationSize = Math.Max(0, bytes),
            });
            return true;
        }
        catch (IOException) when (Available < bytes)
        {
            return false;
        }
    }

    private static string? Try()
    {
        if (!OperatingSystem.IsLinux())
            return "mounting a small file system is written for Linux";
        using var folder = new TempFolder();
        try
        {
            using var tmpfs = new Tmpfs(folder["disk"], 1 << 20);
            return null;
        }
        catch (Exception e)
        {
            return $"a small file system cannot be mounted (root may): {e.Message.Trim()}";
        }
    }
}
