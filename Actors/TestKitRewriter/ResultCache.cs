using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace ActorUdp.TestKit.Rewriter;

/// <summary>
/// Keeps rewritten assemblies, because each build copies the originals to the output again. An entry is a folder with an assembly
/// and its symbols. It is empty if the assembly needs no change. Thread-safe.
/// </summary>
/// <param name="folder">Where the entries are.</param>
/// <param name="tools">The files on which all results depend.</param>
internal sealed class ResultCache(string folder, string[] tools)
{
    private readonly byte[] _version = [.. tools.SelectMany(HashOf)];
    private readonly ConcurrentBag<string> _used = [];

    /// <summary>Replaces an assembly and its symbols.</summary>
    /// <param name="path">The assembly.</param>
    /// <param name="rewrite">Writes the new assembly to a path, if it needs a change.</param>
    public void Replace(string path, Action<string> rewrite)
    {
        var entry = Path.Combine(folder, KeyOf(path));
        _used.Add(entry);
        if (!Directory.Exists(entry))
        {
            // A build that is interrupted must not leave half an entry.
            var draft = Directory.CreateDirectory($"{entry}.new").FullName;
            rewrite(Path.Combine(draft, Path.GetFileName(path)));
            Directory.Move(draft, entry);
        }
        foreach (var result in Directory.GetFiles(entry))
        {
            // The file in the output may be a link to the package cache, so it is replaced, not overwritten.
            var target = Path.Combine(Path.GetDirectoryName(path)!, Path.GetFileName(result));
            File.Copy(result, $"{target}.new", overwrite: true);
            File.Move($"{target}.new", target, overwrite: true);
        }
    }

    public void RemoveUnused()
    {
        foreach (var entry in Directory.GetDirectories(folder).Except(_used))
            Directory.Delete(entry, recursive: true);
    }

    private static byte[] HashOf(string path)
    {
        if (!File.Exists(path))
            return [];
        using var file = File.OpenRead(path);
        return SHA256.HashData(file);
    }

    private string KeyOf(string path)
    {
        var symbols = Path.ChangeExtension(path, "pdb");
        byte[] inputs = [.. _version, .. System.Text.Encoding.UTF8.GetBytes(path), .. HashOf(path), .. HashOf(symbols)];
        return Convert.ToHexStringLower(SHA256.HashData(inputs), 0, 10);
    }
}
