namespace ActorUdp.Json;

/// <summary>A message as JSON: in this thread's buffer until it is disposed, or in an array from Newtonsoft.</summary>
internal readonly struct JsonText(JsonOutput? output, byte[]? array) : IDisposable
{
    public ReadOnlySpan<byte> Bytes => array ?? output!.Written;

    public byte[] ToArray() => array ?? Payloads.Copy(Bytes);

    public void Dispose() => output?.Dispose();
}
