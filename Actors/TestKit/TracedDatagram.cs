namespace ActorUdp.TestKit;

/// <summary>What happened to a datagram.</summary>
public enum DatagramFate
{
    /// <summary>It was sent, and is on its way.</summary>
    Sent,

    /// <summary>A socket received it.</summary>
    Delivered,

    /// <summary>The link lost it at random.</summary>
    Lost,

    /// <summary>It was lost, because the queue of a throttled link was full.</summary>
    Overflowed,

    /// <summary>It was lost, because the link was interrupted.</summary>
    CutOff,

    /// <summary>It was lost, because it was larger than the MTU of the link.</summary>
    TooLarge,

    /// <summary>Its port was closed. A sender with a connected socket receives an error, as with ICMP.</summary>
    Refused,

    /// <summary>No node has that address.</summary>
    Unroutable,
}

/// <summary>
/// An entry of <see cref="SimulatedNetwork.Trace"/>. A datagram has one when it is sent, and another one when it arrives or is
/// lost.
/// </summary>
/// <param name="At">The time since the network was created, by its clock.</param>
/// <param name="From">The node and port of the sender, such as <c>a:49152</c>.</param>
/// <param name="To">The node and port of the receiver, or an unknown address.</param>
/// <param name="Kind">The packet type in its header, such as <c>Hello</c> or <c>Data</c>; <c>?</c> if it is invalid.</param>
/// <param name="Length">The size in bytes.</param>
/// <param name="Fate">What happened to it.</param>
public sealed record TracedDatagram(TimeSpan At, string From, string To, string Kind, int Length, DatagramFate Fate)
{
    /// <summary>Time, sender, receiver, kind, size and fate in one line.</summary>
    public override string ToString() =>
        string.Create(
            System.Globalization.CultureInfo.InvariantCulture,
            $"{At.TotalMilliseconds,12:F4} ms  {From} -> {To}  {Kind} {Length} B  {Fate}");
}
