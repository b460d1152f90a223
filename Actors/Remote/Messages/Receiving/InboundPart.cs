using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Google.Protobuf;

namespace ActorUdp.Remote.Messages;

/// <summary>Which actors an <see cref="InboundPart"/> keeps in memory. It has a weak reference to the others.</summary>
internal enum Keeping : byte
{
    /// <summary>For a part without a number, which is soon collected itself.</summary>
    AnyActor,

    /// <summary>Only a reference to an actor of another node. A local actor would stay after it has stopped.</summary>
    RemoteActor,

    NoActor,
}

/// <summary>
/// A received path or type. Owned by its lane; other threads may read serializer, manifest and reader, and deserialize.
/// </summary>
internal sealed class InboundPart
{
    // The ID of Akka's serializer for byte arrays, which returns its input.
    private const int ByteArraySerializer = 4;

    private const int MaximumChildName = 128;

    // So many digits always fit into a long.
    private const int MaximumUidDigits = 18;

    // Akka takes names with these characters as they are.
    private static readonly SearchValues<byte> _plain =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_$+~%"u8);

    // An actor beside another one has that part and its own name, and seldom needs its bytes.
    private readonly InboundPart? _beside;
    private readonly string? _name;

    // Where the UID of a child begins in that name. 0 unless it is an ordinary name with a UID.
    private readonly int _uid;
    private byte[]? _bytes;

    // The actor, in one of these fields.
    private IInternalActorRef? _actor;
    private WeakReference<IInternalActorRef>? _weakActor;
    private bool _isLocal;
    private bool _isReaderChecked;
    private bool? _isCaller;
    private Details? _details;

    public InboundPart(byte[] bytes) =>
        (_bytes, IsBytes) =
            (bytes, bytes.Length >= sizeof(int) && BinaryPrimitives.ReadInt32LittleEndian(bytes) == ByteArraySerializer);

    private InboundPart(InboundPart beside, string name, int uid = 0) => (_beside, _name, _uid) = (beside, name, uid);

    /// <summary>The path.</summary>
    public string Path => Encoding.UTF8.GetString(Bytes);

    /// <summary>The ID of the serializer.</summary>
    public int Serializer => Bytes.Length < sizeof(int) ? -1 : BinaryPrimitives.ReadInt32LittleEndian(Bytes);

    /// <summary>The manifest of the serializer.</summary>
    public string Manifest => More.Manifest ??= Encoding.UTF8.GetString(Bytes.AsSpan(Math.Min(Bytes.Length, sizeof(int))));

    /// <summary>Whether messages of this type are byte arrays, which need no deserialization.</summary>
    public bool IsBytes { get; private set; }

    /// <summary>The actor, if it is known, runs at this node, and gets all messages in its mailbox.</summary>
    public ActorRefWithCell? LocalActor
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            // A cast, or a call through the interface, showed in the profile of each message.
            var actor = _isLocal ? Unsafe.As<ActorRefWithCell>(Remembered) : null;
            return actor is null || HasStopped(actor) ? null : actor;
        }
    }

    /// <summary>Whether this may be the path of an <c>Ask</c>'s caller. Those beside it are used only once.</summary>
    public bool IsCaller => _isCaller ??= Container.EndsWith(RemotingInternals.TemporaryInPath);

    /// <summary>Which actors this part may keep in memory.</summary>
    public Keeping Keeps { get; init; }

    /// <summary>Reads each payload of this type without an array for it; null if nothing is known to.</summary>
    public IPayloadReader? Reader => _details?.Reader;

    /// <summary>How long messages of this type take.</summary>
    public ref DeserializationCost Cost => ref More.Cost;

    private byte[] Bytes => _bytes ??= [.. _beside!.Container, .. Encoding.ASCII.GetBytes(_name!)];

    private ReadOnlySpan<byte> Container => Bytes.AsSpan(0, Bytes.AsSpan().LastIndexOf((byte)'/') + 1);

    private bool HasDirectReader => _details is { Reader: not null } or { Parser: not null };

    private Details More => _details ??= new();

    /// <summary>The last result of <see cref="Actor"/>, unless it has stopped or was collected.</summary>
    private IInternalActorRef? Known => _isLocal ? LocalActor : Remembered;

    private IInternalActorRef? Remembered => _weakActor is not null && _weakActor.TryGetTarget(out var actor) ? actor : _actor;

    /// <summary>Whether this is an ordinary name with a UID.</summary>
    private static bool IsChildName(ReadOnlySpan<byte> name) =>
        name is [.., >= (byte)'0' and <= (byte)'9'] and { Length: <= MaximumChildName }
        && name.IndexOfAnyExcept(_plain) is > 0 and var end
        && name[end..] is [(byte)'#', .. { Length: <= MaximumUidDigits } uid]
        && !uid.ContainsAnyExceptInRange((byte)'0', (byte)'9');

    /// <summary>Whether messages of this type need their node's turn. Called for each, before it is deserialized.</summary>
    /// <inheritdoc cref="SerializerRule.NeedsTurnToRead" path="/param[@name='isControl']"/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool NeedsTurn(SerializerRule rule, bool isControl)
    {
        var isReadDirectly = IsBytes ? _isReaderChecked : HasDirectReader;
        return !isReadDirectly && AskRule(rule, isControl);
    }

    /// <summary>Reads a payload of this type. Thread-safe.</summary>
    public object Deserialize(ActorSystem system, DirectProtobuf protobuf, byte[] payload, IMessageFormats? formats = null)
    {
        if (IsBytes)
            return payload;
        var message = system.Serialization.Deserialize(payload, Serializer, Manifest.Length == 0 ? null : Manifest);
        if (!More.WasRead)
        {
            More.WasRead = true;
            More.Parser = message is IBufferMessage read ? protobuf.ParserOf(read, Serializer) : null;
            More.Reader = Manifest.Length == 0
                ? AkkaJsonSerializer.ReaderOf(message, Serializer, system.Serialization)
                : formats?.ReaderOf(Serializer, Manifest);
        }
        return message;
    }

    /// <summary>Reads a payload of this type without an array for it.</summary>
    /// <returns>False if that needs <see cref="Deserialize"/>.</returns>
    public bool TryRead(ReadOnlySpan<byte> payload, [NotNullWhen(true)] out object? message)
    {
        if (Reader is { } reader)
        {
            message = reader.Read(payload);
            return true;
        }
        message = null;
        return _details?.Parser is { } parser && !Nesting.IsDeep(payload) && _details.Attempts.MayTry()
            && _details.Attempts.OnResult(DirectProtobuf.TryRead(parser, payload, out message));
    }

    public bool Is(ReadOnlySpan<byte> other) => other.SequenceEqual(Bytes);

    /// <summary>The path of an actor beside this one.</summary>
    public InboundPart Sibling(ReadOnlySpan<byte> name)
    {
        if (TemporaryActors.IsName(name))
            return new(this, Encoding.ASCII.GetString(name));
        if (!Ascii.IsValid(name) || IsCaller)
            return new([.. Container, .. name]);

        // A child with an ordinary name is found without parsing a path.
        return new(this, Encoding.ASCII.GetString(name), IsChildName(name) ? name.IndexOf((byte)'#') + 1 : 0);
    }

    public bool IsChild(InboundPart beside, ReadOnlySpan<byte> name) => _beside == beside && Ascii.Equals(name, _name);

    /// <summary>
    /// The actor with this path, if it is one that waits for the answer to an <c>Ask</c>, and is named beside another one.
    /// </summary>
    public IInternalActorRef? Temporary(TemporaryActors temporary) =>
        _beside is not { IsCaller: true } ? null : (_beside.More.Parent ??= temporary.ParentOf(_beside.Bytes))?.Find(_name!);

    /// <summary>The actor with this path.</summary>
    public IInternalActorRef Actor(RemoteRefs refs, TemporaryActors temporary)
    {
        if (Known is { } known)
            return known;
        if ((_beside is null ? temporary.Find(Bytes) : Temporary(temporary)) is { } once)
            return once;
        var resolved = FindChild(refs, temporary) ?? Resolve(refs);
        resolved = (resolved as UdpActorRef)?.Bound() ?? resolved;

        // Other kinds of references stand for actors that may start later, or that are used once.
        if (resolved is ActorRefWithCell { IsLocal: true } or RemoteActorRef)
            Remember(resolved);
        return resolved;
    }

    private bool AskRule(SerializerRule rule, bool isControl)
    {
        var reader = rule.ReaderOf(Serializer);

        // A serializer of the application may have the ID of that for byte arrays.
        if (IsBytes && reader is not null)
            IsBytes = SerializerKinds.Of(reader) != SerializerKind.OfApplication;
        _isReaderChecked = true;
        return rule.NeedsTurnToRead(reader, isControl);
    }

    private void Remember(IInternalActorRef actor)
    {
        _isLocal = actor is ActorRefWithCell;
        var isKept = Keeps == Keeping.AnyActor || (Keeps == Keeping.RemoteActor && !_isLocal);
        _actor = isKept ? actor : null;
        _weakActor = isKept ? null : new(actor);
    }

    /// <summary>Finds the actor through its parent, without parsing its path. Null: that needs <see cref="Resolve"/>.</summary>
    private IInternalActorRef? FindChild(RemoteRefs refs, TemporaryActors temporary)
    {
        if (_uid == 0 || _beside!.ParentPath() is not { } parent)
            return null;
        if (!refs.Local.Provider.HasAddress(parent.Address))
        {
            var uid = long.Parse(_name.AsSpan(_uid), CultureInfo.InvariantCulture);
            return UdpActorRef.Received(refs, new ChildActorPath(parent, _name![..(_uid - 1)], uid));
        }
        var part = _beside.More.LocalParent ??= new(_beside.Container.ToArray()) { Keeps = Keeping.NoActor };
        return (part.Actor(refs, temporary) as ActorRefWithCell)?.GetSingleChild(_name) as ActorRefWithCell;
    }

    // Without Akka's caches. They would keep an actor after it has stopped, and return it for a successor with its name.
    private IInternalActorRef Resolve(RemoteRefs refs)
    {
        var provider = refs.Local.Provider;

        // Akka knows some paths without a host.
        if (!ActorPath.TryParse(MessageLimits.CheckPath(Path), out var path) || path.Depth == 0 || !path.Address.HasGlobalScope)
            return provider.ResolveActorRefWithLocalAddress(Path, provider.DefaultAddress);
        return provider.HasAddress(path.Address)
            ? refs.StartingRouters.Find(path) ?? (IInternalActorRef)provider.ResolveActorRef(path)
            : UdpActorRef.Received(refs, path);
    }

    /// <summary>The path of this actor's parent; null if it is invalid.</summary>
    private ActorPath? ParentPath() =>
        More.ParentPath ??= ActorPath.TryParse(Encoding.UTF8.GetString(Container), out var path) ? path : null;

#pragma warning disable CS0618 // Watching every recipient would cost a message for each.
    private static bool HasStopped(ActorRefWithCell actor) => actor.IsTerminated;
#pragma warning restore CS0618

    /// <summary>What only lasting parts need. Each request has two parts of its own, which must be small.</summary>
    private sealed class Details
    {
        public string? Manifest;
        public TemporaryParent? Parent;
        public ActorPath? ParentPath;
        public InboundPart? LocalParent;
        public DeserializationCost Cost;
        public MessageParser? Parser;
        public IPayloadReader? Reader;
        public Backoff Attempts;
        public bool WasRead;
    }
}

/// <summary>
/// How long a lane's messages of one type take to deserialize: an average in which old messages count less and less.
/// Owned by a lane.
/// </summary>
internal struct DeserializationCost
{
    // Of a fast type, one message in so many is measured.
    private const int Interval = 64;

    // The weight of a new measurement is 1/8.
    private const int Weight = 8;

    private long _sum;
    private int _fast;

    /// <summary>The time from which a message is worth reading ahead, in ticks of <see cref="Stopwatch"/>.</summary>
    public static long Slow { get; } = Microseconds(4);

    /// <summary>
    /// The longest time that counts, in ticks of <see cref="Stopwatch"/>. A message may be slow only because the system paused
    /// its thread, or because its type was new.
    /// </summary>
    public static long Maximum { get; } = Microseconds(200);

    /// <summary>The expected time for a message, in ticks of <see cref="Stopwatch"/>. The maximum if nothing is known.</summary>
    public readonly long Expected => _sum == 0 ? Maximum : _sum / Weight;

    /// <summary>Whether to measure the next message.</summary>
    public bool IsDue()
    {
        if (Expected < Slow && ++_fast < Interval)
            return false;
        _fast = 0;
        return true;
    }

    /// <summary>Adds a measurement.</summary>
    public void Add(long elapsed)
    {
        var measured = Math.Clamp(elapsed, 1, Maximum);
        _sum = _sum == 0 ? Weight * measured : _sum - (_sum / Weight) + measured;
    }

    private static long Microseconds(int count) => count * Stopwatch.Frequency / 1_000_000;
}
