namespace ActorUdp.Simulation.Scoring;

/// <summary>A part of the stream of a <see cref="KernelFlow"/>. Both ends see the same object.</summary>
internal sealed class Segment(long number, SegmentKind kind)
{
    public long Number => number;

    public SegmentKind Kind => kind;

    /// <summary>The number of its last transmission among all of the connection.</summary>
    public long Transmission { get; set; }

    public bool IsInFlight { get; set; }

    public bool IsAcknowledged { get; set; }

    public bool HasArrived { get; set; }
}

internal enum SegmentKind
{
    Part,
    EndOfMessage,
    Request,
}

/// <summary>One transmission of a segment.</summary>
internal readonly record struct Transmission(Segment Segment, long Number, long SentAt)
{
    public bool IsInFlight => Segment.IsInFlight && Segment.Transmission == Number;
}
