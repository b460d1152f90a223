using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Endpoints;

/// <summary>A TCP connection that only carries the datagrams of one connection, in one direction. Thread-safe.</summary>
internal interface IShortcutLine : IDisposable
{
    bool IsOpen { get; }

    int DatagramSize { get; }

    /// <summary>Returns false if the line has closed.</summary>
    bool TryWrite(ReadOnlySpan<byte> train, int segment);
}

/// <summary>Opens shortcuts. Thread-safe.</summary>
internal interface IShortcutDialer
{
    /// <summary>Whether this node opens and accepts them.</summary>
    bool IsOn { get; }

    /// <summary>The argument of the <see cref="ShortcutRule"/>.</summary>
    double LeastRate { get; }

    /// <param name="peer">The node.</param>
    /// <param name="connectionId">The ID that it has chosen for the connection.</param>
    /// <returns>Null if it hasn't accepted the line. The task never fails.</returns>
    Task<IShortcutLine?> OpenAsync(PeerAddress peer, ulong connectionId);
}

/// <summary>
/// Does what the <see cref="ShortcutRule"/> says for one peer. Acknowledgements still arrive over UDP, and the route stays there. So
/// whatever goes wrong, the shortcut ends at once, and UDP carries what is missing. Owned by the sender actor.
/// </summary>
internal sealed class Shortcut(OutboundLink link, IShortcutDialer dialer)
{
    private ShortcutRule _rule = new(dialer.LeastRate);
    private IShortcutLine? _line;
    private ulong _connectionId;
    private bool _isLogged;

    /// <summary>Where datagrams go now; null: to the socket.</summary>
    public IShortcutLine? Line => _rule.IsUsed ? _line : null;

    /// <summary>Called in each turn, after the route has decided, and before datagrams are sent.</summary>
    public void Poll(OutboundConnection connection, MonotonicNanos now)
    {
        if (_line is null && !connection.LacksBatches)
            return;
        if (connection.RemoteConnectionId != _connectionId)
        {
            Close();
            _connectionId = connection.RemoteConnectionId;
        }
        var isWell = link.Route.State == RouteState.Udp && link.Route.IsWell(now);
        if (_line is not null && !(isWell && _line.IsOpen))
            Fail(connection, now);
        if (!isWell || !MayUse(connection))
            return;
        Do(_rule.Poll(connection.Transfer, now.Value), connection, now);
        connection.AwaitEmptyFlight(_rule.IsChanging);
    }

    /// <summary>The connection has ended, or the actor stops.</summary>
    public void Close()
    {
        if (_rule.IsUsed)
            link.Connection.LeaveShortcut(link.Services.Clock.Now);
        link.Connection.AwaitEmptyFlight(false);
        CloseLine();
        _rule = new(dialer.LeastRate);
    }

    private bool MayUse(OutboundConnection connection) =>
        connection.Terms.Allows(Features.Shortcuts) && dialer.IsOn && !link.Peer.IsUnadvertised;

    private void Do(ShortcutStep step, OutboundConnection connection, MonotonicNanos now)
    {
        switch (step)
        {
            case ShortcutStep.Dial:
                _ = DialAsync(_rule, _connectionId);
                break;
            case ShortcutStep.Enter:
                connection.EnterShortcut(_line!.DatagramSize, now);
                LogOnce();
                break;
            case ShortcutStep.Leave:
                connection.LeaveShortcut(now);
                CloseLine();
                break;
        }
    }

    private async Task DialAsync(ShortcutRule rule, ulong connectionId)
    {
        // Not on the transport's thread, because sockets call listeners.
        var line = await Task.Run(() => dialer.OpenAsync(link.Peer, connectionId)).ConfigureAwait(false);

        // If the link ends first, the peer closes the line with its own end of the connection.
        if (!link.Post(now => OnDialed(rule, line, now)))
            line?.Dispose();
    }

    private void OnDialed(ShortcutRule rule, IShortcutLine? line, MonotonicNanos now)
    {
        if (rule != _rule)
        {
            line?.Dispose();
            return;
        }
        _line = line;
        if (line is null)
            rule.OnFailed(now.Value);
        else
            rule.OnOpened();
    }

    private void Fail(OutboundConnection connection, MonotonicNanos now)
    {
        if (_rule.IsUsed)
            connection.LeaveShortcut(now);
        connection.AwaitEmptyFlight(false);
        CloseLine();
        _rule.OnFailed(now.Value);
    }

    private void CloseLine()
    {
        _line?.Dispose();
        _line = null;
    }

    private void LogOnce()
    {
        if (_isLogged)
            return;
        _isLogged = true;
        link.Services.Log.Info(
            "Long transfers to {Node} use TCP while that is faster, because one of the two nodes has no batches for UDP.",
            link.Peer.HostAndPort);
    }
}
