using System.Runtime.CompilerServices;
using ActorUdp.Cli.Console;
using ActorUdp.Streams;

namespace ActorUdp.Cli.Commands;

/// <summary>An argument of <c>actorudp send</c>: a file, a link, a pipe, a device, or stdin.</summary>
internal sealed class SentFile(string path)
{
    public const string StandardInput = "-";

    private const int BlockLength = 64 << 10;

    private static readonly TimeSpan _signalDelay = TimeSpan.FromMilliseconds(250);

    private long? _length;
    private long _read;

    public string Name => path == StandardInput ? "stdin" : Path.GetFileName(path);

    /// <summary>Whether a user types the content.</summary>
    public bool IsTyped => path == StandardInput && !System.Console.IsInputRedirected;

    /// <summary>The length of the content. If it isn't known, the number of bytes that were read.</summary>
    public long Size => _length ?? Volatile.Read(ref _read);

    /// <exception cref="CommandException">Nothing can be sent from the path.</exception>
    public static void Check(string path)
    {
        if (path == StandardInput)
            return;
        if (Directory.Exists(path))
            throw new CommandException($"{path} is a folder; only files can be sent");
        if (!File.Exists(path))
            throw new CommandException($"{path}: there is no such file");
    }

    /// <summary>Returns null for content whose length only shows at its end. Never waits for the writer of a pipe.</summary>
    public long? FindLength()
    {
        try
        {
            // Pipes, devices and the files of /proc have the length 0. Those of /sys have a greater length than content.
            if (path == StandardInput || LinkedFile.At(path) is not { Length: > 0 and var length })
                return null;
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
            _length = RandomAccess.Read(file, new byte[1], length - 1) == 1 ? length : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A link to a pipe leads to no file. Other faults show when the path is opened.
        }
        return _length;
    }

    /// <summary>Sends the content, after <see cref="FindLength"/>.</summary>
    public async Task<StreamResult> SendAsync(
        UdpTransport udp, PeerAddress peer, string name, StreamOptions options, CancellationToken limit)
    {
        if (_length is null)
        {
            // Opening a pipe waits for its writer.
            var input = await Task.Run(Open).WaitAsync(limit).ConfigureAwait(false);
            if (!IsEmptyFile(input))
                return await udp.SendStreamAsync(peer, name, ReadAsync(input, limit), options, limit).ConfigureAwait(false);
            await input.DisposeAsync().ConfigureAwait(false);
        }

        // The stream isn't cancelled, because the node would remove what it has stored. It ends with this process, and can
        // continue later.
        var sending = udp.SendStreamAsync(peer, name, new FileInfo(path), options, CancellationToken.None);
        return await sending.WaitAsync(limit).ConfigureAwait(false);
    }

    private static bool IsEmptyFile(Stream input) =>
        input is FileStream { CanSeek: true } file && RandomAccess.Read(file.SafeFileHandle, new byte[1], 0) == 0;

    // A read may wait for long. Meanwhile, the stream must talk to the node.
    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(Stream input, [EnumeratorCancellation] CancellationToken limit)
    {
        using var closed = input;
        var block = new byte[BlockLength];
        while (await Task.Run(() => input.Read(block)).ConfigureAwait(false) is > 0 and var length)
        {
            Interlocked.Add(ref _read, length);
            yield return block.AsMemory(0, length);
        }

        // Ctrl+C also ends the writer of a pipe, often before this process has handled the signal.
        // That end must not complete the file.
        await Task.Delay(_signalDelay, limit).ConfigureAwait(false);
    }

    private Stream Open() => path == StandardInput
        ? System.Console.OpenStandardInput()
        : new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
}
