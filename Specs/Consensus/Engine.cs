using System.Collections.Concurrent;

namespace ActorUdp.Specs.Consensus;

/// <summary>A consensus engine that only records what its transport reports.</summary>
internal sealed class Engine : IConsensusHandler, IAsyncDisposable
{
    private readonly ConcurrentQueue<Received> _messages = new();
    private readonly ConcurrentQueue<UnreachablePeer> _unreachable = new();
    private readonly Action<ReceivedSnapshot>? _installing;

    /// <param name="system">The actor system.</param>
    /// <param name="options">The options.</param>
    /// <param name="installing">Called first for each received snapshot. It may block or throw.</param>
    public Engine(ActorSystem system, ConsensusOptions? options = null, Action<ReceivedSnapshot>? installing = null)
    {
        _installing = installing;
        Transport = new ConsensusTransport(system, this, options);
    }

    public ConsensusTransport Transport { get; }

    public PeerAddress Address => Transport.LocalAddress;

    public IReadOnlyCollection<Received> Messages => _messages;

    public IReadOnlyCollection<UnreachablePeer> Unreachable => _unreachable;

    /// <summary>The received snapshots, with name and content of each file.</summary>
    public ConcurrentQueue<(Snapshot Snapshot, (string Name, byte[] Content)[] Files)> Snapshots { get; } = new();

    /// <summary>Decides which snapshots to accept.</summary>
    public Func<Snapshot, bool> Accepts { get; set; } = _ => true;

    /// <summary>Whether received snapshots can't be processed.</summary>
    public bool IsBroken { get; set; }

    /// <summary>Ends when received snapshots are processed.</summary>
    public Task Processing { get; set; } = Task.CompletedTask;

    /// <summary>After each batch, the next one of its class waits for this task.</summary>
    public Task Room { get; set; } = Task.CompletedTask;

    /// <summary>The number of batches that the messages came in.</summary>
    public int Batches { get; private set; }

    public MessageResult Send(
        ulong to, byte[] payload, TrafficClass traffic = TrafficClass.Replication, ulong shard = 1, ulong from = 1) =>
        Transport.Send(new MessageHeader(shard, from, to, traffic), payload);

    /// <summary>Waits until a number of messages have arrived.</summary>
    public Task Gets(int count) =>
        Eventually.Holds(() => _messages.Count >= count, () => $"{_messages.Count} of {count} messages arrived");

    public void OnMessages(in MessageBatch batch)
    {
        var count = 0;
        foreach (var message in batch)
        {
            _messages.Enqueue(
                new Received(batch.Peer, batch.Traffic, message.Shard, message.From, message.To, message.Payload.ToArray()));
            count++;
        }
        Assert.Equal(batch.Count, count);
        Batches++;
        batch.PauseUntil(Room);
    }

    public void OnUnreachable(UnreachablePeer peer) => _unreachable.Enqueue(peer);

    public bool AcceptsSnapshot(Snapshot snapshot) => Accepts(snapshot);

    public async ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken)
    {
        if (IsBroken)
            throw new InvalidDataException();
        _installing?.Invoke(snapshot);
        Snapshots.Enqueue((snapshot.Snapshot, [.. snapshot.Files.Select(
            path => (Path.GetRelativePath(snapshot.Folder, path).Replace('\\', '/'), File.ReadAllBytes(path)))]));
        await Processing.WaitAsync(cancellationToken);
    }

    public ValueTask DisposeAsync() => Transport.DisposeAsync();
}

internal sealed record Received(PeerAddress Peer, TrafficClass Traffic, ulong Shard, ulong From, ulong To, byte[] Payload);
