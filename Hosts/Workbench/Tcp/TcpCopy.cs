using System.Security.Cryptography;
using ActorUdp.Cli.Console;
using ActorUdp.Streams;

namespace ActorUdp.Workbench.Tcp;

/// <summary>
/// The baseline of streams and snapshots: copies files over one TCP connection. Both ends compute their SHA-256, and the receiver
/// flushes them to the disk before it confirms with this hash.
/// </summary>
internal static class TcpCopy
{
    private const int BlockLength = 256 * 1024;

    /// <summary>Sends files, and waits until they are stored.</summary>
    public static void Send(Stream connection, string[] paths)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var block = new byte[BlockLength];
        connection.Write(BitConverter.GetBytes(paths.Length));
        foreach (var path in paths)
        {
            using var file = new FileStream(
                path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0, FileOptions.SequentialScan);
            connection.Write(BitConverter.GetBytes(file.Length));
            Copy(file, connection, file.Length, block, hash);
        }
        if (!hash.GetHashAndReset().SequenceEqual(new BinaryReader(connection).ReadBytes(SHA256.HashSizeInBytes)))
            throw new CommandException("the TCP copy was not confirmed");
    }

    public static void Receive(Stream connection, string folder)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var block = new byte[BlockLength];
        var reader = new BinaryReader(connection);
        var count = reader.ReadInt32();

        // As for a snapshot, many files are flushed with one call.
        var flushesTogether = count > 1 && WholeDisk.TryFlush(folder);
        for (var i = 0; i < count; i++)
        {
            using var file = new FileStream(
                Path.Combine(folder, $"tcp-{i}"), FileMode.CreateNew, FileAccess.Write, FileShare.Delete, bufferSize: 0);
            Copy(connection, file, reader.ReadInt64(), block, hash);
            file.Flush(flushToDisk: !flushesTogether);
        }
        if (flushesTogether)
            WholeDisk.TryFlush(folder);
        connection.Write(hash.GetHashAndReset());
    }

    private static void Copy(Stream source, Stream target, long length, byte[] block, IncrementalHash hash)
    {
        while (length > 0)
        {
            var read = source.ReadAtLeast(block.AsSpan(0, (int)Math.Min(length, block.Length)), minimumBytes: 1);
            hash.AppendData(block, 0, read);
            target.Write(block, 0, read);
            length -= read;
        }
    }
}
