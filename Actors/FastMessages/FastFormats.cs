using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using ActorUdp.FastMessages.Contracts;
using ActorUdp.FastMessages.Packed;
using ActorUdp.FastMessages.Records;
using ActorUdp.Remote.Messages;
using ActorUdp.Remote.Serializers;
using ActorUdp.Remote.Settings;
using Akka.Event;
using MemoryPack;

namespace ActorUdp.FastMessages;

/// <summary>The formats of an actor system's messages, for <c>actor-udp.fast-messages</c>. Thread-safe.</summary>
internal sealed class FastFormats : IFormatPackage
{
    // Each name takes time and memory of the runtime, and other nodes choose the names.
    private const int MaximumFound = 10_000;

    private static readonly ConditionalWeakTable<ActorSystem, FastFormats> _all = [];

    private readonly ExtendedActorSystem _system;
    private readonly MessageSelection _selection;
    private readonly ActorPaths _actors;
    private readonly ILoggingAdapter _log;
    private readonly ConcurrentDictionary<Type, MessageType> _types = new();
    private readonly ConcurrentDictionary<Type, MessageFormat?> _parts = new();
    private readonly ConcurrentDictionary<string, MessageFormat> _accepted = new(StringComparer.Ordinal);
    private LocalNode? _local;
    private RemotePeers? _peers;
    private IActorRef? _announcer;
    private int _found;

    // Messages of one type often follow each other.
    [ThreadStatic]
    private static (FastFormats? Owner, Type? Type, MessageType? Value) _last;

    /// <summary>Called when the actor system starts.</summary>
    /// <exception cref="ConfigurationException">An assembly, a namespace or a type doesn't exist.</exception>
    public FastFormats(ExtendedActorSystem system)
    {
        _system = system;
        _selection = new MessageSelection(MessageSelection.In(system.Settings.Config));
        _actors = new ActorPaths(system);
        Json = new DefaultJson(system);
        _log = TransportLog.Of(system);
        _all.Add(system, this);
        system.Settings.InjectTopLevelFallback(FastSerializer.Configuration);
    }

    /// <summary>The serializer that the formats take the place of.</summary>
    public DefaultJson Json { get; }

    /// <summary>The formats of an actor system, which creates its serializers several times.</summary>
    public static FastFormats Of(ActorSystem system) => _all.TryGetValue(system, out var formats)
        ? formats
        : throw new InvalidOperationException($"{MessageSelection.Key} isn't set");

    /// <inheritdoc/>
    public void Start(RemoteRefs refs, RemotePeers peers, MessageEncoder encoder, MessageSender sender)
    {
        _local = refs.Local;
        _peers = peers;
        _actors.Start(encoder);
        _announcer = _system.SystemActorOf(
            Announcer.Props(this, refs, encoder, sender), LaneChoice.Announcer["/system/".Length..]);
    }

    /// <inheritdoc/>
    public bool TrySerialize(object message, KnownPeer peer, out SerializedMessage serialized)
    {
        serialized = default;
        var type = TypeOf(message.GetType());
        if (type.IsOrdinary || _actors.Encoder is not { } encoder)
            return false;
        var content = type.Container is null ? message : ContentOf(message, ref type);
        if (content is null || !StillHasDefault(content.GetType(), type))
            return false;
        var reader = peer.Snapshot.Reader;
        foreach (var format in reader is { AcceptsFormats: false } ? [] : type.Formats)
        {
            if (format.IsInexact || reader?.AnswerOf(format).IsNo == true)
                continue;

            // Only its bytes show which further formats it needs, and whether a new format is exact.
            if (reader is null || (format.IsExact && !reader.AnswerOf(format).IsYes && Json.FindChange(format.Types) is null))
                return MustWait(reader, [format], out serialized);
            var lent = Lend(content, format);
            if (lent.Problem is not null)
            {
                // After another format, the next one may still fit.
                if (format == type.Formats[^1] && format.TryReport())
                    _log.Warning("Some messages of type {MessageType} keep Akka's format: {Reason}.", format.Type, lent.Problem);
                continue;
            }
            if (Array.Exists(lent.Formats, static part => part.MustVerify()))
                VerifyLater(format, lent.Formats, lent.Bytes.Keep());
            if (IsAccepted(reader, lent.Formats) is not { } isAccepted)
                return MustWait(reader, lent.Formats, out serialized);
            if (!isAccepted)
                continue;
            serialized = ReferenceEquals(content, message)
                ? new(FastSerializer.Id, format.Manifest, []) { Lent = lent.Bytes }
                : encoder.SerializeByDefault(Replace(message, new EncodedMessage(format.Manifest, lent.Bytes.Keep())));
            serialized = serialized with { Reader = reader };
            return true;
        }
        return false;
    }

    /// <inheritdoc/>
    public IPayloadReader? ReaderOf(int serializer, string manifest) =>
        serializer == FastSerializer.Id ? _accepted.GetValueOrDefault(manifest) as IPayloadReader : null;

    /// <summary>Whether a process accepts several formats; null: it hasn't answered yet, but was asked.</summary>
    public bool? IsAccepted(Incarnation reader, MessageFormat[] formats)
    {
        if (!reader.AcceptsFormats)
            return false;
        bool? accepted = true;
        foreach (var format in formats)
        {
            var answer = reader.AnswerOf(format);
            if (answer.IsNo || format.IsInexact)
                return false;
            if (answer.IsYes && format.IsExact)
                continue;
            accepted = null;
            if (answer.MustAsk())
                _announcer.Tell(new Announcer.Ask(reader, format));
        }
        return accepted;
    }

    /// <summary>A message waits until it is known whether a process accepts some formats, or until there is a process.</summary>
    private bool MustWait(Incarnation? asked, MessageFormat[] formats, out SerializedMessage serialized)
    {
        if (asked is not null)
            IsAccepted(asked, formats);
        serialized = new(0, "", []) { IsFormatKnown = reader => reader != asked || IsAccepted(reader, formats) is not null };
        return true;
    }

    // A method of its own, so that other messages allocate no closure.
    private void VerifyLater(MessageFormat format, MessageFormat[] parts, byte[] bytes) =>
        _ = Task.Run(() => Verify(format, parts, bytes));

    /// <summary>Finds out whether a message arrives as it was sent. The first ones of its type wait for that.</summary>
    private void Verify(MessageFormat format, MessageFormat[] parts, byte[] bytes)
    {
        foreach (var part in parts)
            Accept(part.Manifest, part.Schema);
        var problem = format.FindChange(bytes);
        foreach (var part in parts.Where(part => !part.IsExact))
        {
            part.IsExact = problem is null;
            if (problem is not null && part.TryReport())
                _local!.Log.Warning("Messages of type {MessageType} keep Akka's format: {Reason}.", part.Type, problem);
        }
        foreach (var peer in _peers!.Where(peer => peer.HasWaiting))
            peer.Wake();
    }

    /// <summary>The format of an object inside a message, where several types are allowed; null: it has none.</summary>
    public MessageFormat? FormatOfPart(Type type) =>
        _parts.GetOrAdd(type, static (part, formats) => formats.ExaminePart(part), this);

    /// <summary>Whether this node accepts a format from another node, which may send any text.</summary>
    /// <param name="manifest">The manifest of the format.</param>
    /// <param name="schema">The members of the type at that node.</param>
    public bool Accept(string manifest, string schema)
    {
        try
        {
            if (!_accepted.TryGetValue(manifest, out var format))
                format = Find(manifest);
            if (format is null || !format.Understands(schema))
                return false;
            return Json.FindChange(format.Types) is null && ReferenceEquals(_accepted.GetOrAdd(manifest, format), format);
        }
        catch (Exception e)
        {
            // Attributes of the application's types may throw anything. The other node waits for an answer.
            _log.Warning("This node can't find out whether it accepts a type of message from another node: {Cause}", e.Message);
            return false;
        }
    }

    /// <summary>The format of bytes from another node. Accepts any text.</summary>
    /// <exception cref="SerializationException">This node hasn't accepted the format.</exception>
    public MessageFormat Accepted(string? manifest) => manifest is not null && _accepted.TryGetValue(manifest, out var format)
        ? format
        : throw new SerializationException("this node hasn't accepted the type in this format");

    private MessageType TypeOf(Type type)
    {
        (var owner, var last, var value) = _last;
        if (ReferenceEquals(last, type) && ReferenceEquals(owner, this))
            return value!;
        value = _types.GetOrAdd(type, static (type, formats) => formats.Examine(type), this);
        _last = (this, type, value);
        return value;
    }

    /// <summary>An extension may add a binding at any time. Akka then creates its serializers again.</summary>
    private bool StillHasDefault(Type type, MessageType known)
    {
        var serializers = _system.Serialization;
        if (ReferenceEquals(known.HasDefaultIn, serializers))
            return true;
        var hasDefault = Json.IsFor(type);
        known.HasDefaultIn = hasDefault ? serializers : null;
        return hasDefault;
    }

    private MessageType Examine(Type type)
    {
        if (Container.Of(type) is { } container)
            return new MessageType([], container);
        if (!_selection.Includes(type) || !Json.IsFor(type))
            return MessageType.Ordinary;
        List<string> problems = [];
        MessageFormat?[] formats =
        [
            type.IsDefined(typeof(MemoryPackableAttribute), inherit: false)
                ? Create(typeof(PackedFormat<>), type, problems)
                : null,
            Create(typeof(RecordFormat<>), type, problems),
        ];
        if (formats.All(format => format is null))
        {
            _log.Warning(
                "Messages of type {MessageType} keep Akka's format: {Reason}.", type, string.Join("; ", problems.Distinct()));
        }
        return new MessageType([.. formats.OfType<MessageFormat>()], null);
    }

    /// <summary>Whether messages from other nodes may contain objects of a type, which they choose.</summary>
    private bool IsAllowed(Type type) =>
        (RecordSchema.IsCommon(type) || _selection.Includes(type))
        && (type.IsSZArray ? IsAllowed(type.GetElementType()!) : Array.TrueForAll(type.GetGenericArguments(), IsAllowed));

    private MessageFormat? ExaminePart(Type part) => TypeOf(part).Formats is [.., var last] ? last
        : !RecordSchema.IsOpen(part) && RecordSchema.IsCommon(part) && IsAllowed(part) ? Create(typeof(RecordFormat<>), part, [])
        : null;

    private MessageFormat? Create(Type format, Type type, List<string> problems)
    {
        try
        {
            if (Array.Find(type.GetGenericArguments(), argument => !IsAllowed(argument)) is { } argument)
                throw new UnfitTypeException($"{MessageSelection.Key} doesn't select {argument}");
            return (MessageFormat)Activator.CreateInstance(
                format.MakeGenericType(type), BindingFlags.DoNotWrapExceptions, null, [_actors, this], null)!;
        }
        catch (Exception e)
        {
            // Attributes and static members of the application's types may throw anything.
            problems.Add(e.Message);
            return null;
        }
    }

    /// <summary>Finds the application's message inside those of Akka.</summary>
    /// <param name="message">The outer message.</param>
    /// <param name="type">Its type. Afterwards, that of the inner one.</param>
    /// <returns>Null if the inner message has an ordinary type.</returns>
    private object? ContentOf(object message, ref MessageType type)
    {
        while (type.Container is { } container)
        {
            if (container.MessageIn(message) is not { } inner
                || !container.IsFor(_system.Serialization.FindSerializerFor(message)))
            {
                return null;
            }
            (message, type) = (inner, TypeOf(inner.GetType()));
        }
        return type.IsOrdinary ? null : message;
    }

    /// <summary>Returns a copy of a message of Akka with another one in place of the application's.</summary>
    private object Replace(object message, EncodedMessage content) =>
        TypeOf(message.GetType()).Container is { } container
            ? container.With(message, Replace(container.MessageIn(message)!, content))
            : content;

    private FormattedMessage Lend(object message, MessageFormat format)
    {
        if (Json.FindChange(format.Types) is { } change)
            return new(default, [], change);
        try
        {
            var formatted = format.Lend(message);

            // The further formats are those of objects whose types are only known now.
            var inner = formatted.Formats.Length > 1 ? Json.FindChange(formatted.Formats.AsSpan(1)) : null;
            return inner is null ? formatted : new(default, [], inner);
        }
        catch (Exception e)
        {
            // Members of the application's types may throw anything.
            return new(default, [], e.Message);
        }
    }

    private MessageFormat? Find(string manifest)
    {
        if (manifest.Length < 2 || Interlocked.Increment(ref _found) > MaximumFound
            || TypeNames.Find(manifest.AsSpan(1)) is not { } type || !IsAllowed(type))
        {
            return null;
        }
        return Array.Find([.. TypeOf(type).Formats, FormatOfPart(type)], format => format?.Manifest == manifest);
    }

    /// <summary>What this node does with messages of a type.</summary>
    /// <param name="Formats">The formats that they can take, the fastest first.</param>
    /// <param name="Container">How to replace the message inside; null if there is none.</param>
    private sealed record MessageType(MessageFormat[] Formats, Container? Container)
    {
        public static readonly MessageType Ordinary = new([], null);

        public bool IsOrdinary => Formats.Length == 0 && Container is null;

        /// <summary>The last serializers that had no binding for the type.</summary>
        public Akka.Serialization.Serialization? HasDefaultIn { get; set; }
    }
}
