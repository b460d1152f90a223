using System.Security.Cryptography;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Tcp;

/// <summary>
/// The baseline of streams: copies a file over one TCP connection. Both ends compute its SHA-256, and the receiver flushes it to
/// the disk before it confirms with this hash.
/// </summary>
internal static class TcpCopy
{
    private const int BlockLength = 256 * 1024;

    /// <summary>Sends a file, and waits until it is stored.</summary>
    public static void Send(Stream connection, string path)
    {
        using var file = new FileStream(
            path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0, FileOptions.SequentialScan);
        connection.Write(BitConverter.GetBytes(file.Length));
        if (!Copy(file, connection, file.Length).SequenceEqual(new BinaryReader(connection).ReadBytes(SHA256.HashSizeInBytes)))
            throw new CommandException("the TCP copy was not confirmed");
    }

    public static void Receive(Stream connection, string folder)
    {
        var length = new BinaryReader(connection).ReadInt64();
        using var file = new FileStream(
            Path.Combine(folder, "tcp"), FileMode.CreateNew, FileAccess.Write, FileShare.Delete, bufferSize: 0);
        var hash = Copy(connection, file, length);
        file.Flush(flushToDisk: true);
        connection.Write(hash);
    }

    private static byte[] Copy(Stream source, Stream target, long length)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (var block = new byte[BlockLength]; length > 0;)
        {
            var read = source.ReadAtLeast(block, minimumBytes: 1);
            hash.AppendData(block, 0, read);
            target.Write(block, 0, read);
            length -= read;
        }
        return hash.GetHashAndReset();
    }
}
