using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Newtonsoft.Json;

namespace ActorUdp.Remote.Serializers;

/// <summary>Akka's JSON of a message, which is corrected from its beginning to its end. Owned by one thread.</summary>
/// <param name="akkas">The text. Elements and parts must be from a document that was parsed from this memory.</param>
internal sealed class CorrectedText(ReadOnlyMemory<byte> akkas)
{
    private readonly JsonCorrections _corrections = new();

    public ReadOnlyMemory<byte> Akkas => akkas;

    public bool IsChanged => _corrections.Count > 0;

    /// <summary>Returns Akka's text with the corrections behind it.</summary>
    public byte[] ToMessage() => _corrections.AppendTo(akkas.Span);

    public int StartOf(JsonElement json) => OffsetOf(JsonMarshal.GetRawUtf8Value(json));

    public int EndOf(JsonElement json) => StartOf(json) + JsonMarshal.GetRawUtf8Value(json).Length;

    public void Insert(int offset, string text) => _corrections.Add(offset, 0, Encoding.UTF8.GetBytes(text));

    public void InsertMember(JsonElement owner, int offset, string name, ReadOnlySpan<byte> value)
    {
        // Newtonsoft accepts a comma before the end of an object.
        byte[] member = [.. Encoding.UTF8.GetBytes(JsonConvert.ToString(name)), (byte)':', .. value];
        _corrections.Add(offset, 0, offset == StartOf(owner) + 1 ? [.. member, (byte)','] : [(byte)',', .. member]);
    }

    /// <summary>Replaces a part before those that have been corrected since its beginning.</summary>
    public void ReplaceEarlier(int start, int end, string text) =>
        _corrections.AddEarlier(start, end - start, Encoding.UTF8.GetBytes(text));

    public void Remove(int start, int end) => _corrections.Add(start, end - start, []);

    public void Replace(JsonElement json, string text) => Replace(json, Encoding.UTF8.GetBytes(text));

    public void Replace(JsonElement json, byte[] text) => Replace(JsonMarshal.GetRawUtf8Value(json), text);

    public void Replace(ReadOnlySpan<byte> part, byte[] text) => _corrections.Add(OffsetOf(part), part.Length, text);

    private int OffsetOf(ReadOnlySpan<byte> part) =>
        (int)Unsafe.ByteOffset(in MemoryMarshal.GetReference(akkas.Span), in MemoryMarshal.GetReference(part));
}
