using ActorUdp.Protocol;
using ActorUdp.Simulation.Nodes;

namespace ActorUdp.Simulation.Checks;

/// <summary>The accepted messages of one sender. Checks that each is delivered once and in order, or reported.</summary>
internal sealed class MessageAccount
{
    private readonly SenderLink _link;

    // Lengths of the accepted messages of each lane.
    private readonly List<int>[] _lanes;

    // Messages of streams that are not delivered yet. All others are generated.
    private readonly Dictionary<(int Lane, long Number), byte[]> _ofStreams = [];

    private readonly List<Epoch> _epochs = [];
    private readonly List<int> _unreliable = [];
    private readonly HashSet<long> _unreliableDelivered = [];
    private byte[] _message = [];
    private (int Lane, int Number, int Length) _generated;
    private long[]? _held;
    private Epoch _epoch;
    private long _takenBack;

    public MessageAccount(int id, SenderLink link)
    {
        Id = id;
        _link = link;
        _lanes = new List<int>[link.Node.Settings.LaneCount];
        for (var i = 0; i < _lanes.Length; i++)
            _lanes[i] = [];
        _epoch = Begin(Counts(), default);
    }

    public int Id { get; }

    public SenderLink Link => _link;

    public long Accepted { get; private set; }

    public long Delivered { get; private set; }

    /// <summary>Called for each delivered reliable message with its lane, and its number on that lane from 0.</summary>
    public Action<int, long>? OnDelivered { get; set; }

    /// <summary>Messages that the sender reported as undelivered.</summary>
    public long Reported { get; set; }

    /// <summary>Messages of ended epochs that the sender has to report as undelivered.</summary>
    public long UndeliveredExpected { get; private set; }

    public Epoch Current => _epoch;

    /// <summary>The number of connections so far, successful or not.</summary>
    public int Epochs => _epochs.Count;

    /// <summary>Creates the next message of a lane. The span is valid until the next call.</summary>
    public ReadOnlySpan<byte> Write(int lane, int length)
    {
        var message = GetBuffer(length);
        Generate(message, lane, _lanes[lane].Count);
        return message;
    }

    public void OnAccepted(int lane, int length)
    {
        _link.Node.World.Trace?.Accepted(_link, lane, _lanes[lane].Count, length);
        _lanes[lane].Add(length);
        Accepted++;
        _link.Node.World.Counters.MessagesAccepted++;
    }

    public void OnStreamAccepted(int lane, byte[] message)
    {
        _ofStreams.Add((lane, _lanes[lane].Count), message);
        OnAccepted(lane, message.Length);
    }

    public ReadOnlySpan<byte> WriteUnreliable(int length)
    {
        var message = GetBuffer(Math.Max(length, MessageContent.HeaderSize));
        Generate(message, ChannelKinds.UnreliableLane, _unreliable.Count);
        return message;
    }

    public void OnUnreliableAccepted(int length) => _unreliable.Add(Math.Max(length, MessageContent.HeaderSize));

    /// <summary>
    /// Call when another incarnation may have replaced the peer. Messages that are accepted from now on are for the incarnation
    /// that answers.
    /// </summary>
    public void Hold() => _held ??= Counts();

    /// <summary>Call when the same incarnation has answered.</summary>
    public void Release() => _held = null;

    /// <summary>Call when the sender drops its unacknowledged messages, because it gives up or loses its connection.</summary>
    /// <param name="stats">The counters of the connection.</param>
    /// <param name="keepsHeld">Whether the next connection sends the held messages.</param>
    public Epoch EndEpoch(in OutboundStats stats, bool keepsHeld = false)
    {
        var ended = _epoch;
        var end = keepsHeld && _held is not null ? _held : Counts();
        ended.Finish(end, stats);
        if (ended.Dropped < 0)
            throw new SimulationException($"{_link} acknowledged {-ended.Dropped} messages more than it accepted; {stats}");
        UndeliveredExpected += ended.Dropped;
        _epoch = Begin(end, stats);
        _held = null;
        return ended;
    }

    /// <summary>
    /// The sender may send messages of the last connection to another process, so nobody must have received them.
    /// </summary>
    public void TakeBack(List<(int Lane, byte[] Message)> unsent)
    {
        var lost = _epochs.FindLast(epoch => epoch.Receiver is not null)!;
        foreach (var (lane, message) in unsent.AsEnumerable().Reverse())
        {
            var number = --lost.End![lane];
            if (number < lost.Next[lane])
                throw new SimulationException($"{_link} takes back a message that {lost.Receiver} has delivered");
            if (message.Length != _lanes[lane][(int)number])
                throw new SimulationException($"{_link} takes back another message than number {number} on channel {lane}");
        }
        UndeliveredExpected -= unsent.Count;
        _takenBack += unsent.Count;
        unsent.Clear();
    }

    /// <summary>Checks a message that was delivered from a connection of this sender.</summary>
    public void OnMessage(Epoch epoch, in InboundMessage message, SimulatedNode receiver)
    {
        if (!ReferenceEquals(epoch.Receiver, receiver))
            throw new SimulationException($"{receiver} delivers a message of {_link} to {epoch.Receiver}");
        if (message.Lane == ChannelKinds.UnreliableLane)
        {
            OnUnreliable(message.Payload.Span);
            return;
        }
        var lengths = _lanes[message.Lane];
        var end = epoch.End?[message.Lane] ?? lengths.Count;
        var payload = message.Payload.Span;
        var number = epoch.Next[message.Lane];
        var isOfStream = _ofStreams.Remove((message.Lane, number), out var content);
        if (number < end && lengths[(int)number] == payload.Length
            && (isOfStream ? payload.SequenceEqual(content) : MessageContent.Matches(payload, Id, message.Lane, number)))
        {
            epoch.Next[message.Lane]++;
            epoch.Delivered++;
            Delivered++;
            OnDelivered?.Invoke(message.Lane, number);
            if (isOfStream)
                receiver.Streams.OnMessage(payload, _link.Node.Place.Index);
            return;
        }
        throw new SimulationException(
            $"{_link}, channel {message.Lane}: expected {(number < end ? $"message {number} of account {Id}" : "no message")}; "
            + $"received {MessageContent.Describe(payload)}");
    }

    /// <summary>Checks that every accepted message was acknowledged or reported, and that the counters match.</summary>
    public void CheckTotals(in OutboundStats stats)
    {
        _epoch.Count(Counts(), stats);
        var settled = stats.MessagesAcknowledged + stats.MessagesUndelivered + _takenBack;
        if (stats.MessagesAccepted != Accepted || settled != Accepted)
            throw new SimulationException($"{_link}: {Accepted} messages accepted, {settled} acknowledged or reported; {stats}");
        var undelivered = UndeliveredExpected + _epoch.Dropped;
        if (undelivered != Reported || Reported != stats.MessagesUndelivered)
            throw new SimulationException($"{_link}: {undelivered} messages are undelivered, {Reported} were reported; {stats}");
    }

    /// <summary>Checks that running receivers have delivered every acknowledged message.</summary>
    public void CheckAcknowledged(in OutboundStats stats)
    {
        _epoch.Count(Counts(), stats);
        foreach (var epoch in _epochs)
        {
            if (epoch.Receiver is { IsDead: false } && epoch.Delivered < epoch.Acknowledged)
            {
                throw new SimulationException(
                    $"{_link}: {epoch.Acknowledged} messages were acknowledged, {epoch.Receiver} delivered {epoch.Delivered}");
            }
        }
    }

    /// <summary>Checks that the receiver of the current connection has delivered every message.</summary>
    public void CheckComplete()
    {
        if (_epoch.Receiver is not { IsDead: false })
            return;
        for (var lane = 0; lane < _lanes.Length; lane++)
        {
            var next = _epoch.Next[lane];
            if (next < _lanes[lane].Count)
                throw new SimulationException($"{_link}: message {next} on channel {lane} was acknowledged but not delivered");
        }
    }

    private void OnUnreliable(ReadOnlySpan<byte> payload)
    {
        var number = payload.Length < MessageContent.HeaderSize ? -1 : MessageContent.NumberOf(payload);
        var isOurs = number >= 0 && number < _unreliable.Count && _unreliable[(int)number] == payload.Length
            && MessageContent.Matches(payload, Id, ChannelKinds.UnreliableLane, number);
        if (!isOurs)
            throw new SimulationException($"{_link}: an unreliable message was changed: {MessageContent.Describe(payload)}");
        if (!_unreliableDelivered.Add(number))
            throw new SimulationException($"{_link}: unreliable message {number} was delivered twice");
    }

    private Epoch Begin(long[] start, in OutboundStats stats)
    {
        var epoch = new Epoch(start, stats);
        _epochs.Add(epoch);
        return epoch;
    }

    private long[] Counts()
    {
        var counts = new long[_lanes.Length];
        for (var i = 0; i < counts.Length; i++)
            counts[i] = _lanes[i].Count;
        return counts;
    }

    // While a queue is full, the same message is offered after each turn.
    private void Generate(Span<byte> message, int lane, int number)
    {
        if (_generated != (lane, number, message.Length))
            MessageContent.Write(message, Id, lane, number);
        _generated = (lane, number, message.Length);
    }

    private Span<byte> GetBuffer(int length)
    {
        if (_message.Length < length)
            _message = new byte[Math.Max(length, 4_096)];
        return _message.AsSpan(0, length);
    }
}
