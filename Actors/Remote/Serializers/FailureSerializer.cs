using Akka.Remote.Serialization;
using Akka.Serialization;
using Google.Protobuf;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Akka's serializer for its own messages, which loses most exceptions in a <see cref="Status.Failure"/>. This class adds such a
/// cause as JSON, in a field of Protobuf that Akka skips. Thread-safe.
/// </summary>
internal sealed class FailureSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    // Far from the numbers that Akka may give to new fields.
    private const int CauseField = 1_000;

    private readonly MiscMessageSerializer _akkas = new(system);

    public override int Identifier => _akkas.Identifier;

    private string FailureManifest => field ??= _akkas.Manifest(new Status.Failure(null));

    private FastJsonSerializer? Json =>
        SerializerInternals.SerializersByName(system.Serialization)?.GetValueOrDefault("json") as FastJsonSerializer;

    public override string Manifest(object o) => _akkas.Manifest(o);

    public override byte[] ToBinary(object obj)
    {
        var bytes = _akkas.ToBinary(obj);
        if (obj is not Status.Failure { Cause: { } cause } || Json?.TryWriteCause(cause) is not { } json)
            return bytes;
        using var all = new MemoryStream();
        all.Write(bytes);
        WriteField(all, CauseField, UnsafeByteOperations.UnsafeWrap(json));
        return all.ToArray();
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (manifest != FailureManifest || FindField(bytes, CauseField) is not { } json)
            return _akkas.FromBinary(bytes, manifest);
        if (Json?.TryReadCause(json.ToByteArray()) is not { } cause)
            return _akkas.FromBinary(bytes, manifest);

        // Akka would create the cause again, and may fail for it.
        var state = FindField(bytes, JsonInternals.StateOfFailure) ?? ByteString.Empty;
        using var withoutCause = new MemoryStream();
        WriteField(withoutCause, JsonInternals.CauseOfFailure, ByteString.Empty);
        WriteField(withoutCause, JsonInternals.StateOfFailure, state);
        return new Status.Failure(cause, ((Status.Failure)_akkas.FromBinary(withoutCause.ToArray(), manifest)).State);
    }

    private static ByteString? FindField(byte[] bytes, int number)
    {
        using var input = new CodedInputStream(bytes);
        while (!input.IsAtEnd)
        {
            if (input.ReadTag() == WireFormat.MakeTag(number, WireFormat.WireType.LengthDelimited))
                return input.ReadBytes();
            input.SkipLastField();
        }
        return null;
    }

    private static void WriteField(Stream target, int number, ByteString content)
    {
        using var output = new CodedOutputStream(target, leaveOpen: true);
        output.WriteTag(number, WireFormat.WireType.LengthDelimited);
        output.WriteBytes(content);
    }
}
