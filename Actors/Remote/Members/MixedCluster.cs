using ActorUdp.Configuration;
using Akka.Cluster;

namespace ActorUdp.Remote.Members;

/// <summary>
/// Keeps the members on TCP while one of them lacks ActorUdp. After an outage, UDP recovers sooner than TCP. The member that was
/// cut off would then only miss that one, and Akka's resolver would down both. <see cref="ClusterPeers"/> updates it.
/// </summary>
internal sealed class MixedCluster(LocalNode local, RemotePeers peers)
{
    private HashSet<UniqueAddress> _lacking = [];

    // Those that the log has named.
    private HashSet<UniqueAddress> _named = [];
    private volatile HashSet<PeerAddress> _overTcp = [];

    /// <summary>Whether messages to a node use TCP if they can. Any thread.</summary>
    public bool PrefersTcp(PeerAddress node) => _overTcp is { Count: > 0 } members && members.Contains(node);

    /// <param name="others">All other members.</param>
    public void Update(IReadOnlyCollection<UniqueAddress> others)
    {
        if (local.Settings.Path != PathKind.Auto || !local.HasTcp)
            return;
        _lacking = [.. others.Where(Lacks)];
        Report();
        HashSet<PeerAddress> overTcp = [];
        foreach (var member in _lacking.Count > 0 ? others : [])
        {
            if (AkkaAddresses.TryToPeer(member.Address, out var name))
                overTcp.Add(name);
        }
        var changed = overTcp.ToHashSet();
        changed.SymmetricExceptWith(_overTcp);
        _overTcp = overTcp;
        foreach (var name in changed)
            local.Outbound.Find(name)?.Wake();
    }

    // Only an answer changes what is known. Silence doesn't.
    private bool Lacks(UniqueAddress member) => peers.Find(member.Address)?.Snapshot switch
    {
        { UsesAkkaRemote: true } => true,
        { IsConnected: true } => false,
        _ => _lacking.Contains(member),
    };

    private void Report()
    {
        if (_named.Overlaps(_lacking) || _named.Count + _lacking.Count == 0)
            return;
        _named = _lacking;
        if (NodeNames.Of(_lacking.Select(member => member.Address)) is not { } names)
        {
            local.Log.Info("No member lacks ActorUdp any more. Messages between the members change to UDP.");
            return;
        }
        var patience = local.Settings.BusyNodePatience > TimeSpan.Zero
            ? " actor-udp.busy-node-patience waits for that, too, because TCP needs the thread pool."
            : "";
        local.Log.Info(
            "The members use TCP until all of them have ActorUdp. This node waits for {Members}.{Features}", names, patience);
    }
}
