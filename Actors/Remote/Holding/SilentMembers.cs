using ActorUdp.Protocol;

namespace ActorUdp.Remote.Holding;

/// <summary>The members whose process doesn't respond to the transport, or was replaced. Thread-safe.</summary>
/// <param name="members">The members.</param>
/// <param name="onChange">Gets the change of their number.</param>
internal sealed class SilentMembers(IMembers members, Action<int> onChange)
{
    private readonly Lock _lock = new();
    private volatile MemberFacts[] _silent = [];
    private volatile IReadOnlyList<MemberFacts>? _checked;

    public bool Contains(Address address) => Array.Exists(_silent, member => member.Address == address);

    /// <summary>A process has become silent. Nothing happens if it isn't a member.</summary>
    public void Add(PeerAddress name, AkkaUid uid)
    {
        var member = members.Members.FirstOrDefault(
            one => one.Uid == uid && AkkaAddresses.TryToPeer(one.Address, out var own) && own == name);
        if (member is not null)
            Change(silent => silent.Where(other => other.Uid != uid).Append(member));
    }

    public void Remove(AkkaUid uid) => Change(silent => silent.Where(member => member.Uid != uid));

    public void Remove(Address address) => Change(silent => silent.Where(member => member.Address != address));

    /// <summary>Forgets those that the cluster has removed. That is cheap unless the members have changed.</summary>
    public void ForgetRemoved()
    {
        var current = members.Members;
        if (ReferenceEquals(current, _checked))
            return;
        Change(silent => silent.Where(member => current.Any(other => other.Uid == member.Uid)));
        _checked = current;
    }

    private void Change(Func<MemberFacts[], IEnumerable<MemberFacts>> change)
    {
        using var locked = _lock.EnterScope();
        var before = _silent;
        _silent = [.. change(before)];
        _checked = null;
        onChange(_silent.Length - before.Length);
    }
}
