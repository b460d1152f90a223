namespace ActorUdp.Workbench.Bench.Subjects.Actors;

/// <summary>
/// Different names of 127.0.0.1. Their numbers are decimal, octal or hexadecimal, also with leading zeros. For ActorUdp, each
/// name is another peer with its own actor, socket and connection, although all are the same node.
/// </summary>
internal static class LoopbackNames
{
    private static readonly string[] _loopback = ["127", "0177", "00177", "0x7f", "0x07f", "0x007f"];
    private static readonly string[] _zero = ["0", "00", "000", "0x0", "0x00", "0x000"];
    private static readonly string[] _one = ["1", "01", "001", "0x1", "0x01", "0x001"];

    /// <summary>The first one is the usual one.</summary>
    public static string[] All { get; } =
        [.. from a in _loopback from b in _zero from c in _zero from d in _one select $"{a}.{b}.{c}.{d}"];
}
