using ActorUdp.Security;

namespace ActorUdp.Compatibility;

/// <summary>How a node is started. The specs write it as words such as <c>tcp</c> or <c>port=9000</c>.</summary>
internal sealed class NodeOptions(IReadOnlyList<string> words)
{
    public int Port => int.Parse(Value("port") ?? "0");

    /// <summary>The limit for streams that the node sends, in bytes per second.</summary>
    public long StreamRateLimit => long.Parse(Value("rate") ?? $"{1L << 40}");

    /// <summary>A folder for everything that the node writes.</summary>
    public string Folder => Value("folder") ?? throw new ArgumentException("the folder is missing");

    public bool UsesTcp => words.Contains("tcp");

    /// <summary>Further settings of a member of a cluster.</summary>
    public string Hocon => Value("hocon") ?? "";

    public bool Compresses => words.Contains("compression");

    public bool Traces => words.Contains("traces");

    /// <summary>Whether messages between actors are fast messages.</summary>
    public bool IsFast => words.Contains("fast");

    /// <summary>Whether the node has <c>fast-failover</c>, and no other intervals than that brings.</summary>
    public bool HasFastFailover => words.Contains("failover");

    public int FastFailoverPort => int.Parse(Value("failover-port") ?? "0");

    /// <summary>Whether peers reach the node through a gateway.</summary>
    public bool HasGateway => words.Contains("gateway");

    /// <summary>Whether the node only sends messages to sharded entities, and has none.</summary>
    public bool IsClient => words.Contains("client");

    /// <summary>The secret for resets; empty for the default.</summary>
    public string Secret => Value("secret") ?? "";

    /// <summary>The file with the secret for TLS; empty for none.</summary>
    public string SecretFile => Value("secret-file") ?? "";

    /// <summary>The address of a member of the cluster; null: the node forms a new cluster.</summary>
    public string? Seed => Value("seed");

    /// <summary>Null: the node uses no TLS.</summary>
    public TlsOptions? Tls => Value("tls") is { } folder ? TlsOptions.FromFolder(folder) : null;

    private string? Value(string key) =>
        words.FirstOrDefault(word => word.StartsWith($"{key}=", StringComparison.Ordinal))?[(key.Length + 1)..];
}
