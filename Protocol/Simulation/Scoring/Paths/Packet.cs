namespace ActorUdp.Simulation.Scoring;

/// <summary>A datagram or a TCP segment on a <see cref="SharedPath"/>, which reuses the object.</summary>
internal sealed class Packet
{
    public const int Largest = 1_472;
    public const int FullSize = 1_500;

    public Packet() => Arrive = () => Flow.OnPacket(this);

    public byte[] Bytes { get; } = new byte[FullSize];

    public Action Arrive { get; }

    public Flow Flow { get; set; } = null!;

    public int Length { get; set; }

    /// <summary>What a segment of TCP contains.</summary>
    public Transmission Transmission { get; set; }

    /// <summary>The number of arrivals that an acknowledgement of TCP reports.</summary>
    public long Number { get; set; }

    /// <summary>The end of the window that it reports.</summary>
    public long Limit { get; set; }

    public long SentAt { get; set; }

    public bool IsAnswer { get; set; }

    public bool GoesBack => IsAnswer != Flow.IsReversed;

    /// <summary>Whether a queue has marked it with ECN.</summary>
    public bool IsMarked { get; set; }

    /// <summary>The length with the headers of IP and UDP.</summary>
    public int Size => Length + FullSize - Largest;
}
