namespace ActorUdp.Protocol;

/// <summary>Who must answer a dial. The default value accepts any node.</summary>
/// <param name="Address">The address that the listener must have, "host:port"; null: any.</param>
/// <param name="Uid">The only process that may answer, because datagrams of that process have shown the way; 0: any.</param>
/// <param name="IsOverFlow">Whether the connection uses a flow that the listener has opened.</param>
internal readonly record struct Addressee(string? Address = null, ulong Uid = 0, bool IsOverFlow = false);
