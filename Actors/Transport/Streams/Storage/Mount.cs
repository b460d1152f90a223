using System.Text.RegularExpressions;

namespace ActorUdp.Streams;

/// <summary>A file system on Linux, see proc_pid_mountinfo(5).</summary>
/// <param name="Device">Its number. All its mounts have the same one, also bind mounts and subvolumes.</param>
/// <param name="Type">Its kind, such as ext4.</param>
internal sealed partial record Mount(string Device, string Type)
{
    /// <summary>The file system of a folder; null if it isn't known.</summary>
    public static Mount? Of(string folder)
    {
        if (!OperatingSystem.IsLinux())
            return null;
        try
        {
            return Find(LinkedFile.RealPathOf(folder), File.ReadLines("/proc/self/mountinfo"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <param name="folder">A path without links.</param>
    /// <param name="lines">The mounts. A later one hides an earlier one at the same place.</param>
    internal static Mount? Find(string folder, IEnumerable<string> lines)
    {
        Mount? found = null;
        var longest = 0;
        foreach (var fields in lines.Select(line => line.Split(' ')))
        {
            var place = Unescape(fields[4]).TrimEnd('/') + '/';
            if (place.Length < longest || !$"{folder}/".StartsWith(place, StringComparison.Ordinal))
                continue;
            found = new(fields[2], fields[Array.IndexOf(fields, "-") + 1]);
            longest = place.Length;
        }
        return found;
    }

    private static string Unescape(string path) => Escape().Replace(path, code => $"{(char)Convert.ToInt32(code.Value[1..], 8)}");

    [GeneratedRegex(@"\\[0-7]{3}")]
    private static partial Regex Escape();
}
