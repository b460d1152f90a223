namespace ActorUdp.Harness;

/// <summary>A folder that is filled only once, also if several processes need it at the same time.</summary>
public static class BuiltFolder
{
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Fills the folder, unless that has been finished before. What an interrupted build has left is removed.</summary>
    /// <param name="folder">Its name must determine its content.</param>
    /// <param name="build">Fills the empty folder.</param>
    /// <param name="cancelled">Ends the wait for another process.</param>
    public static async Task EnsureAsync(string folder, Func<Task> build, CancellationToken cancelled = default)
    {
        var finished = Path.Combine(folder, "finished");
        if (File.Exists(finished))
            return;
        Directory.CreateDirectory(Path.GetDirectoryName(folder)!);
        using var owned = await LockAsync($"{folder}.lock", cancelled);
        if (File.Exists(finished))
            return;
        Clear(folder);
        await build();
        File.Create(finished).Dispose();
    }

    /// <summary>Creates a folder, or empties it.</summary>
    public static void Clear(string folder)
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(folder);
    }

    /// <summary>Copies all files of a folder into another one, which is emptied first.</summary>
    public static void Copy(string from, string to)
    {
        Clear(to);
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    private static async Task<FileStream> LockAsync(string file, CancellationToken cancelled)
    {
        while (true)
        {
            try
            {
                return new FileStream(file, FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
            }
            catch (IOException) when (File.Exists(file))
            {
                await Task.Delay(_pause, cancelled);
            }
        }
    }
}
