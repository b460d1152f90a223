using System.Runtime.InteropServices;

namespace ActorUdp.Streams;

/// <summary>
/// Follows symbolic links as the system does. .NET joins their targets as text, which is wrong below a linked folder.
/// </summary>
internal static partial class LinkedFile
{
    /// <summary>
    /// The file that a path leads to. The <see cref="FileInfo"/> of a link would have the link's own length and time.
    /// </summary>
    /// <exception cref="IOException">A link leads nowhere, or in a circle.</exception>
    public static FileInfo At(string path)
    {
        // A file that can't be examined has all attributes.
        var file = new FileInfo(path);
        if (!file.Attributes.HasFlag(FileAttributes.ReparsePoint))
            return file;
        if (OperatingSystem.IsWindows())
            return file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? file;
        return new FileInfo(RealPathOf(path));
    }

    /// <summary>The same for a file or a folder on Unix, also if only one of its parents is a link.</summary>
    /// <inheritdoc cref="At" path="/exception"/>
    public static string RealPathOf(string path)
    {
        var resolved = realpath(path, 0);
        if (resolved == 0)
            throw new IOException($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");
        var target = Marshal.PtrToStringUTF8(resolved)!;
        free(resolved);
        return target;
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint realpath(string path, nint target);

    [LibraryImport("libc")]
    private static partial void free(nint memory);
}
