using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// The encoded name of a member. Most fit into one vector, which is copied or compared without a call. Immutable.
/// </summary>
internal sealed class EncodedName(byte[] bytes)
{
    // The bytes of a vector.
    private const int Short = 16;

    private readonly Vector128<byte> _start = Vector128.Create((byte[])[.. bytes, .. new byte[Short]]);

    // Selects the bytes of the vector that belong to the name.
    private readonly Vector128<byte> _mask =
        Vector128.LessThan(Vector128<byte>.Indices, Vector128.Create((byte)Math.Min(bytes.Length, Short)));

    public int Length { get; } = bytes.Length;

    /// <summary>Whether a text begins with this name.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Begins(ReadOnlySpan<byte> text) =>
        Length <= Short && text.Length >= Short ? (Vector128.Create(text) & _mask) == _start : BeginsAny(text);

    /// <summary>Writes the name. It may also change the bytes behind it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void CopyTo(Span<byte> target)
    {
        if (Length > Short || !_start.TryCopyTo(target))
            CopyAny(target);
    }

    // Generated code is shorter and faster without these two.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private bool BeginsAny(ReadOnlySpan<byte> text) => text.StartsWith(bytes);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void CopyAny(Span<byte> target) => bytes.CopyTo(target);
}
