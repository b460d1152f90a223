using System.Collections.Concurrent;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The members that run, although none of their ports answers, and whether others say that of this node. Thread-safe.
/// </summary>
internal sealed class UndialableMembers(RemoteRefs refs, IMembers? members)
{
    /// <summary>The system actor of each member that gets the <see cref="Notice"/>.</summary>
    public const string Recipient = "actor-udp-cluster";

    /// <summary>The message that tells a member that it can't be dialed.</summary>
    public const string Notice = "undialable";

    // A notice follows each check, which may wait 5 s for the TCP port.
    private const long Lifetime = 3 * PeerRoute.ProbeInterval;

    // The cluster reports a removal after the member has left its list.
    private const long KeptAfterRemoval = 300 * MonotonicNanos.PerSecond;

    private readonly LocalNode _local = refs.Local;
    private readonly ConcurrentDictionary<PeerAddress, Finding> _others = new();

    // The members that have said that they can't dial this node.
    private readonly ConcurrentDictionary<PeerAddress, Finding> _witnesses = new();

    private long Now => _local.Clock.Now.Value;

    /// <summary>A process answers on a detour, and at none of the ports of its address.</summary>
    public void Add(PeerAddress name, AkkaUid uid)
    {
        if (FindMember(name) is not { } member || member.Uid != uid)
            return;
        Note(_others, name, member);
        refs.ActorAt(member.Address, RemotingInternals.Guardian, Recipient).Tell(Notice, _local.Core.Supervisor);
    }

    /// <summary>A process answers at the address.</summary>
    public void Remove(PeerAddress name)
    {
        // Each turn of a sender calls this, and a removal takes a lock.
        if (Contains(name))
            _others.TryRemove(name, out _);
    }

    public void OnNotice(Address sender)
    {
        if (AkkaAddresses.TryToPeer(sender, out var name) && FindMember(name) is { } member)
            Note(_witnesses, name, member);
    }

    /// <summary>Whether the ports at an address were closed while its member ran.</summary>
    public bool Contains(PeerAddress name) => _others.ContainsKey(name);

    /// <summary>
    /// Whether a member may run behind closed ports. If this node can't be dialed, a member with the same fault can't show
    /// that it runs.
    /// </summary>
    public bool MayRun(OutboundLink link)
    {
        if (Contains(link.Peer))
            return true;
        if (link.Connection.RemoteUid != 0 || FindMember(link.Peer) is null)
            return false;

        // A flow shows that before the first notice does.
        return Current(_witnesses) is not null
            || _local.Inbound.Any(dialer => dialer is { Connection.Peer.IsOverFlow: true, HasOwnFlow: false });
    }

    public IEnumerable<Problem> Problems()
    {
        const string Harm = "Two such members can't reach each other, and are downed.";
        if (Current(_witnesses) is { } witnesses)
        {
            yield return Problem.Warning(
                NodeProblemKind.NotDialable,
                $"{witnesses} can't dial this node at {_local.DefaultAddress}. {Harm} Check its public-hostname and firewall.");
        }
        if (Current(_others) is { } others)
        {
            yield return Problem.Warning(
                NodeProblemKind.NotDialable,
                $"This node can't dial {others}. {Harm} Check public-hostname and the firewall there.");
        }
    }

    private MemberFacts? FindMember(PeerAddress name) => members?.Members.FirstOrDefault(
        member => AkkaAddresses.TryToPeer(member.Address, out var own) && own == name);

    private void Note(ConcurrentDictionary<PeerAddress, Finding> table, PeerAddress name, MemberFacts member)
    {
        table[name] = new(member.Address, Now);
        foreach (var old in table.Where(entry => Now - entry.Value.At > KeptAfterRemoval))
            table.TryRemove(old);
    }

    private NodeNames? Current(ConcurrentDictionary<PeerAddress, Finding> table) =>
        NodeNames.Of(table.Values.Where(finding => Now - finding.At < Lifetime).Select(finding => finding.Member));

    private sealed record Finding(Address Member, long At);
}
