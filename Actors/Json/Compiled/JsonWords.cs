namespace ActorUdp.Json;

/// <summary>Compiled code contains names as numbers, so that it loads no array.</summary>
internal static class JsonWords
{
    /// <summary>Returns up to eight bytes as a number. The first one is the lowest.</summary>
    public static ulong Of(ReadOnlySpan<byte> bytes)
    {
        var word = 0UL;
        for (var i = 0; i < bytes.Length; i++)
            word |= (ulong)bytes[i] << (8 * i);
        return word;
    }
}
