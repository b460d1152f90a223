using System.Text.Json;
using ActorUdp.Consensus;
using Akka.Actor;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Samples.SmallRaft;

/// <summary>Connects the replicas of this node to their transport. One actor runs them all. Thread-safe.</summary>
internal sealed class Store : IConsensusHandler, IHostedService
{
    private static readonly TimeSpan _tick = TimeSpan.FromMilliseconds(100);

    private readonly ConsensusTransport _transport;
    private readonly Placement _placement;
    private readonly ActorSystem _system;
    private readonly IActorRef _worker;
    private readonly Replica[] _replicas;

    // The replicas to which a snapshot is on its way. Only the actor uses it.
    private readonly HashSet<ReplicaId> _lagging = [];
    private ICancelable? _ticks;

    public Store(ConsensusTransport transport, ActorSystem system, Placement placement, IStorage storage)
    {
        _transport = transport;
        _system = system;
        _placement = placement;
        _worker = system.ActorOf(Props.Create(() => new Worker()));
        var random = new Random(placement.Seed);
        _replicas = [.. Enumerable.Range(0, placement.Shards).Select(shard => NewReplica((ulong)shard))];
        foreach (var other in placement.Others)
            Move(other, placement.Nodes[other - 1]);

        Replica NewReplica(ulong shard) => new(shard, placement, storage, random)
        {
            Send = (to, message) => Send(shard, to, message),
            SendCheckpoint = (to, checkpoint) => _ = SendSnapshotAsync(new(shard, to), checkpoint),
        };
    }

    /// <inheritdoc cref="Replica.Execute"/>
    public Task<Answer?> ExecuteAsync(int shard, Command command)
    {
        var client = new TaskCompletionSource<Answer?>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(() => _replicas[shard].Execute(command, client));
        return client.Task;
    }

    /// <summary>Another node has a new address. Messages and snapshots follow it.</summary>
    public void Move(ulong replica, PeerAddress address)
    {
        for (ulong shard = 0; shard < (ulong)_replicas.Length; shard++)
            _transport.Replicas.Add(shard, replica, address);
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        Action tick = () => Array.ForEach(_replicas, replica => replica.OnTick());
        _ticks = _system.Scheduler.ScheduleTellRepeatedlyCancelable(_tick, _tick, _worker, tick, ActorRefs.NoSender);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        _ticks?.Cancel();
        return Task.CompletedTask;
    }

    public void OnMessages(in MessageBatch batch)
    {
        List<(ulong Shard, ulong From, Message Message)> messages = [];
        foreach (var received in batch)
        {
            if (IsHere(received.Shard, received.To))
                messages.Add((received.Shard, received.From, JsonSerializer.Deserialize<Message>(received.Payload)!));
        }

        // If the actor is slower than the sender, the entries wait there, and don't fill this node's memory.
        batch.PauseUntil(RunAsync(() => messages.ForEach(next => _replicas[next.Shard].OnMessage(next.From, next.Message))));
    }

    public void OnUnreachable(UnreachablePeer peer)
    {
        // Each tick repeats the entries that a follower hasn't confirmed.
    }

    public bool AcceptsSnapshot(Snapshot snapshot) => IsHere(snapshot.Shard, snapshot.To);

    public async ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken)
    {
        using var content = snapshot.OpenRead();
        var checkpoint = JsonSerializer.Deserialize<Checkpoint>(content)!;
        await RunAsync(() => _replicas[snapshot.Snapshot.Shard].Install(checkpoint)).WaitAsync(cancellationToken);
    }

    private bool IsHere(ulong shard, ulong replica) => shard < (ulong)_replicas.Length && replica == _placement.Replica;

    // A refused message needs no handling, because the next tick repeats it.
    private void Send(ulong shard, ulong to, Message message)
    {
        var traffic = message.Entries is [_, ..] ? TrafficClass.Replication : TrafficClass.Heartbeat;
        _transport.Send(new MessageHeader(shard, _placement.Replica, to, traffic), JsonSerializer.SerializeToUtf8Bytes(message));
    }

    // After a failure, the follower's answer to the next heartbeat causes another attempt.
    private async Task SendSnapshotAsync(ReplicaId to, Checkpoint checkpoint)
    {
        if (!_lagging.Add(to))
            return;
        using var content = new MemoryStream(JsonSerializer.SerializeToUtf8Bytes(checkpoint));
        await _transport.SendSnapshotAsync(
            new(to.Shard, _placement.Replica, to.Replica, checkpoint.Term, checkpoint.Index), content);
        Post(() => _lagging.Remove(to));
    }

    private Task RunAsync(Action work)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(() =>
        {
            work();
            done.SetResult();
        });
        return done.Task;
    }

    private void Post(Action work) => _worker.Tell(work, ActorRefs.NoSender);

    private sealed class Worker : ReceiveActor
    {
        public Worker() => Receive<Action>(work => work());

        // A replica that can't save its state must not go on. The host ends with the actor system.
        public override void AroundPreRestart(Exception cause, object message) => Context.System.Terminate();
    }
}
