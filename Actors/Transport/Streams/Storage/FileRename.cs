using System.Runtime.InteropServices;

namespace ActorUdp.Streams;

/// <summary>Renames files without replacing others.</summary>
internal static partial class FileRename
{
    // EEXIST, on all Unix systems.
    private const int Exists = 17;

    /// <summary>
    /// Renames a file unless the new name exists. Of several threads or processes that choose the same name at the same time, only one succeeds.
    /// <see cref="File.Move(string, string, bool)"/> guarantees this only on Windows: elsewhere, it looks for the new name before it renames.
    /// </summary>
    /// <returns>False if the new name exists.</returns>
    /// <exception cref="IOException">The file can't be renamed for another reason.</exception>
    public static bool TryRename(string path, string newPath)
    {
        if (OperatingSystem.IsWindows())
        {
            try
            {
                File.Move(path, newPath, overwrite: false);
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
            File.Move(path, newPath, overwrite: true);
            return true;
        }
        catch
        {
            File.Delete(newPath);
            throw;
        }
    }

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
