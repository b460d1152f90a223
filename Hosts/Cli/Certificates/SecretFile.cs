using ActorUdp.Streams;

namespace ActorUdp.Cli.Certificates;

/// <summary>
/// Writes small files that other processes may read at the same time. They read either the old or the new content.
/// </summary>
internal static class SecretFile
{
    /// <summary>Replaces a file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="text">Its content.</param>
    /// <param name="isSecret">Whether only the owner may read it. On Windows, the permissions of the folder apply.</param>
    public static void Write(string path, string text, bool isSecret = false)
    {
        var temporary = path + ".tmp";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (isSecret && !OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

        // A killed process may have left this file.
        File.Delete(temporary);
        using (var writer = new StreamWriter(temporary, options))
        {
            writer.Write(text);
            writer.Flush();
            ((FileStream)writer.BaseStream).Flush(flushToDisk: true);
        }
        FileRename.Replace(temporary, path);
    }
}
