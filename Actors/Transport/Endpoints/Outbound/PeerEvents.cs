using ActorUdp.Configuration;
using ActorUdp.Protocol;

namespace ActorUdp.Endpoints;

/// <summary>
/// Publishes the events of a connection to the event stream, and completes the tasks that wait for them. Owned by the sender
/// actor; any thread may read its properties.
/// </summary>
internal sealed class PeerEvents(OutboundLink link, InboundLinks inbound, RefusedPeers refused)
{
    // The same failure repeats with each dial.
    private string? _lastFailure;

    // The trial whose result is in the log.
    private BatchTrial? _reportedBatches;
    private bool _keepsTcp;

    /// <summary>The peer's node name; empty before the first connection.</summary>
    public string NodeName { get; private set; } = "";

    /// <summary>Whether the peer has said that it shuts down, and isn't back.</summary>
    public bool HasShutDown { get; private set; }

    private PeerAddress Peer => link.Name;

    /// <param name="happened">The event.</param>
    /// <param name="refusal">Why datagrams can't be sent, if that is known.</param>
    public void Publish(in ConnectionEvent happened, Refusal? refusal)
    {
        link.AkkaLink?.OnEvent(happened);
        if (happened.Kind is ConnectionEventKind.Restarted or ConnectionEventKind.Connected or ConnectionEventKind.Reachable)
            link.Waits.ForgetUnavailable();
        switch (happened.Kind)
        {
            case ConnectionEventKind.Connected:
                NodeName = happened.Text;
                HasShutDown = false;
                refused.OnConnected(link.Peer, isInbound: false);
                Publish(new PeerConnected(Peer, happened.PeerUid, happened.Text));
                link.Waits.SetUnavailable(null);
                _lastFailure = null;
                break;
            case ConnectionEventKind.Reachable:
                Publish(new PeerReachable(Peer));
                link.Waits.SetUnavailable(null);
                break;
            case ConnectionEventKind.Restarted:
                Publish(new PeerRestarted(Peer, happened.OldUid, happened.PeerUid));
                break;
            case ConnectionEventKind.Unreachable:
                Unreachable(happened.Unreachable, refusal);
                break;
            case ConnectionEventKind.Rejected:
                OnRejected(happened);
                break;
            case ConnectionEventKind.TlsFailed:
                OnTlsFailed(happened.TlsFailure!);
                break;
            case ConnectionEventKind.Undelivered:
                OnUndelivered(happened);
                break;
            case ConnectionEventKind.Watermark:
                Publish(new Watermark(
                    Peer, ChannelKinds.Of(happened.Lane), happened.IsHighWatermark ? WatermarkLevel.High : WatermarkLevel.Low));
                break;
            case ConnectionEventKind.ClosedByPeer:
                HasShutDown = happened.Close == CloseReason.Shutdown;
                Publish(new PeerClosed(Peer, happened.Close));
                SetUnavailable(UnavailableReason.Closed, $" ({happened.Close})");
                break;
        }
    }

    /// <summary>Called after each turn. A repeated Reject raises no event, but shows that the peer still answers.</summary>
    public void NoteRejection()
    {
        if (!link.Connection.PollRejection(out var rejected))
            return;
        if (rejected.Text == OutboundConnection.BlockedHere)
            link.AkkaLink?.OnBlockedProcessAnswered();
        if (rejected.Reject != RejectReason.ShuttingDown)
            refused.Add(link.Peer, link.IsRequested, TextOf(rejected), rejected.Reject);
    }

    /// <summary>Called after each turn. A repeated failure isn't worth another warning.</summary>
    public void NoteLostBatches()
    {
        if (link.Connection.Batches is not { } batches || batches.AreLost == (batches == _reportedBatches))
            return;
        _reportedBatches = batches.AreLost ? batches : null;
        if (!batches.AreLost)
        {
            link.Services.Log.Info("Datagrams to {Node} leave in batches again.", Peer.HostAndPort);
            return;
        }
        var level = batches.HasFailedAgain ? LogLevel.InfoLevel : LogLevel.WarningLevel;
        link.Services.Log.Log(level, null, ReasonText.OfBatches(Peer.HostAndPort));
    }

    /// <summary>Logs when TCP has proved to be faster than UDP, and when it no longer is.</summary>
    public void NoteChoice()
    {
        if (link.Rates is not { } rates || rates.KeepsTcp == _keepsTcp)
            return;
        _keepsTcp = rates.KeepsTcp;
        link.Services.Log.Info(ReasonText.OfChoice(Peer.HostAndPort, rates));
    }

    /// <summary>Notes for the health check that a TLS handshake has failed, on any path.</summary>
    public void NoteTlsFailure(string cause) =>
        refused.Add(link.Peer, link.IsRequested, $"{ReasonText.Of(UnavailableReason.TlsFailed, link.Label)}: {cause}");

    /// <param name="refusal">Why datagrams are refused; null: nobody listens.</param>
    public void SetRefused(Refusal? refusal) => link.Waits.SetUnavailable(
        new(
            Peer,
            refusal?.Reason ?? UnavailableReason.Refused,
            refusal?.Text ?? ReasonText.Of(UnavailableReason.Refused, link.Label)));

    private string TextOf(in ConnectionEvent rejected) => rejected.Text switch
    {
        OutboundConnection.BlockedHere => $"this node has quarantined {link.Label}",
        OldRelease.OfListener => $"this node refuses {link.Label} ({rejected.Reject}): {rejected.Text}",
        _ => $"{ReasonText.Of(UnavailableReason.Rejected, link.Label)} ({rejected.Reject}). "
            + $"Its answer: {SettingKind.Quote(rejected.Text)}",
    };

    private void SetUnavailable(UnavailableReason reason, string detail) =>
        link.Waits.SetUnavailable(new(Peer, reason, ReasonText.Of(reason, link.Label) + detail));

    private void OnUndelivered(in ConnectionEvent happened)
    {
        if (happened.Count > 0)
        {
            link.Services.Counters.Count(happened.Undelivered, happened.Count);
            Publish(new MessagesUndelivered(Peer, happened.Count, happened.Bytes, happened.Undelivered));

            // Akka's remoting logs the losses of the links that it uses, with the address of their actor system.
            if (link.AkkaLink?.IsUsed != true)
                LogLoss(happened);
        }
        link.Waits.OnDrained(false);
    }

    private void LogLoss(in ConnectionEvent happened)
    {
        var losses = link.Services.Losses;
        if (link.Services.IsShuttingDown)
            losses.AddLeft(link.Label, happened.Count);
        else
            losses.Report(LogLevel.WarningLevel, ReasonText.Of(happened.Undelivered, link.Label), happened.Count);
    }

    private void OnRejected(in ConnectionEvent happened)
    {
        link.Services.Counters.Count(happened.Reject);
        Publish(new PeerRejected(Peer, happened.Reject, happened.Text));
        var rejection = TextOf(happened);

        // A client that can't be dialed may claim any address. Then no message waits for long.
        var isWrongAddress = happened.Reject == RejectReason.WrongAddress && link.AkkaLink is not null;
        var messagesWait = happened.Reject == RejectReason.TlsMismatch || (isWrongAddress && inbound.DialersAt(link.Peer) is []);

        // Akka's remoting logs the reason with the first message that isn't delivered, but not for a node's attempts to join.
        var isLoggedLater = link.Services.Remoting is not null && happened.Reject != RejectReason.VersionMismatch;
        if (messagesWait)
            WarnOnce(happened.Text, "{Problem} Messages wait, and the next attempt follows soon.", rejection + ".");
        else if (!isLoggedLater && happened.Reject != RejectReason.ShuttingDown)
            WarnOnce(happened.Text, "{Problem}.", rejection);
        link.Waits.SetUnavailable(new PeerUnavailableException(Peer, UnavailableReason.Rejected, rejection, happened.Reject));
    }

    private void OnTlsFailed(SecureExchangeFailure failure)
    {
        link.Services.Counters.Count(failure.Problem);
        Publish(new TlsFailed(Peer, IsInbound: false, failure.Problem, failure.Text));
        WarnOnce(
            failure.Text, "The TLS handshake with {Node} failed: {Cause} Messages to it wait, and the next attempt follows soon.",
            link.Label, failure.Text);

        // The peer itself may still answer: anyone can begin a handshake in its place.
        if (link.Connection.State != OutboundState.Established)
        {
            NoteTlsFailure(failure.Text);
            SetUnavailable(UnavailableReason.TlsFailed, $": {failure.Text}");
        }
    }

    private void WarnOnce(string problem, string format, params object[] arguments)
    {
        // Whoever waits for the connection gets the reason as an exception.
        if (problem != _lastFailure && !link.Waits.IsAwaited)
        {
            _lastFailure = problem;
            link.Services.Log.Warning(format, arguments);
        }
    }

    private void Unreachable(UnreachableReason because, Refusal? refusal)
    {
        var reason = because switch
        {
            UnreachableReason.Refused => refusal?.Reason ?? UnavailableReason.Refused,
            UnreachableReason.Timeout => UnavailableReason.Timeout,
            UnreachableReason.Silent => UnavailableReason.Silent,
            _ => UnavailableReason.Closed,
        };
        Publish(new PeerUnreachable(Peer, reason));
        var limit = link.Services.Settings.HandshakeTimeout;
        if (because == UnreachableReason.Refused)
            SetRefused(refusal);
        else
            SetUnavailable(reason, reason == UnavailableReason.Timeout ? $" within {SettingUnits.Format(limit)}" : "");
    }

    private void Publish(TransportEvent happened) => link.Services.Publish(happened);
}
