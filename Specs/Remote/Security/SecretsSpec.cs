using ActorUdp.Remote;
using ActorUdp.Security;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>A spec whose nodes have files with secrets.</summary>
public abstract class SecretsSpec : NodesSpec, IDisposable
{
    protected static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);

    protected static readonly string Old = Secret.Create(), New = Secret.Create();

    private protected TempFolder Folder { get; } = new();

    public void Dispose()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static TransportTls TlsOf(RemoteNode node) => NodeWiring.Of(node.System)!.Local.Tls!;

    private protected static IActorRef ActorAt(RemoteNode from, RemoteNode to, TestProbe probe) =>
        from.Provider.ResolveActorRef(probe.Ref.Path.ToStringWithAddress(to.Address));

    private protected static Task Logs(TestProbe log, string text) =>
        log.FishForMessageAsync(line => $"{line}".Contains(text, StringComparison.Ordinal), TimeLimit).AsTask();

    /// <summary>Waits until all connections of a node have these issuers.</summary>
    private protected static Task HasIssuers(RemoteNode node, params string[] names)
    {
        IEnumerable<string> Issuers() => NodeWiring.Of(node.System)!.Local.Core.Security.Issuers().SelectMany(peer => peer);
        return Eventually.Holds(() => Issuers().ToHashSet().SetEquals(names), () => string.Join(", ", Issuers()));
    }

    /// <summary>Writes a node's file, and returns its settings. The node only reads it again in <c>Change</c>.</summary>
    private protected string Write(string node, params string[] secrets)
    {
        File.WriteAllLines(Folder[node], secrets);
        return $"actor-udp.tls {{ secret-file = \"{Folder[node].Replace('\\', '/')}\", refresh-interval = 1 h }}\n";
    }

    private protected void Change(RemoteNode node, params string[] secrets) => Change(node.System.Name, node, secrets);

    private protected void Change(string file, RemoteNode node, params string[] secrets)
    {
        Write(file, secrets);
        TlsOf(node).Refresh();
        TlsOf(node).Refresh();
    }

    private protected RemoteNode Start(string name, string settings, params string[] secrets) =>
        Start(name, Remoting.Udp, Write(name, secrets) + settings);
}
