using System.Runtime.CompilerServices;
using MessagePack;

namespace ActorUdp.FastMessages.Records;

/// <summary>Writes single names and values through a <see cref="FlatOutput"/>, which needs fewer calls than the writer.</summary>
internal static class DirectOutput
{
    // Enough for a decimal, a GUID, and a text with the shortest header.
    private const int Room = 1 + MessagePackRange.MaxFixStringLength;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void WriteName(ref MessagePackWriter writer, EncodedName name)
    {
        name.CopyTo(writer.GetSpan(name.Length));
        writer.Advance(name.Length);
    }

    /// <summary>Writes a <see cref="decimal"/> or a <see cref="Guid"/> as MessagePack's native formatters do.</summary>
    public static void WriteMemory<T>(ref MessagePackWriter writer, T value)
        where T : unmanaged
    {
        var output = new FlatOutput(writer.GetSpan(Room));
        output.TryWriteMemory(value);
        writer.Advance(output.Written);
    }

    /// <summary>Writes a text if it is short, and is ASCII that JSON would not escape.</summary>
    public static bool TryWrite(ref MessagePackWriter writer, string text)
    {
        var output = new FlatOutput(writer.GetSpan(Room));
        var isWritten = output.TryWriteShort(text);
        writer.Advance(output.Written);
        return isWritten;
    }
}
