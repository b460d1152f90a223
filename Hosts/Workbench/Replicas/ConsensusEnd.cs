using ActorUdp.Cli.Console;
using ActorUdp.Consensus;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Tcp;

namespace ActorUdp.Workbench.Replicas;

/// <summary>Sends or receives with <see cref="ConsensusTransport"/>. The receiving end returns pings.</summary>
internal sealed class ConsensusEnd : IConsensusHandler
{
    // By then a good part of the queue is sent, but not all of it.
    private const int PauseMilliseconds = 1;

    private readonly ConsensusTransport _transport;
    private readonly RaftInbox? _inbox;
    private readonly OutgoingMessage[] _batch = [];
    private readonly byte[] _serialized = [];
    private int _collected;
    private volatile MessageHandler? _answered;

    /// <summary>Creates the receiving end.</summary>
    public ConsensusEnd(ActorSystem system, RaftInbox inbox) =>
        (_inbox, _transport) = (inbox, new ConsensusTransport(system, this));

    /// <summary>Creates the sending end.</summary>
    public ConsensusEnd(ActorSystem system, PeerAddress peer, BenchOptions options)
    {
        _batch = new OutgoingMessage[options.InBatches ? RaftLoad.BatchLength : 0];
        _serialized = new byte[_batch.Length * options.Size];
        _transport = new ConsensusTransport(system, this);
        for (ulong shard = 0; shard <= RaftLoad.PingShard; shard++)
            _transport.Replicas.Add(shard, 2, peer);
    }

    public void Send(in RaftMessage message)
    {
        var header = new MessageHeader(message.Fields.Shard, message.Fields.From, message.Fields.To, TrafficClass.Replication);
        if (_batch.Length == 0)
        {
            while (_transport.Send(header, message) is not MessageResult.Accepted and var result)
                Pause(result);
            return;
        }
        var target = _serialized.AsMemory(_collected * message.Size, message.Size);
        message.Write(target.Span);
        _batch[_collected] = new OutgoingMessage(header, target);
        _collected = (_collected + 1) % _batch.Length;
        for (var sent = 0; _collected == 0 && sent < _batch.Length;)
        {
            (var result, var accepted) = _transport.SendBatch(_batch.AsSpan(sent));
            sent += accepted;
            if (result != MessageResult.Accepted)
                Pause(result);
        }
    }

    public Action<byte[]> OpenPings(MessageHandler answered)
    {
        _answered = answered;
        return ping => _transport.Send(new MessageHeader(RaftLoad.PingShard, 1, 2, TrafficClass.Replication), ping);
    }

    public void OnMessages(in MessageBatch batch)
    {
        foreach (var message in batch)
        {
            if (_inbox is null)
                _answered?.Invoke(message.Payload);
            else if (message.Shard == RaftLoad.PingShard)
                _transport.Send(new MessageHeader(message.Shard, message.To, message.From, batch.Traffic), message.Payload);
            else
                _inbox.Add(message.Payload);
        }
        _inbox?.EndBatch();
    }

    public void OnUnreachable(UnreachablePeer peer)
    {
    }

    public bool AcceptsSnapshot(Snapshot snapshot) => false;

    public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    private static void Pause(MessageResult result) => Thread.Sleep(result == MessageResult.QueueFull
        ? PauseMilliseconds
        : throw new CommandException($"a message between replicas was not accepted: {result}"));
}
