namespace ActorUdp.Simulation.Scoring;

/// <summary>A datagram or a TCP segment on a <see cref="SharedPath"/>, which reuses the object.</summary>
internal sealed class Packet
{
    public const int Largest = 1_472;
    public const int FullSize = 1_500;

    public Packet() => Arrive = () => Flow.OnPacket(this);

    public byte[] Bytes { get; } = new byte[Largest];

    public Action Arrive { get; }

    public Flow Flow { get; set; } = null!;

    public int Length { get; set; }

    public long Number { get; set; }

    public long SentAt { get; set; }

    public bool IsAnswer { get; set; }

    /// <summary>Whether a queue has marked it with ECN.</summary>
    public bool IsMarked { get; set; }

    /// <summary>The length with the headers of IP and UDP.</summary>
    public int Size => Length + FullSize - Largest;
}
