using System.Text;
using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>A reference to an actor of another node. Knows its process, its lane and the encoded form of its path.</summary>
internal class UdpActorRef : RemoteActorRef
{
    private const string SupervisorName = "actor-udp";
    private const int UnknownLane = -1;

    // The lane, the sequence and the queue of a selection all need its path.
    [ThreadStatic]
    private static (SelectionPathElement[] Elements, ActorPath Anchor, string Path) _last;

    private readonly RemoteRefs _refs;
    private readonly TemporaryParent? _parent;
    private readonly string? _caller;
    private object? _cachedPeer;

    // The lane of this actor, and the shard region that it belongs to: empty for none, null if not known yet. Both are computed
    // for the first message to the actor, because most references that arrive never get one.
    private int _lane = UnknownLane;
    private string? _region;

    // The hash of its path; 0 until a message needs it.
    private int _hash;

    // The last result of Bound. A connection gives each reference a number of its own.
    private UdpActorRef? _bound;

    /// <param name="refs">What references share.</param>
    /// <param name="localAddress">This node's address.</param>
    /// <param name="path">The actor's path.</param>
    /// <param name="parent">The parent of an actor that this node deploys; otherwise null.</param>
    /// <param name="props">The properties of an actor that this node deploys; otherwise null.</param>
    /// <param name="deploy">The deployment of an actor that this node deploys; otherwise null.</param>
    public UdpActorRef(
        RemoteRefs refs, Address localAddress, ActorPath path,
        IInternalActorRef? parent = null, Props? props = null, Deploy? deploy = null)
        : base(refs.Transport, localAddress, path, parent ?? ActorRefs.Nobody, props ?? AkkaProps.None, deploy ?? Deploy.None)
    {
        _refs = refs;
        Introducer = Origin.Current?.Link.Introducer;
        IsSupervisor = path is { Depth: 2, Name: SupervisorName, Parent.Name: RemotingInternals.Guardian };
        IsDaemon = path.Depth == 1 && path.ToStringWithoutAddress() == RemotingInternals.Daemon;
        IsRoutee = Routers.IsRoutee(path, parent);
        _caller = IsTemporary(path) ? path.Name : null;
        Asker = _caller is null || Callers.IsUnique(_caller) ? null : Asker.Unknown;
    }

    /// <summary>
    /// A reference to an actor that waits for the answer to an <c>Ask</c>. Each is used once, so this must be cheap.
    /// </summary>
    /// <param name="refs">What references share.</param>
    /// <param name="parent">The parent of all such actors of its node.</param>
    /// <param name="name">Its name.</param>
    public UdpActorRef(RemoteRefs refs, TemporaryParent parent, string name)
        : base(
            refs.Transport, parent.LocalAddress, new ChildActorPath(parent.Path, name, ActorCell.UndefinedUid),
            ActorRefs.Nobody, AkkaProps.None, Deploy.None)
    {
        _refs = refs;
        Introducer = Origin.Current?.Link.Introducer;
        _parent = parent;
        _cachedPeer = Introducer is null ? null : parent.CachedPeer;
        _lane = refs.Lanes.LaneOfCaller(name);
        _caller = name;
        Encoded = new EnvelopePart(parent.Encoded, name, PartKind.Caller);
        Asker = Callers.IsUnique(name) ? null : parent.Asker;
        Process = parent.Process;
    }

    /// <summary>The process of a caller whose name a later process may use, too; null for all other actors.</summary>
    public Asker? Asker { get; private set; }

    /// <summary>The process that has sent this reference to its own actor; null if the reference only names an address.</summary>
    public PeerProcess? Process { get; private set; }

    /// <summary>The lane for messages to this actor, unless a large one moves them to a side lane.</summary>
    public int Lane => _lane == UnknownLane ? Locate().Lane : _lane;

    /// <summary>
    /// Whether this is the transport's supervisor at another node. Messages to it always take Akka's own remoting, because they
    /// decide how the others travel.
    /// </summary>
    public bool IsSupervisor { get; }

    /// <summary>Whether this is the actor that creates remotely deployed actors.</summary>
    public bool IsDaemon { get; }

    /// <summary>Whether a router has created this reference for its messages.</summary>
    public bool IsRoutee { get; }

    /// <summary>Whether this is the caller of an <c>Ask</c>, which never reads the sender of its answer.</summary>
    public bool IgnoresSender => _caller is not null && Callers.IgnoresSender(_caller);

    /// <summary>Whether this is the caller of an <c>Ask</c>.</summary>
    public bool IsCaller => _caller is not null;

    /// <summary>The connection whose messages have named this actor; null if the application has.</summary>
    public Introducer? Introducer { get; }

    /// <summary>Saves a lookup of the address for each message. This class only stores it.</summary>
    public object? CachedPeer
    {
        get => _cachedPeer;
        set
        {
            _cachedPeer = value;
            _parent?.CachedPeer = value;
        }
    }

    /// <summary>The path for messages. Actors that answer one question are used only once.</summary>
    public EnvelopePart Encoded
    {
        get => field ??= Encode(Path);
        private init;
    }

    /// <summary>
    /// Notes what is known about the process of a received reference: that it has sent it, or that a caller's process has asked
    /// before now. Returns a copy, because Akka's cache gives the same reference to other processes.
    /// </summary>
    public static IActorRef Dated(IActorRef actor)
    {
        if (actor is not UdpActorRef { Asker: not null } caller)
            return (actor as UdpActorRef)?.Bound() ?? actor;
        var copy = (UdpActorRef)caller.MemberwiseClone();
        copy.Asker = new(0, caller._refs.Local.Clock.Now.Value);
        return copy;
    }

    /// <summary>The path that a selection means.</summary>
    /// <param name="selection">The selection.</param>
    /// <param name="anchor">The path where it begins.</param>
    public static string PathOf(ActorSelectionMessage selection, string anchor) =>
        $"{anchor.TrimEnd('/')}/{string.Join('/', selection.Elements.Select(element => element.ToString()))}";

    /// <summary>Whether the path belongs to the sender of an <c>Ask</c>.</summary>
    public static bool IsTemporary(ActorPath path) =>
        path.Parent is { Name: RemotingInternals.Temporary } parent && parent.Parent is RootActorPath;

    /// <summary>A new reference for a path in the message that this thread delivers. It is <see cref="Bound"/> already.</summary>
    public static UdpActorRef Received(RemoteRefs refs, ActorPath path) =>
        new(refs, refs.Local.DefaultAddress, path) { Process = PeerProcess.Sending(path.Address) };

    /// <summary>This reference with its <see cref="Process"/>, if this thread delivers a message of that process.</summary>
    public UdpActorRef Bound()
    {
        if (Origin.Current?.Process is not { } process || process == Process || !process.Owns(Path.Address))
            return this;
        if (_bound is { } known && known.Process == process)
            return known;
        var copy = (UdpActorRef)MemberwiseClone();
        copy.Process = process;
        copy._bound = null;
        _bound = copy;
        return copy;
    }

    /// <summary>The lane for a message. One to a selection stays in order with messages to the selected actor.</summary>
    public int LaneFor(object message)
    {
        if (message is not ActorSelectionMessage selection)
            return Lane;
        return IsOpen(selection) ? LaneChoice.AllLanes : _refs.Lanes.LaneOf(PathOf(selection));
    }

    /// <summary>A hash of the path that a message is for. All references and selections with that path have the same.</summary>
    public int HashFor(object message)
    {
        if (message is ActorSelectionMessage selection)
            return LaneChoice.HashOf(PathOf(selection)).GetHashCode();
        if (_hash == 0)
            _hash = LaneChoice.HashOf(Path.ToStringWithoutAddress()).GetHashCode();
        return _hash;
    }

    /// <summary>The caller, shard or region whose order a message keeps.</summary>
    public Sequence SequenceFor(object message, IActorRef? sender)
    {
        if (message is ActorSelectionMessage open && IsOpen(open))
            return default;
        var sequence = message is ActorSelectionMessage selection
            ? _refs.Lanes.SequenceOf(PathOf(selection))
            : OwnSequence();
        return sequence.Region is null ? sequence : _refs.Lanes.Shards.SequenceOf(message, sender, Path, sequence.Region);
    }

    /// <returns>Null if the message isn't an answer, or if the caller's name protects it (see <see cref="Callers"/>).</returns>
    public Asker? AskerOf(object message)
    {
        if (Asker is not null)
            return message is ISystemMessage ? null : Asker;
        if (message
            is ActorSelectionMessage { Elements: [SelectChildName { Name: RemotingInternals.Temporary }, SelectChildName to] })
        {
            return Callers.IsUnique(to.Name) ? null : Asker.Unknown;
        }
        return null;
    }

    public override IActorRef GetChild(IReadOnlyList<string> name) =>
        name is [] or ["..", ..]
            ? base.GetChild(name)
            : new UdpActorRef(_refs, LocalAddressToUse, Path / name) { Process = Process };

    public override void SendSystemMessage(ISystemMessage message)
    {
        base.SendSystemMessage(message);
        _refs.Filter?.OnSystemMessage(message);
    }

    // With a pattern or a step to a parent, only the other node can tell which actors a selection means.
    private static bool IsOpen(ActorSelectionMessage selection) =>
        !Array.TrueForAll(selection.Elements, static element => element is SelectChildName);

    private static EnvelopePart Encode(ActorPath path)
    {
        var text = path.ToSerializationFormat();
        if (path.Parent is not ChildActorPath)
            return new(Encoding.UTF8.GetBytes(text), PartKind.Actor);
        return EnvelopePart.OfPath(text, EnvelopePart.ContainerOf(text), IsTemporary(path) ? PartKind.Caller : PartKind.Actor);
    }

    private string PathOf(ActorSelectionMessage selection)
    {
        if (!ReferenceEquals(_last.Elements, selection.Elements) || !ReferenceEquals(_last.Anchor, Path))
            _last = (selection.Elements, Path, PathOf(selection, Path.ToStringWithoutAddress()));
        return _last.Path;
    }

    private Sequence OwnSequence()
    {
        if (_caller is not null)
            return new(Region: null, _caller);
        var region = _region ?? Locate().Region;
        return region.Length == 0 ? default : new(region, Name: null);
    }

    // Threads that call it at the same time write the same values.
    private (int Lane, string Region) Locate()
    {
        var path = Path.ToStringWithoutAddress();
        _lane = _refs.Lanes.LaneOf(path);
        _region = _refs.Lanes.SequenceOf(path).Region ?? "";
        return (_lane, _region);
    }
}
