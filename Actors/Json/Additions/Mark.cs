namespace ActorUdp.Json;

/// <summary>
/// The first member of a text that has added values. Without it, a text is read as Akka reads it. Newtonsoft skips a reference
/// that is null in each kind of object, also in a dictionary, where any other member would become a key.
/// </summary>
internal static class Mark
{
    /// <summary>It follows the brace with which the text begins.</summary>
    public static ReadOnlySpan<byte> Member => "\"$ref\":null,"u8;

    public static bool IsIn(ReadOnlySpan<byte> json) => json is [(byte)'{', .. var rest] && rest.StartsWith(Member);

    /// <summary>A converter may have written a text that is no object. Akka reads no types from that, and it stays.</summary>
    public static byte[] AddTo(byte[] json) =>
        json is [(byte)'{', (byte)'"', ..] ? [(byte)'{', .. Member, .. json.AsSpan(1)] : json;
}
