using System.Buffers.Binary;
using System.Text;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// The two messages inside TLS. Each begins with a random number. The keys of the connection are made from both, so only these
/// two ends know them. The dialer's message also has the address that it dialed and its complete Hello, the listener's has a
/// Welcome or a Reject.
/// </summary>
internal static class TlsMessages
{
    /// <summary>The size of each end's random number in bytes.</summary>
    public const int RandomSize = 32;

    /// <summary>A random number that nobody can guess.</summary>
    /// <param name="newNumber">Makes random numbers of 64 bits.</param>
    public static byte[] NewRandom(Func<ulong> newNumber)
    {
        var random = new byte[RandomSize];
        for (var i = 0; i < RandomSize; i += sizeof(ulong))
            BinaryPrimitives.WriteUInt64LittleEndian(random.AsSpan(i), newNumber());
        return random;
    }

    /// <summary>Writes the dialer's message.</summary>
    public static byte[] OfDialer(ReadOnlySpan<byte> random, string dialedAddress, ReadOnlySpan<byte> hello)
    {
        var address = WireText.Truncate(Encoding.UTF8.GetBytes(dialedAddress), WireText.MaximumShortLength);
        return [.. random, (byte)address.Length, .. address, .. hello];
    }

    /// <summary>Writes the listener's message.</summary>
    public static byte[] OfListener(ReadOnlySpan<byte> random, ReadOnlySpan<byte> answer) => [.. random, .. answer];

    /// <summary>Reads the dialer's message. The bytes of the Hello are not checked.</summary>
    public static bool TryReadDialer(
        ReadOnlySpan<byte> message, out ReadOnlySpan<byte> random, out string dialedAddress, out ReadOnlySpan<byte> hello)
    {
        var reader = new SpanReader(message);
        random = reader.ReadBytes(RandomSize);
        var address = reader.ReadShortBytes();
        hello = reader.Rest;
        var isValid = !reader.Failed && WireText.IsValid(address);
        dialedAddress = isValid ? Encoding.UTF8.GetString(address) : "";
        return isValid;
    }
}
