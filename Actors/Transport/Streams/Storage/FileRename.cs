using System.Diagnostics;
using System.Runtime.InteropServices;

namespace ActorUdp.Streams;

/// <summary>Renames files. On Windows, it waits while another program has one open, as a virus scanner does.</summary>
internal static partial class FileRename
{
    // EEXIST, on all Unix systems.
    private const int Exists = 17;

    // The HRESULT for ERROR_SHARING_VIOLATION.
    private const int SharingViolation = unchecked((int)0x80070020);

    // Windows doesn't tell when the other program closes the file.
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(10);

    /// <summary>Renames a file, and replaces one that has the new name.</summary>
    public static void Replace(string path, string newPath) => Move(path, newPath, overwrite: true);

    /// <summary>
    /// Renames a file unless the new name exists. Of several threads or processes that choose the same name at the same time,
    /// only one succeeds. <see cref="File.Move(string, string, bool)"/> guarantees this only on Windows: elsewhere, it looks for
    /// the new name before it renames.
    /// </summary>
    /// <returns>False if the new name exists.</returns>
    /// <exception cref="IOException">The file can't be renamed for another reason.</exception>
    public static bool TryRename(string path, string newPath)
    {
        if (OperatingSystem.IsWindows())
        {
            try
            {
                Move(path, newPath, overwrite: false);
                return true;
            }
            catch (IOException) when (Path.Exists(newPath))
            {
                return false;
            }
        }
        if (link(path, newPath) == 0)
        {
            TryDelete(path);
            return true;
        }

        // Some file systems have no hard links, for example FAT.
        return Marshal.GetLastPInvokeError() != Exists && TryRenameWithoutLink(path, newPath);
    }

    /// <summary>As <see cref="TryRename"/>, but the new name first belongs to an empty file for a moment.</summary>
    internal static bool TryRenameWithoutLink(string path, string newPath)
    {
        try
        {
            File.OpenHandle(newPath, FileMode.CreateNew, FileAccess.Write).Dispose();
        }
        catch (IOException) when (Path.Exists(newPath))
        {
            return false;
        }
        try
        {
            Replace(path, newPath);
            return true;
        }
        catch
        {
            File.Delete(newPath);
            throw;
        }
    }

    private static void Move(string path, string newPath, bool overwrite)
    {
        var start = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                File.Move(path, newPath, overwrite);
                return;
            }
            catch (Exception e) when (MayBeOpen(e) && Stopwatch.GetElapsedTime(start) < _timeLimit)
            {
                Thread.Sleep(_pause);
            }
        }
    }

    // If the open file is the one to replace, Windows denies the access.
    private static bool MayBeOpen(Exception thrown) =>
        OperatingSystem.IsWindows() && thrown is UnauthorizedAccessException or IOException { HResult: SharingViolation };

    // The file has its new name, so the result is a success. The owner of the old one removes that, too.
    private static void TryDelete(string path)
    {
        try
        {
            File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int link(string path, string newPath);
}
