using System.Security.Cryptography;
using System.Threading.Channels;
using ActorUdp.Consensus;
using Akka.Actor;

namespace ActorUdp.Compatibility;

/// <summary>Messages and snapshots between replicas, as docs/reference/consensus.md describes it.</summary>
internal sealed class Consensus : IConsensusHandler
{
    private const ulong Shard = 7;
    private const byte Request = 1;
    private const byte Reply = 2;

    private readonly ConsensusTransport _transport;
    private readonly Channel<(TrafficClass Traffic, byte[] Content)> _replies =
        System.Threading.Channels.Channel.CreateUnbounded<(TrafficClass, byte[])>();

    public Consensus(ActorSystem system, string folder)
    {
        _transport = new ConsensusTransport(system, this, new ConsensusOptions { Name = "orders", SnapshotFolder = folder });
        Replica = (ulong)_transport.LocalAddress.Port;
    }

    private ulong Replica { get; }

    public void OnMessages(in MessageBatch batch)
    {
        foreach (var message in batch)
        {
            if (message.Payload[0] == Request)
            {
                // The sender's address was learned from this message.
                _transport.Send(
                    new MessageHeader(message.Shard, message.To, message.From, batch.Traffic),
                    new Content(Reply, message.Payload[1..].ToArray()));
            }
            else
            {
                _replies.Writer.TryWrite((batch.Traffic, message.Payload[1..].ToArray()));
            }
        }
    }

    public void OnUnreachable(UnreachablePeer peer) =>
        Console.Error.WriteLine($"{peer.Peer} ({peer.Reason}): {string.Join(", ", peer.Replicas)}");

    public bool AcceptsSnapshot(Snapshot snapshot) => snapshot.Shard == Shard && snapshot.To == Replica;

    // The hash of all files is in the data of the snapshot.
    public async ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var file in snapshot.Files)
            hash.AppendData(await File.ReadAllBytesAsync(file, cancellationToken));
        Expect.That(hash.GetHashAndReset().AsSpan().SequenceEqual(snapshot.Snapshot.Data.Span), "a snapshot has another hash");
    }

    /// <summary>Sends a snapshot that is produced meanwhile.</summary>
    public async Task<string> SendAsync(
        PeerAddress peer, IAsyncEnumerable<ReadOnlyMemory<byte>> blocks, IProgress<long> progress) =>
        Text(await _transport.SendSnapshotAsync(SnapshotFor(peer), blocks, progress));

    /// <summary>Sends a snapshot of files.</summary>
    public async Task<string> SendAsync(PeerAddress peer, IReadOnlyList<FileInfo> files, IProgress<long> progress) =>
        Text(await _transport.SendSnapshotAsync(SnapshotFor(peer), files, progress));

    /// <param name="peer">A node with another replica.</param>
    /// <param name="folder">A folder for the files to send.</param>
    public async Task UseAsync(PeerAddress peer, string folder)
    {
        var other = (ulong)peer.Port;
        _transport.Replicas.Add(Shard, other, peer);
        await _transport.Udp.ConnectAsync(peer).Happens("the connection is established");
        foreach (var traffic in Enum.GetValues<TrafficClass>())
        {
            byte[][] contents = [[], [3], Channels.Text(2_000), Channels.Noise(100_000)];
            foreach (var content in contents)
            {
                var result = _transport.Send(new MessageHeader(Shard, Replica, other, traffic), [Request, .. content]);
                Expect.That(result == MessageResult.Accepted, $"a message of class {traffic} got the result {result}");
            }
            foreach (var content in contents)
            {
                var reply = await _replies.Reader.ReadAsync().AsTask().Arrives($"the reply to a message of class {traffic}");
                Expect.That(
                    reply.Traffic == traffic && reply.Content.AsSpan().SequenceEqual(content),
                    $"another message than that of class {traffic} came back");
            }
        }
        byte[] log = Channels.Noise(2_000_000), state = Channels.Text(1_000_000);
        FileInfo[] files = [await WriteAsync("log", log), await WriteAsync("state", state)];
        var snapshot = new Snapshot(Shard, Replica, other, Term: 5, Index: 100) { Data = SHA256.HashData([.. log, .. state]) };
        Check(
            "a snapshot of files", await _transport.SendSnapshotAsync(snapshot, files).Arrives("the end of a snapshot of files"));
        snapshot = snapshot with { Index = 101 };
        Check(
            "a snapshot of blocks",
            await _transport.SendSnapshotAsync(snapshot, Blocks()).Arrives("the end of a snapshot of blocks"));

        static void Check(string what, SnapshotResult result) =>
            Expect.That(result.Status == SnapshotStatus.Delivered, $"{what}: {result.Status}, {result.Text}");

        async Task<FileInfo> WriteAsync(string name, byte[] content)
        {
            var path = Path.Combine(folder, $"{name}-{other}");
            await File.WriteAllBytesAsync(path, content);
            return new FileInfo(path);
        }

        async IAsyncEnumerable<ReadOnlyMemory<byte>> Blocks()
        {
            yield return log;
            await Task.Yield();
            yield return state;
        }
    }

    private static string Text(SnapshotResult result) => $"{result.Status} {result.Text}".TrimEnd();

    private Snapshot SnapshotFor(PeerAddress peer)
    {
        _transport.Replicas.Add(Shard, (ulong)peer.Port, peer);
        return new Snapshot(Shard, Replica, (ulong)peer.Port, Term: 5, Index: 100) { Data = SHA256.HashData(Transfer.Content) };
    }

    /// <summary>Writes itself into the send queue.</summary>
    private readonly struct Content(byte kind, byte[] content) : IMessageContent
    {
        public int Size => 1 + content.Length;

        public void Write(Span<byte> target)
        {
            target[0] = kind;
            content.CopyTo(target[1..]);
        }
    }
}
