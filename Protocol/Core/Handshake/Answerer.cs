using System.Text;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>Who has answered a dial, according to its Retry or Welcome. Only a Welcome inside TLS proves that.</summary>
/// <param name="Uid">Its incarnation UID; 0: nobody has answered.</param>
/// <param name="Address">Its address, "host:port". Empty before the end of a TLS handshake.</param>
/// <param name="System">Its actor system. Also empty if it doesn't take Akka's messages.</param>
internal sealed record Answerer(ulong Uid, string Address, string System)
{
    public static Answerer Nobody { get; } = new(0, "", "");

    /// <summary>Whether it has named itself, and doesn't take the messages for a system. A long name is truncated.</summary>
    public bool Lacks(string system) =>
        Address.Length > 0 && System != system[..Math.Min(system.Length, WireText.MaximumShortLength)];

    public static Answerer Of(ulong uid, in HandshakeFields fields) =>
        new(uid, Encoding.UTF8.GetString(fields.Address), Encoding.UTF8.GetString(fields.System));
}
