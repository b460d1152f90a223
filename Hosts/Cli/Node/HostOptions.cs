using System.Net;

namespace ActorUdp.Cli.Node;

/// <summary>The options of the node that a verb runs.</summary>
internal sealed record HostOptions
{
    /// <summary>The name of the node. Null: the name in the configuration, or <see cref="DefaultName"/> if it has none.</summary>
    public string? Name { get; init; }

    public required string DefaultName { get; init; }

    /// <summary>A HOCON file with a section <c>actor-udp</c>, or null.</summary>
    public string? ConfigFile { get; init; }

    /// <summary>
    /// The address to listen on. Null: a node uses its configuration. A client uses any free port, and doesn't advertise an
    /// address.
    /// </summary>
    public PeerAddress? Listen { get; init; }

    public string? ClusterId { get; init; }

    /// <summary>A folder with tls.crt, tls.key and ca.crt, which turns TLS on. Null: the configuration applies.</summary>
    public string? TlsFolder { get; init; }

    /// <summary>HTTP headers for gateways, or null.</summary>
    public WebHeaderCollection? Headers { get; init; }

    /// <summary>
    /// HOCON that overrides the file. Each line ends with a line feed, for example <c>actor-udp.key = value</c>.
    /// </summary>
    public string Settings { get; init; } = "";

    /// <summary>
    /// Whether to use UDP behind a service mesh, too, unless the file chooses a path. Only for verbs that carry no data.
    /// </summary>
    public bool PrefersUdp { get; init; }

    /// <summary>
    /// Whether the node only connects to others. They send their answers to the address that its datagrams come from.
    /// </summary>
    public bool IsClient { get; init; }
}
