namespace ActorUdp.Json;

/// <summary>Arrays for serialized messages.</summary>
internal static class Payloads
{
    /// <summary>Like <see cref="ReadOnlySpan{T}.ToArray"/>, but a long array isn't cleared first.</summary>
    public static byte[] Copy(ReadOnlySpan<byte> bytes)
    {
        var copy = GC.AllocateUninitializedArray<byte>(bytes.Length);
        bytes.CopyTo(copy);
        return copy;
    }
}
