namespace ActorUdp.Protocol.Wire;

/// <summary>
/// Reads the frames of a Data datagram, except padding. Nothing is allocated.
/// <code>while (frames.TryNext(out Frame frame, out Verdict verdict)) Dispatch(in frame);</code>
/// Call <see cref="Check"/> before applying any frame, because an invalid datagram must have no effect.
/// </summary>
/// <param name="body">The bytes between header and trailer.</param>
internal ref struct FrameReader(ReadOnlySpan<byte> body)
{
    private SpanReader _rest = new(body);
    private Verdict _failure;

    /// <summary>Checks that every frame of a body is valid, and that this end may send it.</summary>
    /// <param name="body">The bytes between header and trailer; any bytes are allowed.</param>
    /// <param name="sender">The sending end.</param>
    /// <param name="ackEliciting">Whether it must be acknowledged.</param>
    /// <returns><see cref="Verdict.Ok"/>, or the verdict of the first invalid frame.</returns>
    public static Verdict Check(ReadOnlySpan<byte> body, ConnectionSide sender, out bool ackEliciting)
    {
        ackEliciting = false;
        var frames = new FrameReader(body);
        Verdict verdict;
        while (frames.TryNext(out var frame, out verdict))
        {
            if (!Frame.IsSentBy(frame.Type, sender))
                return Verdict.UnexpectedFrame;
            ackEliciting |= frame.IsAckEliciting;
        }
        return verdict;
    }

    /// <summary>Reads the next frame that is not padding.</summary>
    /// <param name="frame">The frame, or the default value if there is none.</param>
    /// <param name="verdict">
    /// <see cref="Verdict.Ok"/> with a frame and at the end. Otherwise <see cref="Verdict.BadFrame"/>,
    /// <see cref="Verdict.TruncatedFrame"/>, <see cref="Verdict.BadChannel"/>, <see cref="Verdict.BadOffset"/>
    /// or <see cref="Verdict.BadAckRange"/>, also in all further calls.
    /// </param>
    /// <returns>False at the end and after an invalid frame.</returns>
    public bool TryNext(out Frame frame, out Verdict verdict)
    {
        frame = default;
        verdict = _failure;
        if (verdict != Verdict.Ok)
            return false;
        var padding = _rest.Rest.IndexOfAnyExcept((byte)FrameType.Padding);
        if (padding < 0)
        {
            _rest = default;
            return false;
        }
        _rest.ReadBytes((ulong)padding);
        verdict = Read(out frame);
        if (verdict == Verdict.Ok)
            return true;
        _failure = verdict;
        frame = default;
        return false;
    }

    private Verdict Read(out Frame frame)
    {
        frame = default;
        var type = (FrameType)_rest.ReadByte();
        switch (type)
        {
            case FrameType.Ping:
            case FrameType.FlowStuck:
                frame = new Frame { Type = type };
                return Verdict.Ok;
            case FrameType.Ack:
                var verdict = AckFrame.Read(ref _rest, out var ack);
                frame = new Frame { Type = type, Ack = ack };
                return verdict;
            case FrameType.Window:
            case FrameType.Blocked:
                return ReadLimit(type, out frame);
            case FrameType.PathChallenge:
            case FrameType.PathResponse:
                frame = new Frame { Type = type, Token = _rest.ReadUInt64() };
                return _rest.Failed ? Verdict.TruncatedFrame : Verdict.Ok;
            case FrameType.Budget:
                frame = new Frame { Type = type, Budget = new((long)_rest.ReadVarInt(), (long)_rest.ReadVarInt()) };
                return _rest.Failed ? Verdict.TruncatedFrame : Verdict.Ok;
            case FrameType.Stream:
                return ReadStream(out frame);
            case FrameType.Datagram:
                frame = new Frame { Type = type, Data = _rest.ReadBytes(_rest.ReadVarInt()) };
                return _rest.Failed ? Verdict.TruncatedFrame : Verdict.Ok;
            case FrameType.Close:
                frame = new Frame { Type = type, CloseReason = Reasons.ToCloseReason(_rest.ReadByte()) };
                return _rest.Failed ? Verdict.TruncatedFrame : Verdict.Ok;
            default:
                return Verdict.BadFrame;
        }
    }

    private Verdict ReadLimit(FrameType type, out Frame frame)
    {
        frame = new Frame { Type = type, Lane = _rest.ReadByte(), Offset = _rest.ReadVarInt() };
        if (_rest.Failed)
            return Verdict.TruncatedFrame;
        return frame.Lane > LaneIds.Maximum ? Verdict.BadChannel : Verdict.Ok;
    }

    private Verdict ReadStream(out Frame frame)
    {
        frame = default;
        var lane = _rest.ReadByte();
        var offset = _rest.ReadVarInt();
        var length = _rest.ReadVarInt();
        var data = _rest.ReadBytes(length);
        if (_rest.Failed)
            return Verdict.TruncatedFrame;
        if (lane > LaneIds.Maximum)
            return Verdict.BadChannel;
        if (length == 0)
            return Verdict.BadFrame;
        if (length > VarInt.MaxValue - offset)
            return Verdict.BadOffset;
        frame = new Frame { Type = FrameType.Stream, Lane = lane, Offset = offset, Data = data };
        return Verdict.Ok;
    }
}
