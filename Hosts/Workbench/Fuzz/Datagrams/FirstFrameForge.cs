using ActorUdp.Remote.Internals;
using ActorUdp.Workbench.Fuzz.Engine;
using Google.Protobuf;

namespace ActorUdp.Workbench.Fuzz.Datagrams;

/// <summary>Creates payloads for the first frame of a connection at Akka's TCP port. Most fields are valid.</summary>
internal static class FirstFrameForge
{
    private static readonly string[] _systems = ["shop", "shop", "seed-check", "", "a@b", "a/b", "straße"];
    private static readonly string[] _hosts =
        ["a", "10.0.0.1", "[::1]", "::1", "a\nb", "", "a:1/user", "a#1", "0a1b2c3d.invalid"];

    public static byte[] Next(Random random) => random.Next(10) switch
    {
        0 => PduInternals.OtherNode(random.UInt64()),
        1 => [.. PduInternals.TlsRequired],
        _ => [.. Associate(random), .. random.OneIn(4) ? [] : Number(0x68, random.Around(128_000))],
    };

    private static byte[] Associate(Random random)
    {
        var host = random.OneIn(8) ? random.Bytes(random.Next(20)) : random.Text(_hosts);
        var port = random.OneIn(4) ? 1 : random.Around(9_000);
        byte[] origin = [.. Field(0x0A, random.Text(_systems)), .. Field(0x12, host), .. Number(0x18, port)];
        return Field(0x12, [8, 1, .. Field(0x12, Field(0x0A, origin))]);
    }

    private static byte[] Field(byte tag, byte[] content) => [.. Number(tag, (ulong)content.Length), .. content];

    private static byte[] Number(byte tag, ulong value)
    {
        var field = new byte[1 + CodedOutputStream.ComputeUInt64Size(value)];
        using var output = new CodedOutputStream(field);
        output.WriteRawTag(tag);
        output.WriteUInt64(value);
        return field;
    }
}
