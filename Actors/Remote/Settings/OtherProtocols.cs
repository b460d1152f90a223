using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// Notices that the application, or Akka's cluster bootstrap, names a node that differs from this one in its use of TLS. Akka
/// only says that no transport is loaded. Thread-safe.
/// </summary>
internal sealed class OtherProtocols(LocalNode local)
{
    private const string Plain = "akka.tcp", Encrypted = "akka.ssl.tcp";

    private string? _problem;

    /// <summary>The first such node, and what to do; null: there was none.</summary>
    public string? Problem => _problem;

    public Address Check(Address node)
    {
        if (_problem is not null || node.Protocol is not (Plain or Encrypted)
            || local.Provider.Transport.Addresses?.All(own => own.Protocol is Plain or Encrypted && own.Protocol != node.Protocol)
                != true)
        {
            return node;
        }
        var problem =
            $"This node can't reach {node}: {(node.Protocol == Plain ? "only this node uses" : "only that node uses")} TLS. "
            + $"Use TLS on all nodes or on none ({Manual.At("docs/guide/security.md")}).";
        if (Interlocked.CompareExchange(ref _problem, problem, null) is null)
            local.Log.Error("{Problem}", problem);
        return node;
    }
}
