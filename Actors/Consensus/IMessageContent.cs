namespace ActorUdp.Consensus;

/// <summary>
/// A message that writes itself into the send queue, which saves a copy. Implement it with a struct, so that sending allocates
/// nothing.
/// </summary>
public interface IMessageContent
{
    /// <summary>The exact size in bytes.</summary>
    int Size { get; }

    /// <summary>
    /// Writes the message. Other messages to the same peer wait meanwhile, so it must be fast and must not send messages itself.
    /// </summary>
    /// <param name="target">Has <see cref="Size"/> bytes, which are all 0.</param>
    void Write(Span<byte> target);
}

/// <summary>Calls <see cref="IMessageContent.Write"/>.</summary>
internal static class MessageContent
{
    /// <summary>The target may have other data of this process, and an application's content may leave bytes out.</summary>
    public static void Write<TContent>(in TContent content, Span<byte> target)
        where TContent : IMessageContent, allows ref struct
    {
        if (typeof(TContent) != typeof(CopiedContent))
            target.Clear();
        content.Write(target);
    }
}

/// <summary>Content that already is bytes.</summary>
internal readonly ref struct CopiedContent(ReadOnlySpan<byte> bytes) : IMessageContent
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    public int Size => _bytes.Length;

    public void Write(Span<byte> target) => _bytes.CopyTo(target);
}
