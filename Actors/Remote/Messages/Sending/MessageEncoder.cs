using System.Runtime.CompilerServices;
using System.Text;
using ActorUdp.Diagnostics;
using ActorUdp.Messaging;
using ActorUdp.Protocol.Wire;
using Akka.Dispatch.SysMsg;
using Akka.Remote.Serialization;
using Akka.Serialization;
using Google.Protobuf;

namespace ActorUdp.Remote.Messages;

/// <summary>Serializes messages and the paths of their senders. Thread-safe.</summary>
internal sealed class MessageEncoder(LocalNode local, DeadLetterLog deadLetters, IMessageFormats? formats)
{
    private readonly ConditionalWeakTable<IActorRef, EnvelopePart> _senders = [];
    private readonly ConditionalWeakTable<ActorPath, EnvelopePart> _parents = [];
    private readonly ConditionalWeakTable<RemotePeer, PayloadCompressor[]> _compressors = [];

    // The path of all actors that wait for the answer to an Ask.
    private EnvelopePart? _temporaryActors;

    /// <summary>The largest payload in bytes. Known when the transport has started.</summary>
    public int MaximumMessage { get; set; } = int.MaxValue;

    public DirectProtobuf Protobuf => field ??= new DirectProtobuf(local.System);

    public IMessageFormats? Formats => formats;

    /// <summary>Whether this node accepts messages in other formats than the default.</summary>
    public bool AcceptsFormats => formats is not null;

    /// <summary>How long messages wait until a node that responds has said which formats it accepts.</summary>
    public TimeSpan FormatTimeout =>
        TimeSpan.FromTicks(
            Math.Min(local.Timeouts.Answer / TimeSpan.NanosecondsPerTick, local.Settings.GiveUpTimeout.Ticks));

    /// <summary>Encodes a message on the caller's thread.</summary>
    /// <param name="message">The message.</param>
    /// <param name="sender">Its sender.</param>
    /// <param name="recipient">Its recipient.</param>
    /// <param name="peer">The node, whose process determines the format; null: it is the default.</param>
    /// <param name="direct">The lane that is offered a payload before it is copied into an array; null: none.</param>
    /// <param name="found">Akka's serializer for the message, if the caller has looked it up.</param>
    /// <param name="record">The record, if the result is <see cref="EncodeResult.AsRecord"/>.</param>
    /// <param name="size">The bytes of the payload.</param>
    public EncodeResult Encode(
        object message, IActorRef? sender, UdpActorRef recipient, KnownPeer? peer, DirectLane? direct, Serializer? found,
        out OutboundWireRecord record, out int size)
    {
        record = default;
        size = 0;
        try
        {
            if (formats is null || peer is null || !formats.TrySerialize(message, peer, out var serialized))
            {
                var serializer = found ?? local.System.Serialization.FindSerializerFor(message);
                if (direct is { } lane && serializer is AkkaJsonSerializer { IncludeManifest: false } json)
                {
                    using var text = Serialization.WithTransport(
                        local.System, (json, message), static state => state.json.Write(state.message));
                    size = text.Bytes.Length;
                    if (TrySend(text.Bytes, TypePart.Of(json.Identifier, ""), sender, recipient, lane))
                        return EncodeResult.IntoLane;
                    serialized = new(json.Identifier, "", text.ToArray());
                }
                else
                {
                    serialized = Serialize(message, serializer);
                }
            }
            else if (serialized.IsFormatKnown is { } isKnown)
            {
                record = OutboundWireRecord.OfObject(message, sender, recipient, new() { IsFormatKnown = isKnown });
                return EncodeResult.AsRecord;
            }
            else if (serialized.Lent is { } lent)
            {
                size = lent.Span.Length;
                var type = TypePart.Of(serialized.Serializer, serialized.Manifest);
                if (direct is { } lane && TrySend(lent.Span, type, sender, recipient, lane.OnlyFor(serialized.Reader)))
                    return EncodeResult.IntoLane;
                serialized = serialized with { Payload = lent.Keep() };
            }
            size = serialized.Payload.Length;
            if (size > MaximumMessage)
            {
                var problem = $"{size} bytes exceed actor-udp.maximum-message-size = {MaximumMessage}. Raise it on both nodes";
                deadLetters.Reject(message, sender, recipient, new(UnsentReason.MessageTooLarge, problem));
                return EncodeResult.TooLarge;
            }
            record = new OutboundWireRecord
            {
                Kind = WireRecordKind.Message,
                Message = message,
                Sender = sender,
                Recipient = recipient,
                SenderPath = SenderPathOf(TracedSender.Remove(sender), recipient),
                Type = TypePart.Of(serialized.Serializer, serialized.Manifest),
                Payload = serialized.Payload,
                Reader = serialized.Reader,
                IsSystem = message is ISystemMessage,
            };
            return EncodeResult.AsRecord;
        }
        catch (Exception e)
        {
            // Whatever a serializer throws concerns only this message, not the actor that sends it.
            var why = e is OutOfMemoryException ? WaitingMessages.NoMemory(e) : Rejection.NotSerializable(e);
            deadLetters.Reject(message, sender, recipient, why);
            return EncodeResult.Failed;
        }
    }

    /// <summary>Serializes a message with the serializer that Akka has for it.</summary>
    public SerializedMessage SerializeByDefault(object message) =>
        Serialize(message, local.System.Serialization.FindSerializerFor(message));

    /// <summary>The encoded path of a sender; null if there is none, or if the recipient doesn't read it.</summary>
    public EnvelopePart? SenderPathOf(IActorRef? sender, UdpActorRef? recipient = null) =>
        sender is null or Nobody || recipient is { IgnoresSender: true } ? null : EncodedPathOf(sender);

    /// <summary>The path of an actor for other nodes, as UTF-8.</summary>
    public ReadOnlySpan<byte> PathOf(IActorRef actor) => EncodedPathOf(actor).Bytes;

    /// <summary>Adds the compressed payload to a record if the node allows that, or may do so once it responds.</summary>
    public OutboundWireRecord Compress(RemotePeer peer, in OutboundWireRecord record, int lane)
    {
        var parameters = peer.Snapshot.Parameters;
        var isAllowed = parameters.Epoch == 0 ? local.Compression != Compression.Off : parameters.Allows(Features.Compression);
        if (!isAllowed)
            return record;
        var compressors = _compressors.GetOrAdd(peer, static (_, lanes) => NewCompressors(lanes), local.Protocol.LaneCount);
        using var compressed = compressors[lane].Compress(local.Compression, record.Payload);
        return compressed.IsEmpty ? record : record with { Compressed = compressed.Bytes.ToArray() };
    }

    /// <summary>Writes a small Protobuf message straight into a lane. Returns false if it needs a record.</summary>
    [SkipLocalsInit]
    public bool TrySendProtobuf(
        IBufferMessage message, Serializer? serializer, IActorRef? sender, UdpActorRef recipient, DirectLane lane, out int size)
    {
        Span<byte> payload = stackalloc byte[PayloadCompressor.MinimumLength - 1];
        if (Protobuf.TryWrite(message, serializer, payload, out size) is not { } type || size > MaximumMessage)
            return false;
        EnvelopePart? from;
        try
        {
            from = SenderPathOf(sender, recipient);
        }
        catch (Exception)
        {
            // Encode reports it.
            return false;
        }
        return lane.TrySend(payload[..size], type, from, recipient);
    }

    private static PayloadCompressor[] NewCompressors(int lanes) =>
        [.. Enumerable.Range(0, lanes).Select(_ => new PayloadCompressor())];

    private static byte[] ToBinary(Serializer serializer, object message)
    {
        // The application's serializer may use the array again in its next call.
        if (SerializerKinds.Of(serializer) == SerializerKind.OfApplication)
            return Payloads.Copy(serializer.ToBinary(message));

        // Akka's serializers pass the application's messages inside theirs to the one for JSON.
        var outer = SizeLimit.IsForNode;
        SizeLimit.IsForNode = true;
        try
        {
            return serializer.ToBinary(message);
        }
        finally
        {
            SizeLimit.IsForNode = outer;
        }
    }

    private bool TrySend(
        ReadOnlySpan<byte> payload, EnvelopePart type, IActorRef? sender, UdpActorRef recipient, DirectLane lane) =>
        payload.Length <= MaximumMessage && lane.TrySend(payload, type, SenderPathOf(sender, recipient), recipient);

    private SerializedMessage Serialize(object message, Serializer serializer)
    {
        if (message is byte[] bytes && serializer.GetType() == typeof(ByteArraySerializer))
            return new(serializer.Identifier, "", bytes);

        // It needs no address, which others put into references to actors.
        if (serializer is PrimitiveSerializers primitive)
            return new(primitive.Identifier, primitive.Manifest(message), primitive.ToBinary(message));
        var payload = Serialization.WithTransport(
            local.System, (serializer, message), static state => ToBinary(state.serializer, state.message));
        return new(serializer.Identifier, Serialization.ManifestFor(serializer, message) ?? "", payload);
    }

    private EnvelopePart EncodedPathOf(IActorRef sender)
    {
        // First, because a test for a class is slow if it fails.
        if (sender is ActorRefWithCell)
            return RememberedPathOf(sender);
        if (sender is UdpActorRef remote)
            return remote.Encoded;
        var path = sender.Path;
        if (!IsTemporary(sender, path))
            return RememberedPathOf(sender);

        // Nothing may remember the sender of an Ask.
        _temporaryActors ??= EnvelopePart.ContainerOf($"{local.DefaultAddress}/{RemotingInternals.Temporary}/");
        return new EnvelopePart(_temporaryActors, path.Name, PartKind.Caller);
    }

    private EnvelopePart RememberedPathOf(IActorRef sender) =>
        _senders.GetOrAdd(sender, static (actor, encoder) => encoder.EncodePath(actor), this);

    // The reference to an actor whose Ask has ended has a parent of its own.
    private bool IsTemporary(IActorRef sender, ActorPath path) => ReferenceEquals(path.Parent, local.Provider.TempContainer.Path)
        || (UdpActorRef.IsTemporary(path) && ForeignActor.BelongsTo(local.System, sender));

    private EnvelopePart EncodePath(IActorRef sender)
    {
        var reachable = ForeignActor.Reachable(local.System, sender);
        var path = Serialization.WithTransport(local.System, reachable, static actor => Serialization.SerializedActorPath(actor));
        if (reachable.Path.Parent is not ChildActorPath parent)
            return new(Encoding.UTF8.GetBytes(path), PartKind.Actor);
        var container = _parents.GetOrAdd(parent, static (_, text) => EnvelopePart.ContainerOf(text), path);
        return EnvelopePart.OfPath(path, container, PartKind.Actor);
    }
}

/// <summary>What has become of a message that was encoded.</summary>
internal enum EncodeResult
{
    /// <summary>It is in a record, which the caller must queue.</summary>
    AsRecord,

    /// <summary>It is in the send queue already.</summary>
    IntoLane,

    /// <summary>It has become a dead letter, because it exceeds <c>maximum-message-size</c>.</summary>
    TooLarge,

    /// <summary>It has become a dead letter, because its serializer has thrown an exception.</summary>
    Failed,
}
