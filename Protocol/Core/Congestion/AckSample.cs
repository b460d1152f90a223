namespace ActorUdp.Protocol;

/// <summary>What a congestion controller learns from an acknowledgement. Bytes and nanoseconds.</summary>
internal readonly ref struct AckSample
{
    public required long Now { get; init; }

    /// <summary>Newly acknowledged bytes.</summary>
    public required long Bytes { get; init; }

    /// <summary>Whether only packets without data were newly acknowledged, such as PINGs.</summary>
    public bool IsBare { get; init; }

    /// <summary>Whether data is missing whose repair was lost, too.</summary>
    public bool IsLosingAgain { get; init; }

    /// <summary>The bytes that are still in flight.</summary>
    public long BytesInFlight { get; init; }

    /// <summary>Bytes delivered since the connection began.</summary>
    public required long TotalDelivered { get; init; }

    /// <summary>The largest newly acknowledged packet number.</summary>
    public required long LargestNumber { get; init; }

    /// <summary>The next packet number to be sent. Its acknowledgement ends the round that starts now.</summary>
    public required long NextNumber { get; init; }

    /// <summary>Whether the window or pacing, rather than a lack of data, limited sending.</summary>
    public required bool IsWindowLimited { get; init; }

    /// <summary>When the packet <see cref="LargestNumber"/> was sent.</summary>
    public required long SentAt { get; init; }

    /// <summary>When the oldest of the newly acknowledged packets was sent.</summary>
    public required long EarliestSentAt { get; init; }

    /// <summary>Whether this acknowledgement added a sample to <see cref="Rtt"/>. Otherwise its latest sample is old.</summary>
    public required bool HasRtt { get; init; }

    public required RttEstimator Rtt { get; init; }
}
