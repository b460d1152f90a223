using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Deadline = ActorUdp.Protocol.Deadline;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Makes a connection that a peer has dialed a <see cref="Tie"/>, from its first message of Akka until the process has ended or
/// is given up. While the connection uses TCP, that connection is the tie. Owned by the receiver actor, unless a member says
/// otherwise.
/// </summary>
internal sealed class DialerTie
{
    private readonly InboundLink _link;
    private readonly Associations _associations;
    private readonly Tie _tie;
    private readonly DialerPort _port;
    private readonly long _giveUpTimeout;
    private bool _isAdded;

    // Only datagrams after this time show that the process runs.
    private long _doubtedUntil = long.MinValue;

    // Whether the goodbye on another connection has caused the doubt. It can overtake the last datagrams of this one.
    private volatile bool _awaitsGoodbye;

    private DialerTie(LocalNode local, InboundLink link, Associations associations, Address remote)
    {
        _link = link;
        _associations = associations;
        _tie = new(local.DefaultAddress, remote, link.Connection.Peer.Uid, isInbound: true) { OnEnded = OnEnded };
        _port = new(local, link, () => OnEnded(hasSaidGoodbye: false));
        _giveUpTimeout = MonotonicNanos.ToNanos(local.Settings.GiveUpTimeout);
        OnTurn(local.Clock.Now);
    }

    /// <returns>Null if the dialer doesn't name a valid address.</returns>
    public static DialerTie? Create(LocalNode local, InboundLink link, Associations associations)
    {
        var system = link.Connection.Peer.System;
        var isValidName = system is not [] && system.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_');
        if (!isValidName || link.Peer.IsUnadvertised)
            return null;
        var text = $"{local.DefaultAddress.Protocol}://{system}@{link.Peer.HostAndPort}";
        return Address.TryParse(text, out var remote) ? new(local, link, associations, remote) : null;
    }

    /// <returns>When it needs another turn, or <see cref="Deadline.Never"/>.</returns>
    public long OnTurn(MonotonicNanos now)
    {
        var heardAt = _link.Connection.HeardAt.Value;
        var doubtedUntil = Volatile.Read(ref _doubtedUntil);
        if (_isAdded && _awaitsGoodbye && now.Value < doubtedUntil)
            return doubtedUntil;
        var mayRun = heardAt > doubtedUntil && now.Value - heardAt < _giveUpTimeout;
        var isTie = mayRun && !_link.Path.IsTcp;
        if (isTie && !_isAdded)
            _associations.Add(_tie);
        else if (_isAdded && !isTie)
            Release();
        _isAdded = isTie;
        return isTie ? Math.Min(heardAt + _giveUpTimeout, _port.OnTurn(now.Value)) : Deadline.Never;
    }

    /// <summary>
    /// The process has ended, or has replaced the connection. If that is wrong, its later datagrams show it. Any thread.
    /// </summary>
    public void OnEnded(bool hasSaidGoodbye)
    {
        _awaitsGoodbye = hasSaidGoodbye;
        var inFlight = MonotonicNanos.ToNanos(_link.Services.Settings.HeartbeatInterval);
        Volatile.Write(ref _doubtedUntil, _link.Services.Clock.Now.Value + inFlight);
        _link.Wake();
    }

    /// <summary>The last turn is over. The messages may still wait when their TCP connection closes.</summary>
    public void HoldUntilReleased()
    {
        if (!_isAdded && _link.Connection.IsClosedByPeer)
            _associations.Prolong(_tie);
    }

    /// <summary>After the last turn, any thread may call it.</summary>
    public void Release()
    {
        _port.Close();
        _associations.Remove(_tie);
    }
}
