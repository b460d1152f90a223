namespace ActorUdp.Protocol.Wire;

/// <summary>
/// Writes a Data datagram: the header, then frames, then <see cref="Finish"/>. If a frame doesn't fit, the method returns false
/// and writes nothing. Nothing is allocated.
/// </summary>
internal ref struct DatagramWriter
{
    private readonly Span<byte> _target;
    private readonly DatagramParts? _parts;
    private readonly PacketProtection _protection;
    private int _position;

    /// <summary>Starts a Data datagram.</summary>
    /// <param name="target">The buffer for the whole datagram. Its length limits the size of the datagram.</param>
    /// <param name="connectionId">The destination's connection ID.</param>
    /// <param name="packetNumber">A new packet number, at most 2^62 − 1.</param>
    /// <exception cref="ArgumentException">
    /// The target is shorter than <see cref="Datagram.AckElicitingMinimumSize"/>, or the packet number too large.
    /// </exception>
    public DatagramWriter(Span<byte> target, ulong connectionId, ulong packetNumber)
        : this(target, null, connectionId, packetNumber, PacketProtection.Checksum)
    {
    }

    /// <summary>Starts a Data datagram that may reference data instead of containing a copy.</summary>
    /// <param name="target">The buffer for the whole datagram, including referenced data.</param>
    /// <param name="parts">Receives the references. Null: everything is copied.</param>
    /// <param name="connectionId">The destination's connection ID.</param>
    /// <param name="packetNumber">A new packet number.</param>
    /// <param name="protection">The protection of the connection.</param>
    internal DatagramWriter(
        Span<byte> target, DatagramParts? parts, ulong connectionId, ulong packetNumber, PacketProtection protection)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(target.Length, Datagram.AckElicitingMinimumSize, nameof(target));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(packetNumber, VarInt.MaxValue);
        _target = target;
        _parts = protection.AllowsParts ? parts : null;
        _protection = protection;
        new PacketHeader(PacketType.Data, connectionId, packetNumber).Write(target);
        _position = PacketHeader.Size;
    }

    /// <summary>The remaining space for frames in bytes.</summary>
    public readonly int Remaining => _target.Length - _protection.Overhead - _position;

    /// <summary>The size of header and trailer in bytes.</summary>
    internal readonly int Overhead => PacketHeader.Size + _protection.Overhead;

    /// <summary>Whether no frame was written yet.</summary>
    public readonly bool IsEmpty => _position == PacketHeader.Size;

    /// <summary>Whether an ack-eliciting frame was written.</summary>
    public bool IsAckEliciting { get; private set; }

    /// <summary>The dialer's acknowledgement threshold. The default is the minimum.</summary>
    internal readonly int AckThreshold
    {
        set => _target[PacketHeader.FlagsOffset] = Wire.AckThreshold.ToFlags(value);
    }

    /// <summary>The dialer's <see cref="Wire.RequestedAckDelay"/>. Set it after the threshold.</summary>
    internal readonly long RequestedAckDelay
    {
        set => _target[PacketHeader.FlagsOffset] |= Wire.RequestedAckDelay.ToFlags(value);
    }

    /// <summary>The size of a STREAM frame without its data, in bytes.</summary>
    /// <param name="offset">The offset of the data.</param>
    /// <param name="length">The length of the data in bytes.</param>
    public static int StreamOverhead(ulong offset, int length) =>
        sizeof(FrameType) + sizeof(byte) + VarInt.Length(offset) + VarInt.Length((ulong)length);

    /// <summary>The size of a DATAGRAM frame without its data, in bytes.</summary>
    /// <param name="length">The length of the data in bytes.</param>
    public static int DatagramOverhead(int length) => sizeof(FrameType) + VarInt.Length((ulong)length);

    /// <summary>Appends a PING.</summary>
    /// <returns>False if it doesn't fit.</returns>
    public bool TryPing() => TryReserve(FrameType.Ping, sizeof(FrameType), out _);

    /// <summary>Appends a FLOW_STUCK.</summary>
    /// <returns>False if it doesn't fit.</returns>
    public bool TryFlowStuck() => TryReserve(FrameType.FlowStuck, sizeof(FrameType), out _);

    /// <summary>Appends padding.</summary>
    /// <param name="length">The number of bytes.</param>
    /// <returns>False if they don't fit.</returns>
    public bool TryPadding(int length)
    {
        if (length < 0 || length > Remaining)
            return false;
        _target.Slice(_position, length).Clear();
        _position += length;
        return true;
    }

    /// <summary>
    /// Appends an ACK with the highest ranges: as many as fit, but at most <see cref="AckFrame.MaximumRanges"/>.
    /// </summary>
    /// <param name="delayMicroseconds">The acknowledgement delay of the highest packet number. Limited to 2^62 − 1.</param>
    /// <param name="ranges">At least one range, in descending order and with gaps between them.</param>
    /// <returns>False if not even the first range fits.</returns>
    /// <exception cref="ArgumentException">The ranges are empty, out of order, or touch.</exception>
    public bool TryAck(ulong delayMicroseconds, scoped ReadOnlySpan<AckRange> ranges)
    {
        if (ranges.IsEmpty)
            throw new ArgumentException("An ACK needs at least one range.", nameof(ranges));
        delayMicroseconds = Math.Min(delayMicroseconds, VarInt.MaxValue);
        var first = ranges[0];
        // The count is below 64, so it has one byte.
        var length = sizeof(FrameType) + VarInt.Length(first.Largest) + VarInt.Length(delayMicroseconds)
            + 1 + VarInt.Length(first.Largest - first.Smallest);
        var count = 1;
        while (count < ranges.Length && count < AckFrame.MaximumRanges)
        {
            var further = VarInt.Length(Gap(ranges, count)) + VarInt.Length(ranges[count].Largest - ranges[count].Smallest);
            if (length + further > Remaining)
                break;
            length += further;
            count++;
        }
        if (!TryReserve(FrameType.Ack, length, out var writer))
            return false;
        writer.WriteVarInt(first.Largest);
        writer.WriteVarInt(delayMicroseconds);
        writer.WriteVarInt((ulong)count - 1);
        writer.WriteVarInt(first.Largest - first.Smallest);
        for (var i = 1; i < count; i++)
        {
            writer.WriteVarInt(Gap(ranges, i));
            writer.WriteVarInt(ranges[i].Largest - ranges[i].Smallest);
        }
        return true;
    }

    /// <summary>Appends a WINDOW.</summary>
    /// <param name="lane">The lane.</param>
    /// <param name="limit">The flow control limit of the lane in bytes.</param>
    /// <returns>False if it doesn't fit.</returns>
    public bool TryWindow(byte lane, ulong limit) => TryLimit(FrameType.Window, lane, limit);

    /// <summary>Appends a BLOCKED.</summary>
    /// <param name="lane">The lane.</param>
    /// <param name="limit">The flow control limit that prevents sending, in bytes.</param>
    /// <returns>False if it doesn't fit.</returns>
    public bool TryBlocked(byte lane, ulong limit) => TryLimit(FrameType.Blocked, lane, limit);

    /// <summary>Appends a BUDGET.</summary>
    /// <param name="budget">The dialer's share of the socket.</param>
    /// <returns>False if it doesn't fit.</returns>
    public bool TryBudget(Budget budget)
    {
        var size = sizeof(FrameType) + VarInt.Length((ulong)budget.Bytes) + VarInt.Length((ulong)budget.Overflows);
        if (!TryReserve(FrameType.Budget, size, out var writer))
            return false;
        writer.WriteVarInt((ulong)budget.Bytes);
        writer.WriteVarInt((ulong)budget.Overflows);
        return true;
    }

    /// <summary>Appends a PATH_CHALLENGE.</summary>
    /// <param name="token">The token that the dialer must return.</param>
    /// <returns>False if it doesn't fit.</returns>
    public bool TryPathChallenge(ulong token) => TryToken(FrameType.PathChallenge, token);

    /// <summary>Appends a PATH_RESPONSE.</summary>
    /// <param name="token">The token of the PATH_CHALLENGE.</param>
    /// <returns>False if it doesn't fit.</returns>
    public bool TryPathResponse(ulong token) => TryToken(FrameType.PathResponse, token);

    /// <summary>Appends a STREAM with as much data as fits. The caller then copies it to <paramref name="data"/>.</summary>
    /// <param name="lane">The lane.</param>
    /// <param name="offset">The offset of the first byte in the lane.</param>
    /// <param name="maximum">The number of bytes to send, at least 1.</param>
    /// <param name="data">The space for the data, 1 to <paramref name="maximum"/> bytes. The caller must fill all of it.</param>
    /// <returns>False if no data fits.</returns>
    public bool TryStream(byte lane, ulong offset, int maximum, out Span<byte> data)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maximum, 1);
        data = default;
        var length = Math.Min(maximum, Remaining - StreamOverhead(offset, 0));
        // The length field may need more than one byte, which leaves less space for data.
        if (length > 0)
            length = Math.Min(length, Remaining - StreamOverhead(offset, length));
        if (length <= 0 || !TryReserve(FrameType.Stream, StreamOverhead(offset, length) + length, out var writer))
            return false;
        writer.WriteByte(lane);
        writer.WriteVarInt(offset);
        writer.WriteVarInt((ulong)length);
        data = writer.Reserve(length);
        return true;
    }

    /// <summary>Appends a DATAGRAM. The caller then copies the message to <paramref name="data"/>.</summary>
    /// <param name="length">The length of the message in bytes; may be 0.</param>
    /// <param name="data">The space for the message. The caller must fill all of it.</param>
    /// <returns>False if it doesn't fit.</returns>
    public bool TryDatagram(int length, out Span<byte> data)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        data = default;
        if (!TryReserve(FrameType.Datagram, DatagramOverhead(length) + length, out var writer))
            return false;
        writer.WriteVarInt((ulong)length);
        data = writer.Reserve(length);
        return true;
    }

    /// <summary>Appends a CLOSE.</summary>
    /// <param name="reason">The reason.</param>
    /// <returns>False if it doesn't fit.</returns>
    public bool TryClose(CloseReason reason)
    {
        if (!TryReserve(FrameType.Close, sizeof(FrameType) + sizeof(CloseReason), out var writer))
            return false;
        writer.WriteByte((byte)reason);
        return true;
    }

    /// <summary>
    /// Completes the datagram with its trailer. Pads an ack-eliciting datagram to
    /// <see cref="Datagram.AckElicitingMinimumSize"/>, so that a peer without this connection may answer with a Reset.
    /// </summary>
    /// <returns>The size of the datagram in bytes.</returns>
    public int Finish()
    {
        var missing = Datagram.AckElicitingMinimumSize - _protection.Overhead - _position;
        if (IsAckEliciting && missing > 0)
            TryPadding(missing);
        return _protection.Seal(_target, _position, _parts);
    }

    /// <summary>Copies bytes to the space of the last frame, or references them.</summary>
    /// <param name="room">The remaining space at the end of the frame. It is reduced by the length of the bytes.</param>
    /// <param name="bytes">
    /// The bytes, which must fit. They must not change while <see cref="DatagramParts"/> references them.
    /// </param>
    internal void Put(scoped ref Span<byte> room, ReadOnlyMemory<byte> bytes)
    {
        if (_parts is null || !_parts.TryAdd(_position - room.Length, bytes))
            bytes.Span.CopyTo(room);
        room = room[bytes.Length..];
    }

    private static ulong Gap(ReadOnlySpan<AckRange> ranges, int index)
    {
        var above = ranges[index - 1].Smallest;
        var below = ranges[index].Largest;
        if (above < 2 || below > above - 2)
        {
            throw new ArgumentException(
                $"ACK ranges must be descending and have gaps between them: {below} is not at least 2 below {above}.",
                nameof(ranges));
        }
        return above - below - 2;
    }

    private bool TryLimit(FrameType type, byte lane, ulong limit)
    {
        if (!TryReserve(type, 2 + VarInt.Length(limit), out var writer))
            return false;
        writer.WriteByte(lane);
        writer.WriteVarInt(limit);
        return true;
    }

    private bool TryToken(FrameType type, ulong token)
    {
        if (!TryReserve(type, sizeof(FrameType) + sizeof(ulong), out var writer))
            return false;
        writer.WriteUInt64(token);
        return true;
    }

    private bool TryReserve(FrameType type, int length, out SpanWriter frame)
    {
        if (length > Remaining)
        {
            frame = default;
            return false;
        }
        frame = new SpanWriter(_target.Slice(_position, length));
        frame.WriteByte((byte)type);
        _position += length;
        IsAckEliciting |= Frame.Elicits(type);
        return true;
    }
}
