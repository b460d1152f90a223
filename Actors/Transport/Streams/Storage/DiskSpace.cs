using System.Runtime.InteropServices;

namespace ActorUdp.Streams;

/// <summary>The size of a disk and its free space, in bytes.</summary>
internal readonly partial record struct DiskSpace(long Size, long Free)
{
    /// <summary>That of a folder's disk; null if it isn't known. May block.</summary>
    public static DiskSpace? Of(string folder)
    {
        // There, DriveInfo only takes a drive's letter, but a folder may lead to another disk.
        if (OperatingSystem.IsWindows())
        {
            return GetDiskFreeSpaceExW(Path.TrimEndingDirectorySeparator(folder) + '\\', out var free, out var size, out _)
                ? new(size, free)
                : null;
        }
        try
        {
            var drive = new DriveInfo(folder);
            return new DiskSpace(drive.TotalSize, drive.AvailableFreeSpace);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>
    /// What identifies a folder's disk; null if the system doesn't tell. An overlay has the space of another disk.
    /// </summary>
    public static string? DeviceOf(string folder) => Mount.Of(folder) is { Type: not "overlay" } mount ? mount.Device : null;

    [LibraryImport("kernel32", StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetDiskFreeSpaceExW(string folder, out long freeForCaller, out long size, out long free);
}
