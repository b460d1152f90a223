using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using ActorUdp.Remote.Serializers;
using MessagePack;

namespace ActorUdp.FastMessages.Records;

/// <summary>Writes names and the usual values with the bytes of <see cref="MessagePackWriter"/>, but with fewer calls.</summary>
internal static class DirectOutput
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void WriteName(ref MessagePackWriter writer, JsonName name)
    {
        name.CopyTo(writer.GetSpan(name.Length));
        writer.Advance(name.Length);
    }

    /// <summary>Writes a <see cref="decimal"/> or a <see cref="Guid"/> as MessagePack's native formatters do.</summary>
    public static void WriteMemory<T>(ref MessagePackWriter writer, T value)
        where T : unmanaged
    {
        var size = Unsafe.SizeOf<T>();
        var target = writer.GetSpan(2 + size);
        target[0] = MessagePackCode.Bin8;
        target[1] = (byte)size;
        MemoryMarshal.Write(target[2..], in value);
        writer.Advance(2 + size);
    }

    /// <summary>Writes a text if it is short, and only has ASCII.</summary>
    public static bool TryWrite(ref MessagePackWriter writer, string text)
    {
        if (text.Length > MessagePackRange.MaxFixStringLength)
            return false;
        var target = writer.GetSpan(1 + text.Length);
        if (Ascii.FromUtf16(text, target[1..], out _) != System.Buffers.OperationStatus.Done)
            return false;
        target[0] = (byte)(MessagePackCode.MinFixStr + text.Length);
        writer.Advance(1 + text.Length);
        return true;
    }
}
