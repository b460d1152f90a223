namespace ActorUdp.Remote.Messages;

/// <summary>
/// A connection that shows that a process runs. Its owner adds it to the <see cref="Associations"/>, and removes it.
/// </summary>
/// <param name="local">This node's address.</param>
/// <param name="remote">The address of the other actor system.</param>
/// <param name="uid">Its process; 0 for a connection of Akka's own remoting, which doesn't say.</param>
/// <param name="isInbound">Whether the other system has dialed.</param>
internal sealed class Tie(Address local, Address remote, ulong uid, bool isInbound)
{
    public Address Local => local;

    public Address Remote => remote;

    public ulong Uid => uid;

    public bool IsInbound => isInbound;

    /// <summary>
    /// Tells the owner that another connection has found the process ended, and whether by its goodbye. Any thread may call it.
    /// </summary>
    public Action<bool>? OnEnded { get; init; }
}

/// <summary>
/// Decides about all events that say whether a peer is there. The rule: an address is associated while it has a
/// <see cref="Tie"/>, and then until the messages that have arrived from there are delivered. Thread-safe.
/// </summary>
/// <remarks>
/// There are three kinds of ties: the connections over UDP that this node has dialed (<c>LinkTies</c>), those that peers have
/// dialed (<c>DialerTie</c>), and the TCP connections of Akka's own remoting (<see cref="TcpEvents"/>). Each ends at the latest
/// when its peer has been silent for too long, so nothing remains of a peer that never says goodbye.
/// </remarks>
/// <param name="publish">Called under a lock, so that the events have the order of the changes.</param>
/// <param name="afterDelivery">Calls an action when the messages that have arrived from an address are delivered.</param>
internal sealed class Associations(Action<AssociationEvent> publish, Action<Address, Action> afterDelivery)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Address, Association> _all = [];

    public bool Contains(Address remote)
    {
        lock (_lock)
            return _all.ContainsKey(remote);
    }

    public void Add(Tie tie)
    {
        using var locked = _lock.EnterScope();
        if (!_all.TryGetValue(tie.Remote, out var association))
        {
            association = new();
            _all[tie.Remote] = association;
        }

        // Akka, too, takes another UID for a restart. Programs must forget the last process before they hear from the new one.
        var isNewProcess = association.HasOnlyOthersThan(tie.Uid);
        var isFirst = association.Ties is [];
        association.Ties.Add(tie);
        if (!isFirst && !isNewProcess)
            return;
        AnnounceEnd(association);
        Announce(association, tie);
    }

    /// <summary>Adds a tie that causes no event, if its address is associated.</summary>
    public void Prolong(Tie tie)
    {
        lock (_lock)
            _all.GetValueOrDefault(tie.Remote)?.Ties.Add(tie);
    }

    /// <summary>Has no effect if the tie isn't there.</summary>
    public void Remove(Tie tie)
    {
        lock (_lock)
        {
            if (!_all.TryGetValue(tie.Remote, out var association) || !association.Ties.Remove(tie))
                return;
            if (association.Ties is not [])
                return;
            association.LastTie = tie;
        }
        afterDelivery(tie.Remote, () => EndAfter(tie));
    }

    /// <summary>
    /// The process that has answered at an address has ended. Its other connections needn't wait for their timeouts.
    /// </summary>
    public void OnEnded(Address remote, ulong uid, bool hasSaidGoodbye)
    {
        List<Tie> ended;
        lock (_lock)
            ended = _all.GetValueOrDefault(remote)?.Ties.FindAll(tie => tie.Uid == uid) ?? [];
        ended.ForEach(tie => tie.OnEnded?.Invoke(hasSaidGoodbye));
    }

    /// <summary>Publishes events about an attempt that has failed, unless the peer is there anyway.</summary>
    /// <returns>Whether they are published.</returns>
    public bool OnFailed(params ReadOnlySpan<AssociationEvent> events)
    {
        using var locked = _lock.EnterScope();
        if (_all.ContainsKey(events[0].RemoteAddress))
            return false;
        foreach (var happened in events)
            publish(happened);
        return true;
    }

    /// <summary>Publishes the error of a connection, unless the peer has another one.</summary>
    public void OnError(Tie tie, AssociationErrorEvent error)
    {
        using var locked = _lock.EnterScope();
        var ties = _all.GetValueOrDefault(tie.Remote)?.Ties ?? [];
        if (ties.TrueForAll(other => other == tie))
            publish(error);
    }

    /// <summary>
    /// A test disconnects the systems with a host and port, or lets them connect again. Their connections stay.
    /// </summary>
    public void Pretend(PeerAddress name, bool isAssociated)
    {
        using var locked = _lock.EnterScope();
        var named = _all.Where(entry => AkkaAddresses.TryToPeer(entry.Key, out var other) && other == name);
        foreach (var (_, association) in named.ToArray())
        {
            if (!isAssociated)
                AnnounceEnd(association);
            else if (association is { Announced: null, Ties: [var first, ..] })
                Announce(association, first);
        }
    }

    /// <summary>This node shuts down.</summary>
    public void EndAll()
    {
        using var locked = _lock.EnterScope();
        Association[] all = [.. _all.Values];
        _all.Clear();
        Array.ForEach(all, AnnounceEnd);
    }

    private void EndAfter(Tie last)
    {
        using var locked = _lock.EnterScope();
        if (_all.GetValueOrDefault(last.Remote) is not { Ties: [] } association || association.LastTie != last)
            return;
        _all.Remove(last.Remote);
        AnnounceEnd(association);
    }

    private void Announce(Association association, Tie tie)
    {
        var began = new AssociatedEvent(tie.Local, tie.Remote, tie.IsInbound);
        association.Announced = began;
        publish(began);
    }

    private void AnnounceEnd(Association association)
    {
        if (association.Announced is not { } began)
            return;
        association.Announced = null;
        publish(new DisassociatedEvent(began.LocalAddress, began.RemoteAddress, began.IsInbound));
    }

    private sealed class Association
    {
        public List<Tie> Ties { get; } = [];

        /// <summary>The one whose removal has last left no tie.</summary>
        public Tie? LastTie { get; set; }

        /// <summary>The event that no <see cref="DisassociatedEvent"/> has followed yet.</summary>
        public AssociatedEvent? Announced { get; set; }

        public bool HasOnlyOthersThan(ulong uid)
        {
            if (uid == 0 || Ties.Exists(tie => tie.Uid == uid))
                return false;
            return Ties.Exists(tie => tie.Uid != 0);
        }
    }
}
