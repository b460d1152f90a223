using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Streams;

/// <summary>
/// Decides who may read received content. Accounts and groups differ between machines, so there are only two cases. Content is
/// public if everybody may read its source, and then gets the permissions of any new file. All other content is only for the
/// receiver's account.
/// </summary>
internal static class Readers
{
    private const UnixFileMode PrivateFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode PrivateFolder = PrivateFile | UnixFileMode.UserExecute;
    private const UnixFileMode PublicFile = UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode PublicFolder = PublicFile | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Whether everybody may read an open file. On Windows, that isn't known.</summary>
    public static bool IsPublic(SafeFileHandle file) =>
        !OperatingSystem.IsWindows() && File.GetUnixFileMode(file).HasFlag(PublicFile);

    /// <summary>The same for a file or a folder by its path.</summary>
    public static bool IsPublic(FileSystemInfo entry) =>
        !OperatingSystem.IsWindows() && entry.UnixFileMode.HasFlag(entry is DirectoryInfo ? PublicFolder : PublicFile);

    /// <summary>
    /// Opens a file for reading and writing. A new one has its permissions at once, because an open file stays readable.
    /// </summary>
    public static SafeFileHandle OpenFile(string path, FileMode mode, bool isPublic)
    {
        if (isPublic || mode == FileMode.Open)
            return File.OpenHandle(path, mode, FileAccess.ReadWrite, FileShare.None);
        if (OperatingSystem.IsWindows())
            return WindowsReaders.OpenFile(path, mode);

        // Only a stream takes permissions. It has no buffer, and leaves its handle open when it is collected.
        var options = new FileStreamOptions
        {
            Mode = mode,
            Access = FileAccess.ReadWrite,
            Share = FileShare.None,
            BufferSize = 0,
            UnixCreateMode = PrivateFile,
        };
        return new FileStream(path, options).SafeFileHandle;
    }

    /// <summary>Creates a folder and its missing parents.</summary>
    public static void CreateFolder(string path, bool isPublic)
    {
        if (isPublic)
        {
            Directory.CreateDirectory(path);
            return;
        }

        // .NET would only give the permissions to the last folder.
        if (Path.GetDirectoryName(path) is { } parent && !Directory.Exists(parent))
            CreateFolder(parent, isPublic);
        if (OperatingSystem.IsWindows())
            WindowsReaders.CreateFolder(path);
        else
            Directory.CreateDirectory(path, PrivateFolder);
    }

    /// <summary>Makes a file private, or a folder with all that it contains. Links and missing files are left alone.</summary>
    public static void MakePrivate(string path)
    {
        FileSystemInfo entry = Directory.Exists(path) ? new DirectoryInfo(path) : new FileInfo(path);
        if (!entry.Exists || entry.Attributes.HasFlag(FileAttributes.ReparsePoint))
            return;
        if (OperatingSystem.IsWindows())
            WindowsReaders.MakePrivate(entry);
        else if (!PrivateFolder.HasFlag(entry.UnixFileMode))
            entry.UnixFileMode &= PrivateFolder;
        if (entry is DirectoryInfo)
            Array.ForEach(Directory.GetFileSystemEntries(path), MakePrivate);
    }
}
