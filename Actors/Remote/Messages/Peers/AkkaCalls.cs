using ActorUdp.Endpoints;
using ActorUdp.Messaging;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Calls Akka's own remoting for threads that must not run code of the application. Each call sends a message to Akka's endpoint
/// manager. If its dispatcher or mailbox may run such code, the calls wait here in order for another thread. Thread-safe.
/// </summary>
internal sealed class AkkaCalls(LocalNode local, DeadLetterLog deadLetters)
{
    private readonly Lazy<bool> _isDirect = new(() => local.Network.IsSimulated
        || new Recipient(local.Provider.ResolveActorRef($"{local.DefaultAddress}{RemotingInternals.EndpointManager}"))
            .IsOrdinary);

    private readonly OrderedCalls _waiting = new(work => local.Control.Execute(work));
    private readonly LostValuesLog _losses = LostValuesLog.Of(local.System);

    /// <summary>Whether calls wait.</summary>
    public bool HasWaiting => !_waiting.IsEmpty;

    /// <summary>Sends a message. Returns false if the caller must report it, because Akka's remoting has shut down.</summary>
    public bool TrySend(object message, IActorRef? sender, RemoteActorRef recipient)
    {
        _losses.OnSendingToAkka(Envelopes.Open(message).GetType(), recipient.Path.Address);
        if (_isDirect.Value)
            return TrySendNow(message, sender, recipient);
        SendLater(message, sender, recipient);
        return true;
    }

    /// <summary>Asks a system whether it has some actors. Akka may dial for that, while the system dials this node.</summary>
    public void Ask(Address system, IActorRef sender, (Identify Question, UdpActorRef Actor)[] questions) => Call(() =>
    {
        if (RemotingInternals.EndpointManagerOf(local.Provider) is EndpointManagerRef manager)
            manager.Ask(system, Send);
        else
            Send();

        void Send() => Array.ForEach(questions, one => TrySendNow(one.Question, sender, one.Actor));
    });

    /// <summary>Passes a quarantine to Akka when it knows which process it has dialed. Use it in <see cref="Call"/>.</summary>
    public void Quarantine(Address system, int? uid)
    {
        if (RemotingInternals.EndpointManagerOf(local.Provider) is EndpointManagerRef manager)
            manager.AfterDial(system, () => QuarantineNow(system, uid));
        else
            QuarantineNow(system, uid);
    }

    /// <summary>Runs an action that calls Akka's remoting, behind the earlier ones.</summary>
    public void Call(Action action)
    {
        if (_isDirect.Value)
            action();
        else
            _waiting.Add(action);
    }

    private void SendLater(object message, IActorRef? sender, RemoteActorRef recipient) => Call(() =>
    {
        if (!TrySendNow(message, sender, recipient) && recipient is UdpActorRef { IsSupervisor: false } to)
            deadLetters.Reject(message, sender, to, Rejection.ShuttingDown);
    });

    private void QuarantineNow(Address system, int? uid)
    {
        try
        {
            local.Provider.Transport.Quarantine(system, uid);
        }
        catch (RemoteTransportException)
        {
            // Akka's remoting has shut down, and has no connections.
        }
    }

    private bool TrySendNow(object message, IActorRef? sender, RemoteActorRef recipient)
    {
        try
        {
            local.Provider.Transport.Send(message, TracedSender.Remove(sender), recipient);
            return true;
        }
        catch (RemoteTransportException)
        {
            return false;
        }
    }
}
