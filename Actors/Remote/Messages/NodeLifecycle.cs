using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Akka.Dispatch.SysMsg;
using static System.Threading.Tasks.TaskContinuationOptions;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Follows Akka's own remoting: its quarantines and its connections apply here too. Shuts the transport down when the remotely
/// deployed actors have stopped: after Akka's remoting, or directly before it if connections use TCP.
/// </summary>
internal sealed class NodeLifecycle(
    LocalNode local, RemotePeers peers, MessageSender sender, AkkaCalls akka, Quarantines quarantines, LifecycleEvents events)
    : UntypedActor
{
    // How long the shutdown waits at most until a node has said which formats it accepts, in nanoseconds.
    private const long FormatWait = MonotonicNanos.PerSecond;

    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan _closeTime = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan _answerTimeout = TimeSpan.FromSeconds(3);

    // The incarnations for which QuarantinedEvent was published.
    private readonly BlockedIncarnations _announced = new();
    private IActorRef? _guardian;
    private Task<Done>? _shutDown;
    private bool _isRemotingShutDown;

    // The nanoseconds of flush-wait-on-shutdown that are used up.
    private long _flushed;

    protected override void PreStart()
    {
        foreach (var happened in (Type[])[typeof(RemotingShutdownEvent), typeof(QuarantinedEvent)])
            Context.System.EventStream.Subscribe(Self, happened);
        events.OfTcp.Subscribe(Self);

        // The guardian waits for this actor when the system terminates.
        local.Provider.SystemGuardian.Tell(RegisterTerminationHook.Instance, Self);
        local.System.RegisterOnTermination(local.Core.Dispose);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case QuarantinedEvent quarantined:
                quarantines.Block(quarantined.Address, quarantined.Uid);
                IsNew(quarantined.Address, quarantined.Uid);
                break;
            case Quarantining { IsProcessed: false } request:
                // Akka publishes no event while its own connection to the node is being opened. This answer follows the event.
                var processed = request with { IsProcessed = true };
                Context.ActorSelection(RemotingInternals.EndpointManager).ResolveOne(_answerTimeout)
                    .PipeTo(Self, success: _ => processed, failure: _ => processed);
                break;
            case Quarantining request:
                if (IsNew(request.Address, request.Uid))
                    events.Publish(new QuarantinedEvent(request.Address, request.Uid.Value));
                events.EndQuarantine();
                break;
            case AssociationEvent happened:
                // Only Akka's own events are about its TCP connections.
                if (!events.IsOwn(happened))
                    OnAssociation(happened);
                break;
            case TcpEnds ends:
                LeaveTcpAsync().ContinueWith(_ => ends.Continue(), default, ExecuteSynchronously, TaskScheduler.Default);
                break;
            case TerminationHook:
                _guardian = Sender;
                ShutDownIfReady();
                break;
            case RemotingShutdownEvent:
                _isRemotingShutDown = true;
                ShutDownIfReady();
                break;
            case Done:
                _guardian!.Tell(TerminationHookDone.Instance);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private bool IsNew(Address address, AkkaUid uid) =>
        AkkaAddresses.TryToPeer(address, out var peer) && _announced.Add(peer, uid);

    private void OnAssociation(AssociationEvent happened)
    {
        var system = happened.RemoteAddress;
        var peer = peers.Find(system)
            ?? (AkkaAddresses.TryToPeer(system, out var name) ? peers.At(name).FirstOrDefault() : null);
        if (peer is null)
            return;
        if (happened is not AssociatedEvent)
            AkkaLink.Post(peer, (node, now) => node.OnDisassociated(system, now));
        else if (happened.IsInbound)
            AkkaLink.Post(peer, (node, now) => node.OnAssociated(system, now));
    }

    /// <summary>Nodes only learn that this one has ended in order if it closes its connections while TCP carries that.</summary>
    private Task<Done> LeaveTcpAsync()
    {
        var core = local.Core;
        var closes = core.Outbound.Any(link => link.UsesTcp) || core.Inbound.Any(link => link.Path.IsTcp);

        // Any backlog may need TCP, because that can be the faster path.
        return closes
            ? _shutDown ??= ShutDownAsync(hasTcp: true)
            : FlushAsync(link => link.HasChosenTcp || !link.Connection.IsDrained);
    }

    private void ShutDownIfReady()
    {
        if (_guardian is not null && _isRemotingShutDown)
            (_shutDown ??= ShutDownAsync(hasTcp: false)).PipeTo(Self);
    }

    private async Task<Done> ShutDownAsync(bool hasTcp)
    {
        var core = local.Core;
        await FlushAsync(HasPath).ConfigureAwait(false);
        local.IsShutDown = true;
        foreach (var turn in peers.Turns.All())
            sender.WriterOf(turn).GiveUp(Rejection.ShuttingDown);
        core.Services.BeginShutdown();
        foreach (var link in core.Outbound.Where(link => link.Connection.State != OutboundState.Established || !HasPath(link)))
            link.Drop(UndeliveredReason.Closed);
        try
        {
            // Ask counts real time, and virtual time may be slower.
            var timeout = (core.Services.Environment.Network.IsSimulated ? 60 : 4) * _closeTime;
            await core.Supervisor.Ask<Done>(new ShutDown(_closeTime), timeout).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            // The answer comes behind the last dead letters, which a slow subscriber must get, too.
            var published = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            core.Services.Events.RunAlways(published.SetResult);
            var left = Durations.ForTimer(local.Provider.RemoteSettings.ShutdownTimeout) - events.Waited;
            await Task.WhenAny(published.Task, Task.Delay(left > TimeSpan.Zero ? left : TimeSpan.Zero)).ConfigureAwait(false);
            TransportLog.Of(local.System).Warning(published.Task.IsCompleted
                ? "The transport took too long to close its connections, or to publish its last events."
                : "The transport's last events, log lines and dead letters aren't published yet. "
                    + "Check whether a subscriber blocks.");
        }
        core.Services.Losses.ReportLeft(TransportLog.Of(local.System));
        return Done.Instance;

        bool HasPath(OutboundLink link) => hasTcp || !link.UsesTcp;
    }

    /// <summary>Waits until the nodes that respond have confirmed what was sent to them.</summary>
    private async Task<Done> FlushAsync(Func<OutboundLink, bool> includes)
    {
        var core = local.Core;
        var start = core.Services.Clock.Now.Value - _flushed;
        var wait = MonotonicNanos.ToNanos(local.Provider.RemoteSettings.FlushWait);
        while (core.Services.Clock.Now.Value - start is var waited && waited < wait
            && peers.Where(peer => peer.IsSending(includes)).ToArray() is var sending
            && (sending is [_, ..] || akka.HasWaiting))
        {
            // Messages that wait for their format need the rest of the time.
            foreach (var peer in waited >= Math.Min(wait / 2, FormatWait) ? sending : [])
            {
                if (peer.Snapshot.Reader is { IsAsked: true } reader)
                    reader.GiveUpAnswers(local, "before this node's shutdown");
            }

            // Otherwise, those nodes may delay their acknowledgements.
            foreach (var peer in sending)
                _ = peer.Snapshot.Link?.Waits.WhenDrained();
            await Task.Delay(_pollInterval, core.Services.Environment.Time).ConfigureAwait(false);
        }
        _flushed = core.Services.Clock.Now.Value - start;
        return Done.Instance;
    }

    /// <summary>Akka's own remoting shuts down when the action is called.</summary>
    public sealed record TcpEnds(Action Continue) : INoSerializationVerificationNeeded;
}
