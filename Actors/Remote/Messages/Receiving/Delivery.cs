using System.Runtime.Serialization;
using System.Text;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Deserializes a message and delivers it as Akka.Remote would, with the same rules for untrusted mode. A message that can't be
/// delivered affects only itself. Owned by a lane.
/// </summary>
internal sealed class Delivery(
    InboundPeer peer, MessageReceiver receiver, RemoteRefs refs, MessageEncoder encoder, ITraces? traces, ITestLinks? testLinks)
{
    // Only Terminated waits for markers, which contains one path. Flow control doesn't count messages that wait.
    private const int MaximumHeldForMarker = 4 << 10;

    private readonly LocalNode _local = refs.Local;
    private readonly TemporaryActors _temporary = new(refs, peer.AskerAt);
    private readonly RemoteActorRefProvider _provider = refs.Local.Provider;
    private readonly RemoteSettings _settings = refs.Local.Provider.RemoteSettings;
    private readonly bool _checksMessages =
        refs.Local.Provider.RemoteSettings is { UntrustedMode: true } or { LogReceive: true } || testLinks is not null;

    /// <summary>Delivers any message, and deserializes it if no thread has. If it needs the turn, the lane has that.</summary>
    public void FromPending(PendingMessage pending)
    {
        var (recipient, sender, type, payload) = pending;
        try
        {
            if (!pending.IsDeserialized)
                Deserialize(pending);
            if (pending.Failure is { } failure)
            {
                DropFailed(failure, recipient, type, payload);
                return;
            }
            var from = sender?.Actor(refs, _temporary) ?? _local.System.DeadLetters;
            if (pending.Kind == WireRecordKind.MessageAfterMarker && payload.Count <= MaximumHeldForMarker)
                HoldForMarker(pending.Checkpoint, recipient.Actor(refs, _temporary), recipient, pending.Message!, from);
            else
                Dispatch(recipient, type, pending.Message!, from, payload.Count, pending.Trace);
        }
        catch (Exception e)
        {
            DropFailed(e, recipient, type, payload);
        }
        finally
        {
            pending.Release();
            if (pending.Kind == WireRecordKind.MessageForLatch)
                peer.Open(pending.Checkpoint);
        }
    }

    /// <summary>Delivers an ordinary message from the lane's buffer.</summary>
    public void FromBuffer(InboundPart recipient, InboundPart? sender, InboundPart type, ReadOnlySpan<byte> payload)
    {
        try
        {
            if (!type.TryRead(payload, out var message))
                message = type.IsBytes ? payload.ToArray() : Deserialize(type, payload.ToArray());
            var from = sender?.Actor(refs, _temporary) ?? _local.System.DeadLetters;
            Dispatch(recipient, type, message, from, payload.Length, trace: null);
        }
        catch (Exception e)
        {
            DropFailed(e, recipient, type, payload);
        }
    }

    /// <summary>Deserializes a payload. Thread-safe.</summary>
    public object Deserialize(InboundPart type, byte[] payload)
    {
        if (type.IsBytes)
            return payload;
        var message = Nesting.IsDeep(payload) ? ReadDeep(type, payload) : Read(type, payload);
        return MessageLimits.FindExcess(message, out _) is { } excess ? throw excess : message;
    }

    public void DropInvalid(int length)
    {
        _local.Counters.Count(Verdict.BadEnvelope);
        Drop(MessageDropReason.BadEnvelope, $"{length} bytes");
    }

    private object Read(InboundPart type, byte[] payload) =>
        type.Deserialize(_local.System, encoder.Protobuf, payload, encoder.Formats);

    // A method of its own, so that other messages allocate no closure.
    private object ReadDeep(InboundPart type, byte[] payload) => DeepStack.Run(() => Read(type, payload))!;

    private void Deserialize(PendingMessage pending)
    {
        if (!pending.NeedsTurn)
        {
            pending.Deserialize(this);
            return;
        }
        lock (peer.Turn.Reading)
            pending.Deserialize(this);
    }

    private void HoldForMarker(ulong marker, IInternalActorRef recipient, InboundPart named, object message, IActorRef sender) =>
        peer.AfterMarker(marker, () =>
        {
            try
            {
                Admit(recipient, named, message, sender);
            }
            catch (Exception e)
            {
                DropFailed(e, $"for {named.Path}", "");
            }
        });

    /// <summary>Finds the recipient. An ordinary message goes straight to its mailbox.</summary>
    private void Dispatch(
        InboundPart recipient, InboundPart type, object message, IActorRef sender, int size, MessageTrace? trace)
    {
        if (!_checksMessages
            && (type.IsBytes || message is not (ActorSelectionMessage or ISystemMessage))
            && (recipient.LocalActor ?? recipient.Temporary(_temporary)) is { } local and (ActorRefWithCell or MinimalActorRef)
            && (trace is null || traces!.AreKeptBy(local)))
        {
            receiver.Statistics?.OnReceived(message, sender, local, size);
            local.Tell(message, trace is null ? sender : new TracedSender(sender, trace));
            return;
        }
        var actor = recipient.Actor(refs, _temporary);
        receiver.Statistics?.OnReceived(message, sender, actor, size);
        if (trace is not null)
        {
            using var scope = new TraceScope(trace);
            Admit(actor, recipient, message, sender);
        }
        else
        {
            Admit(actor, recipient, message, sender);
        }
    }

    /// <summary>Lets a multi-node test delay or drop the message.</summary>
    private void Admit(IInternalActorRef recipient, InboundPart named, object message, IActorRef sender)
    {
        if (testLinks?.Find(peer.Link.Peer, recipient) is { } link)
            PassThrough(link, recipient, named, message, sender);
        else
            Tell(recipient, named, message, sender);
    }

    // A method of its own, so that other messages allocate no closure.
    private void PassThrough(ITestLink link, IInternalActorRef recipient, InboundPart named, object message, IActorRef sender) =>
        link.Receive(
            message, Protocol.AkkaUid.In(peer.Link.Connection.Peer.Uid), () => Tell(recipient, named, message, sender));

    /// <summary>Tells the recipient, by the rules of Akka.Remote.</summary>
    private void Tell(IInternalActorRef recipient, InboundPart named, object message, IActorRef sender)
    {
        if (_settings.LogReceive && _local.MessageLog is { IsDebugEnabled: true } log)
            log.Debug("received {Content} for {Recipient} from {Sender}", MessageText.Of(message), recipient, sender);
        var isForDaemon = recipient.Equals(_provider.RemoteDaemon);
        if (isForDaemon && !_settings.UntrustedMode)
        {
            recipient.Tell(message, sender);
        }
        else if (!isForDaemon && (recipient is RemoteActorRef || !recipient.IsLocal))
        {
            // An actor with a local path may have been deployed at another node.
            var path = named.Path;
            var isForThisNode = ActorPath.TryParseAddress(path, out var address) && _provider.HasAddress(address);
            if (_settings.UntrustedMode || !isForThisNode)
                Drop(MessageDropReason.UnknownRecipient, $"{path} isn't at this node, {_provider.DefaultAddress}", path);
            else
                recipient.Tell(message, sender);
        }
        else if (_settings.UntrustedMode && (isForDaemon || !IsTrusted(recipient, message)))
        {
            Drop(
                MessageDropReason.NotAllowed,
                $"{message.GetType()} for {recipient.Path} in untrusted mode",
                message.GetType().Name);
        }
        else if (message is ActorSelectionMessage selection)
        {
            // Here and not in the mailbox of the root guardian, which would change the order.
            Select(new(recipient, selection.Elements), selection.Message, sender);
        }
        else if (message is ISystemMessage system)
        {
            if (system is DeathWatchNotification ended && FlowTable.FlowOf(peer.Process) is { } flow)
                ForgetWatch(flow, ended.Actor, recipient);
            recipient.SendSystemMessage(system);
        }
        else
        {
            recipient.Tell(message, sender);
        }
    }

    private void Select(ActorSelection selection, object message, IActorRef sender)
    {
        if (selection.Path.Length <= MessageLimits.ShortSelection)
            selection.Tell(message, sender);
        else
            SelectDeep(selection, message, sender);
    }

    // Akka calls itself for each element.
    private void SelectDeep(ActorSelection selection, object message, IActorRef sender) => DeepStack.Run(() =>
    {
        selection.Tell(message, sender);
        return null;
    });

    private static void ForgetWatch(RemotePeer flow, IActorRef watchee, IInternalActorRef watcher) =>
        flow.OverflowQueue.TryPost(_ => flow.OverflowQueue.Watches!.OnTerminated(watchee, watcher));

    private bool IsTrusted(IInternalActorRef recipient, object message) => message is ActorSelectionMessage selection
        ? selection.Message is not IPossiblyHarmful
            && recipient.Equals(_provider.RootGuardian)
            && _settings.TrustedSelectionPaths.Contains(UdpActorRef.PathOf(selection, anchor: ""))
        : message is not IPossiblyHarmful;

    private void DropFailed(Exception cause, InboundPart recipient, InboundPart type, ReadOnlySpan<byte> payload)
    {
        var name = UnreadableType.Describe(type, payload);
        DropFailed(cause, $"{name} for {recipient.Path}", UnreadableType.Distinguish(type, payload, cause), name);
    }

    /// <summary>Serializers and actor references may throw any exception for bytes from the network.</summary>
    private void DropFailed(Exception cause, string detail, string subject, string? type = null) =>
        Drop(
            ReasonFor(cause),
            $"{detail}: {cause.Message}{(cause.InnerException is null ? "" : $" {cause.GetBaseException().Message}")}",
            subject,
            type);

    // Akka wraps each failure inside one of its envelopes in the exception that it also throws for an unknown type.
    private static MessageDropReason ReasonFor(Exception cause) =>
        cause is SerializationException && cause.GetBaseException() is not OutOfMemoryException
            ? MessageDropReason.UnknownType
            : MessageDropReason.DeserializationFailed;

    private void Drop(MessageDropReason reason, string detail, string subject = "", string? type = null) =>
        _local.Services.Reports.OnDropped(new MessageDropped(peer.Link.Peer, reason, detail), subject, type);
}

/// <summary>What is known about the type of a message that can't be deserialized.</summary>
internal static class UnreadableType
{
    // The largest ID of Akka's own serializers. Their manifest may be that of an envelope.
    private const int LastOfAkka = 100;

    // The type is at the beginning of a message, also inside most envelopes.
    private const int MaximumSearched = 4 << 10;

    /// <summary>The type for the log.</summary>
    public static string Describe(InboundPart type, ReadOnlySpan<byte> payload) => FindInJson(payload) is { } name
        ? $"{name} (serializer {type.Serializer})"
        : $"serializer {type.Serializer}, '{type.Manifest}'";

    /// <summary>A text that differs between types. If only the exception knows the type, this is its message.</summary>
    public static string Distinguish(InboundPart type, ReadOnlySpan<byte> payload, Exception cause) =>
        FindInJson(payload)
        ?? (type.Serializer > LastOfAkka && type.Manifest.Length > 0 ? type.Manifest : type.Manifest + cause.Message);

    /// <summary>The type that Akka's default serializer writes into the text.</summary>
    private static string? FindInJson(ReadOnlySpan<byte> payload)
    {
        var searched = payload[..Math.Min(payload.Length, MaximumSearched)];
        var key = "\"$type\":\""u8;
        if (searched.IndexOf(key) is not (>= 0 and int start))
            return null;
        var name = searched[(start + key.Length)..];
        return name.IndexOf((byte)'"') is > 0 and int length ? Encoding.UTF8.GetString(name[..length]) : null;
    }
}
