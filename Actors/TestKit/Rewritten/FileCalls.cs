using System.Diagnostics.CodeAnalysis;
using System.Text;
using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>
/// A node reads or writes a whole file in its turn. On a real thread, the end of that would differ between two runs of a seed.
/// </summary>
[Replaces(typeof(File))]
internal static class FileCalls
{
    public static Task<string> ReadAllTextAsync(string path, CancellationToken token) => IsSimulated(token)
        ? AtOnce(() => File.ReadAllText(InFolder(path)))
        : File.ReadAllTextAsync(path, token);

    public static Task<string> ReadAllTextAsync(string path, Encoding encoding, CancellationToken token) => IsSimulated(token)
        ? AtOnce(() => File.ReadAllText(InFolder(path), encoding))
        : File.ReadAllTextAsync(path, encoding, token);

    public static Task<string[]> ReadAllLinesAsync(string path, CancellationToken token) => IsSimulated(token)
        ? AtOnce(() => File.ReadAllLines(InFolder(path)))
        : File.ReadAllLinesAsync(path, token);

    public static Task<string[]> ReadAllLinesAsync(string path, Encoding encoding, CancellationToken token) => IsSimulated(token)
        ? AtOnce(() => File.ReadAllLines(InFolder(path), encoding))
        : File.ReadAllLinesAsync(path, encoding, token);

    public static Task<byte[]> ReadAllBytesAsync(string path, CancellationToken token) => IsSimulated(token)
        ? AtOnce(() => File.ReadAllBytes(InFolder(path)))
        : File.ReadAllBytesAsync(path, token);

    public static Task WriteAllTextAsync(string path, string? text, CancellationToken token) => IsSimulated(token)
        ? AtOnce(() => File.WriteAllText(InFolder(path), text))
        : File.WriteAllTextAsync(path, text, token);

    public static Task WriteAllTextAsync(string path, string? text, Encoding encoding, CancellationToken token) =>
        IsSimulated(token)
            ? AtOnce(() => File.WriteAllText(InFolder(path), text, encoding))
            : File.WriteAllTextAsync(path, text, encoding, token);

    public static Task WriteAllBytesAsync(string path, byte[] bytes, CancellationToken token) => IsSimulated(token)
        ? AtOnce(() => File.WriteAllBytes(InFolder(path), bytes))
        : File.WriteAllBytesAsync(path, bytes, token);

    public static Task WriteAllLinesAsync(string path, IEnumerable<string> lines, CancellationToken token) => IsSimulated(token)
        ? AtOnce(() => File.WriteAllLines(InFolder(path), lines))
        : File.WriteAllLinesAsync(path, lines, token);

    public static Task AppendAllTextAsync(string path, string? text, CancellationToken token) => IsSimulated(token)
        ? AtOnce(() => File.AppendAllText(InFolder(path), text))
        : File.AppendAllTextAsync(path, text, token);

    public static Task AppendAllLinesAsync(string path, IEnumerable<string> lines, CancellationToken token) => IsSimulated(token)
        ? AtOnce(() => File.AppendAllLines(InFolder(path), lines))
        : File.AppendAllLinesAsync(path, lines, token);

    /// <summary>
    /// Makes a relative path one in the working directory of the calling program. Rewritten code calls it for each path.
    /// </summary>
    [return: NotNullIfNotNull(nameof(path))]
    internal static string? InFolder(string? path) =>
        !string.IsNullOrEmpty(path) && NodeProcess.Current?.Environment is { } program
            ? Path.Combine(program.Folder, path)
            : path;

    // With a cancelled token, .NET does nothing.
    private static bool IsSimulated(CancellationToken token) => NodeProcess.Current is not null && !token.IsCancellationRequested;

    private static Task<T> AtOnce<T>(Func<T> use)
    {
        try
        {
            return Task.FromResult(use());
        }
        catch (Exception e) when (e is not ArgumentException)
        {
            return Task.FromException<T>(e);
        }
    }

    private static Task<bool> AtOnce(Action use) => AtOnce(() =>
    {
        use();
        return true;
    });
}
