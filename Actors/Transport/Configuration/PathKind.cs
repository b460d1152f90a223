namespace ActorUdp.Configuration;

/// <summary>How datagrams may travel to other nodes (key <c>path</c>).</summary>
public enum PathKind
{
    /// <summary>
    /// Like <see cref="PreferUdp"/>, but only over TCP where UDP would bypass a protection: a service mesh, or a transport or
    /// adapter of the application. The members of a cluster also use TCP while one of them lacks ActorUdp.
    /// </summary>
    Auto,

    /// <summary>Only over UDP.</summary>
    Udp,

    /// <summary>Only over TCP.</summary>
    Tcp,

    /// <summary>Over UDP, and over TCP while a peer doesn't respond over UDP.</summary>
    PreferUdp,
}
