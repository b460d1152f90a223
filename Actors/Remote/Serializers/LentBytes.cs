namespace ActorUdp.Remote.Serializers;

/// <summary>The bytes of a message that this thread has just serialized. They may be invalid after its next message.</summary>
internal readonly struct LentBytes
{
    private readonly ReadOnlyMemory<byte> _bytes;
    private readonly byte[]? _own;

    private LentBytes(ReadOnlyMemory<byte> bytes, byte[]? own)
    {
        _bytes = bytes;
        _own = own;
    }

    public ReadOnlySpan<byte> Span => _bytes.Span;

    /// <summary>Bytes in a buffer that is used again.</summary>
    public static LentBytes InBuffer(ReadOnlyMemory<byte> bytes) => new(bytes, own: null);

    /// <summary>Bytes in an array that nothing changes any more.</summary>
    public static LentBytes InOwnArray(byte[] bytes) => new(bytes, bytes);

    /// <summary>Returns an array that stays valid. Only bytes in a buffer are copied.</summary>
    public byte[] Keep() => _own ?? Payloads.Copy(Span);
}
