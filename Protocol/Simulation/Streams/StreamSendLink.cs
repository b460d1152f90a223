using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Nodes;

namespace ActorUdp.Simulation.Streams;

/// <summary>Sends content in one stream. It follows the transport's <c>StreamSend</c>.</summary>
internal sealed class StreamSendLink : EndpointLink
{
    private static readonly byte[] _hash = new byte[StreamFrame.HashLength];
    private static readonly TimeSpan _retry = TimeSpan.FromSeconds(1);

    private readonly Transfer _transfer;
    private readonly OutgoingStream _stream;
    private readonly Queue<StreamFrame> _answers = new();
    private readonly int _connectionsBefore;
    private readonly long _lostBefore;
    private MonotonicNanos _heard;
    private MonotonicNanos _readAt;
    private bool _isEndRead;
    private long _sent;

    // Waits for room in the send queue.
    private (byte[] Message, long End)? _blocked;

    public StreamSendLink(SimulatedNode node, Transfer transfer)
        : base(node)
    {
        _transfer = transfer;
        _heard = Now;
        _connectionsBefore = Connections;
        _lostBefore = transfer.BytesLost;
        _stream = new OutgoingStream(
            transfer.NewStreamId(),
            transfer.Id,
            "",
            transfer.IsLengthKnown ? transfer.Length : StreamFrame.Offer.UnknownLength,
            default,
            transfer.GiveUp,
            Now);
    }

    public Guid Id => _stream.Id;

    private bool HasMore => _stream.Room > 0 && !(_isEndRead && _stream.Position == _transfer.Length);

    // Each connection may have lost messages.
    private int Connections => World.Ledger.Accounts.Where(a => a.Link.Node == Node).Sum(a => a.Epochs);

    public void OnAnswer(StreamFrame frame)
    {
        _answers.Enqueue(frame);
        Wake();
    }

    public override string ToString() => $"{Node} -> m{_transfer.To}, {_transfer}";

    protected override void Work()
    {
        if (Node.IsShuttingDown)
            return;
        while (_stream.Outcome is null && Advance())
            MadeProgress = true;
        if (_stream.Outcome is { } outcome)
        {
            End(outcome);
        }
        else
        {
            var next = _blocked is null ? _stream.NextTimeout : Now + _retry;
            SetDeadline(HasMore && _readAt > Now && _readAt < next ? _readAt : next);
        }
    }

    /// <returns>False if there is nothing to do now.</returns>
    private bool Advance()
    {
        if (_blocked is { } blocked)
        {
            _blocked = null;
            return Send(blocked.Message, blocked.End);
        }
        if (_answers.TryDequeue(out var answer))
        {
            _heard = Now;
            _stream.OnFrame(answer, Now);
            return true;
        }
        if (_stream.PollFrame(Now) is { } frame)
        {
            World.Trace?.Event(Node, $"sends {frame.GetType().Name} of {_transfer}");
            return Send(frame.Encode(), 0);
        }
        return SendChunk();
    }

    private bool SendChunk()
    {
        if (!HasMore || _readAt > Now)
            return false;

        // Content is read in chunks of the same length, so that the end is only known after a shorter one.
        var offset = (int)(_stream.Position / _transfer.ChunkLength) * _transfer.ChunkLength;
        var length = Math.Min(_transfer.ChunkLength, _transfer.Length - offset);
        if (length < _transfer.ChunkLength && !_isEndRead)
        {
            _isEndRead = true;
            _stream.OnEnd(_transfer.Length, _hash);
            return true;
        }
        if (offset + length - _stream.Position > _stream.Room)
            return false;
        _readAt = Now.Plus(_transfer.ReadTime);
        var message = new byte[StreamFrame.Chunk.HeaderLength + length];
        StreamFrame.Chunk.WriteHeader(message, _stream.Id, offset);
        _transfer.Read(offset, message.AsSpan(StreamFrame.Chunk.HeaderLength));
        return Send(message, offset + length);
    }

    private bool Send(byte[] message, long end)
    {
        var link = Node.FindSender(_transfer.To);
        var result = link?.SendOfStream(LaneIds.Bulk, message) ?? SendResult.NotConnected;
        if (result == SendResult.BackPressured)
        {
            _blocked = (message, end);
            link!.OnTurn -= OnTurn;
            link.OnTurn += OnTurn;
            return false;
        }
        if (result != SendResult.Accepted)
        {
            _stream.OnLost(Now);
        }
        else if (end > 0)
        {
            _stream.OnSent(end);
            _sent += message.Length - StreamFrame.Chunk.HeaderLength;
        }
        return true;
    }

    private void OnTurn()
    {
        if (_blocked is not null)
            Wake();
    }

    private void End(StreamOutcome outcome)
    {
        IsOver = true;
        Node.Streams.Remove(this);
        World.Trace?.Event(Node, $"ends {_transfer}: {outcome.Status} {outcome.Refusal} after {_sent} B");
        CheckSent();
        switch (outcome)
        {
            case { Status: StreamStatus.Stored }:
                if (!_transfer.IsDurable || !_transfer.Matches(_transfer.Stored))
                {
                    throw new SimulationException(
                        $"{this} ends as stored, but the receiver has {_transfer.StoredLength} B, or other bytes");
                }
                _transfer.IsOver = true;
                World.Counters.StreamsStored++;
                World.Counters.StreamBytesStored += _transfer.Length;
                return;
            case { Status: StreamStatus.Unreachable } when Now >= _heard + _transfer.GiveUp:
            case { Refusal: StreamRefusal.Superseded }:
                Node.Streams.Send(_transfer);
                return;
            default:
                throw new SimulationException($"{this} ends as {outcome}");
        }
    }

    // After a loss, at most a window is sent again, and the beginning of a chunk that was stored in part.
    private void CheckSent()
    {
        var losses = Connections - _connectionsBefore;
        var limit = _transfer.Length + losses * _transfer.Window + (losses + 1) * _transfer.ChunkLength
            + _transfer.BytesLost - _lostBefore;
        if (_sent > limit)
            throw new SimulationException($"{this} sent {_sent} B; the limit after {losses} losses is {limit} B");
    }
}
