using System.Security.Cryptography;

namespace ActorUdp.Compatibility;

/// <summary>Files and other content of any length, as docs/reference/channels.md describes it.</summary>
internal static class Streams
{
    /// <summary>Receives streams as files in a folder, and those for the name "hashes" in a store of its own.</summary>
    public static void Serve(UdpTransport udp, string folder)
    {
        udp.ReceiveStreams(new StreamFolder(folder));
        udp.ReceiveStreams(new HashStore(), "hashes");
    }

    /// <param name="udp">This node.</param>
    /// <param name="peer">The receiver.</param>
    /// <param name="folder">A folder for the files to send.</param>
    public static async Task UseAsync(UdpTransport udp, PeerAddress peer, string folder)
    {
        // Both directions may use the same folders at the same time.
        var name = $"photos-{Guid.NewGuid():N}.zip";
        var path = Path.Combine(folder, $"sent-{name}");
        byte[] content = [.. Channels.Noise(1_500_000), .. Channels.Text(1_500_000)];
        await File.WriteAllBytesAsync(path, content);
        long reported = 0;
        var options =
            new StreamOptions { Progress = new Report(stored => reported = stored), RateLimit = new StreamRateLimit(1 << 30) };
        var result = await udp.SendStreamAsync(peer, name, new FileInfo(path), options).Arrives("the end of a file");
        Expect.That(result.Status == StreamStatus.Stored, $"a file: {result.Status}, {result.Text}");
        Expect.That(reported == content.Length, $"a file of {content.Length} bytes was stored, but {reported} were reported");
        Expect.That(result.Sha256.Span.SequenceEqual(SHA256.HashData(content)), "a file has another hash");

        // The hash tells the receiver that this is another file.
        result = await udp.SendStreamAsync(peer, name, new MemoryStream(Channels.Noise(content.Length)))
            .Arrives("the refusal of a file");
        Expect.That(
            result.Refusal == StreamRefusal.NameExists,
            $"another file with the same name: {result.Status} {result.Refusal}, {result.Text}");
        result = await udp.SendStreamAsync(peer, "../photos.zip", new MemoryStream(content)).Arrives("the refusal of a path");
        Expect.That(
            result.Refusal == StreamRefusal.BadName,
            $"a path in place of a name: {result.Status} {result.Refusal}, {result.Text}");

        options = new StreamOptions { Recipient = "hashes", Metadata = SHA256.HashData(content) };
        result = await udp.SendStreamAsync(peer, name, Blocks(content), options).Arrives("the end of a sequence of blocks");
        Expect.That(
            result.Status == StreamStatus.Stored, $"a sequence of blocks: {result.Status} {result.Refusal}, {result.Text}");

        // The receiver removes what it has stored: CheckInboxAsync.
        using var cancellation = new CancellationTokenSource();
        options = new StreamOptions
        {
            Progress = new Report(stored => (stored > 0 ? cancellation : null)?.Cancel()),
            RateLimit = new StreamRateLimit(1 << 20),
        };
        try
        {
            await udp.SendStreamAsync(peer, $"cancelled-{name}", new MemoryStream(content), options, cancellation.Token)
                .Arrives("the end of a cancelled stream");
            Expect.That(false, "a cancelled stream was stored");
        }
        catch (OperationCanceledException)
        {
        }
    }

    /// <summary>Waits until nothing is left of cancelled streams.</summary>
    public static Task CheckInboxAsync(string folder) =>
        Expect.Becomes(
            () => Directory.GetFiles(folder, ".*.part").Length == 0,
            "the receiver removes what it has stored of a cancelled stream");

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> Blocks(byte[] content)
    {
        foreach (var block in content.Chunk(100_000))
        {
            await Task.Yield();
            yield return block;
        }
    }

    /// <summary>Unlike <see cref="Progress{T}"/>, calls at once.</summary>
    private sealed class Report(Action<long> report) : IProgress<long>
    {
        void IProgress<long>.Report(long value) => report(value);
    }

    /// <summary>A store of a user. Accepts content whose hash is in its metadata.</summary>
    private sealed class HashStore : StreamStore
    {
        public override ValueTask<StreamTarget> OpenAsync(StreamOffer offer, CancellationToken cancellationToken) =>
            offer.Metadata.Length == SHA256.HashSizeInBytes
                ? new(new HashTarget(offer.Metadata))
                : throw new StreamRefusedException(StreamRefusal.NotAccepted, "the metadata is not a hash");
    }

    private sealed class HashTarget(ReadOnlyMemory<byte> expected) : StreamTarget
    {
        private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
        {
            _hash.AppendData(bytes.Span);
            return ValueTask.CompletedTask;
        }

        public override ValueTask CompleteAsync(ReadOnlyMemory<byte> sha256, CancellationToken cancellationToken) =>
            _hash.GetHashAndReset().AsSpan().SequenceEqual(expected.Span) && sha256.Span.SequenceEqual(expected.Span)
                ? ValueTask.CompletedTask
                : throw new StreamRefusedException(
                    StreamRefusal.NotAccepted, "the content has another hash than its metadata says");

        public override ValueTask DiscardAsync() => ValueTask.CompletedTask;

        public override ValueTask DisposeAsync()
        {
            _hash.Dispose();
            return base.DisposeAsync();
        }
    }
}
