using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Connects a region or proxy of a leaving node with its <see cref="RelayRoute{TMessage, TActor}"/>. Before that, it is a target
/// for the relays of other nodes. Its questions are <c>Identify</c>, which nodes without relays answer, too. Thread-safe.
/// </summary>
internal sealed class Relay : IRelayOutput<Envelope, IActorRef>
{
    private const string Guarantees = "docs/guide/deployments.md#what-is-guaranteed";

    private const string Question = "actor-udp-relay ";

    private readonly Lock _lock = new();
    private readonly LocalNode _local;
    private readonly Membership _members;
    private readonly Neighbours _neighbours;
    private readonly RelayRoute<Envelope, IActorRef> _route;
    private readonly string[] _targets;
    private readonly bool _isRegion;

    // Proxies with the same path may belong to different singletons.
    private readonly string _subject;
    private readonly Lazy<Door> _inlet, _answers;
    private ITimer? _timer;
    private long _fencedAt = long.MinValue / 2;
    private volatile bool _isArmed, _isOn;
    private bool _hasWarned, _isFinished;

    public Relay(LocalNode local, Membership members, Neighbours neighbours, Props props, ActorPath path, FilteredActor kind)
    {
        _local = local;
        _members = members;
        _neighbours = neighbours;
        _route = new(this);
        _isRegion = kind == FilteredActor.Region;
        Role = HandOffInternals.RoleOf(props);
        var name = HandOffInternals.SubjectOf(props);
        _targets = [.. (_isRegion ? path.Parent / Uri.EscapeDataString(name) : path).Elements];
        _subject = _isRegion ? " region" : $" {name} {Role}";
        _inlet = new(() => new(local, OnRelayed));
        _answers = new(() => new(local, OnAnswer));
    }

    /// <summary>The role of the nodes that run the entities or the singleton.</summary>
    public string? Role { get; }

    public required ITraces? Traces { private get; init; }

    public required Action<Relay> OnArmed { private get; init; }

    /// <summary>Whether an actor belongs to a singleton of this node that is finishing its requests.</summary>
    public required Func<IActorRef?, bool> IsFinishingSingleton { private get; init; }

    public RelayingRef Actor { get; set; } = null!;

    /// <summary>Whether it takes over when the actor stops.</summary>
    public bool IsArmed => _isArmed;

    /// <summary>Whether it has taken over.</summary>
    public bool IsOn => _isOn;

    /// <summary>Whether it holds no messages, and no other relay uses it.</summary>
    public bool IsSettled
    {
        get
        {
            lock (_lock)
                return _route.IsSettled && _local.Clock.Now.Value - _fencedAt > 3 * HandOffLimits.RelayInterval;
        }
    }

    /// <summary>The node leaves in an orderly way.</summary>
    public void Arm()
    {
        if (!Interlocked.Exchange(ref _isArmed, true))
            OnArmed(this);
    }

    /// <summary>Answers the search of another relay. Returns false for any other message.</summary>
    public bool TryAnswer(in Envelope envelope)
    {
        if (envelope.Message is not Identify { MessageId: string id } || NumberOf(id) is not { IsSearch: true })
            return false;
        var accepts = !_isArmed && !_members.HasLeft && id.EndsWith(_subject, StringComparison.Ordinal);
        envelope.Sender?.Tell(new ActorIdentity(id, accepts ? _inlet.Value : null), ActorRefs.NoSender);
        return true;
    }

    /// <summary>A message for the actor, once this is armed.</summary>
    public void Tell(object message, IActorRef? sender)
    {
        var isOfSingleton = !_isRegion && IsFinishingSingleton(InternalCurrentActorCellKeeper.Current?.Self);
        lock (_lock)
        {
            if (HandOffInternals.OfApplication(message) is not { } content)
                Actor.Cell.SendMessage(sender!, message);
            else if (!_isOn && !Actor.Cell.IsTerminated)
                Actor.Cell.SendMessage(sender!, isOfSingleton ? new OfSingleton(content) : message);
            else
                _route.Add(new(content, Traces?.AddTo(sender, content) ?? sender), false);
        }
    }

    /// <summary>Takes the application's messages from now on, beginning with those that the actor has buffered.</summary>
    public void Begin(IEnumerable<Envelope> buffered)
    {
        lock (_lock)
            _isOn = true;
        foreach (var envelope in buffered)
            TryTake(envelope);
    }

    /// <summary>Takes a message from the actor's mailbox, if it is the application's.</summary>
    public bool TryTake(in Envelope envelope)
    {
        if (!_isOn || HandOffInternals.OfApplication(envelope.Message) is not { } content)
            return false;
        lock (_lock)
            _route.Add(new(content, envelope.Sender), isEarlier: true);
        return true;
    }

    /// <inheritdoc cref="RelayRoute{TMessage, TActor}.Start"/>
    public void Start(IEnumerable<IActorRef> recipients, IActorRef? fallback)
    {
        var interval = TimeSpan.FromTicks(HandOffLimits.RelayInterval / TimeSpan.NanosecondsPerTick);
        lock (_lock)
        {
            if (_isFinished)
                return;
            _route.Start(recipients.Where(recipient => recipient is RemoteActorRef), fallback, _local.Clock.Now);
            using (ExecutionContext.SuppressFlow())
                _timer = _local.Clock.Provider.CreateTimer(_ => OnTimer(), null, interval, interval);
        }
    }

    /// <inheritdoc cref="RelayRoute{TMessage, TActor}.Finish"/>
    public void Finish()
    {
        lock (_lock)
        {
            _isFinished = true;
            _timer?.Dispose();
            _route.Finish(_local.Clock.Now);
        }
    }

    int IRelayOutput<Envelope, IActorRef>.Search(long number)
    {
        var members = _members.Others(_isRegion ? Role : null).Where(_neighbours.Stays).ToArray();
        var question = new Identify($"{Question}{number}{_subject}");
        foreach (var member in members)
            _members.Select(member.Address, _targets).Tell(question, _answers.Value);
        return members.Length;
    }

    void IRelayOutput<Envelope, IActorRef>.Fence(IActorRef actor, long number) =>
        actor.Tell(new Identify($"{Question}{number}"), _answers.Value);

    void IRelayOutput<Envelope, IActorRef>.Send(IActorRef target, Envelope message)
    {
        // A message that has waited must not get the trace of the thread that sends it.
        using var scope = new TraceScope((message.Sender as TracedSender)?.Trace);
        target.Tell(message.Message, TracedSender.Remove(message.Sender));
    }

    void IRelayOutput<Envelope, IActorRef>.Drop(Envelope message, bool isFull)
    {
        var letters = _local.System.DeadLetters;
        var sender = TracedSender.Remove(message.Sender) ?? letters;
        if (message.Message is Identify fence)
        {
            sender.Tell(new ActorIdentity(fence.MessageId, null), ActorRefs.NoSender);
            return;
        }
        if (!_hasWarned && !HandOffInternals.IsStartEntity(message.Message))
        {
            _hasWarned = true;
            _local.Log.Warning(
                "{Recipient} has stopped, and {Problem}. Messages to it may be lost, and are then dead letters. The first is a "
                    + "{MessageType} ({Help}).",
                Actor.Path.ToStringWithoutAddress(),
                isFull ? $"{HandOffLimits.Held} messages already wait for another node" : "no other node has taken over",
                Envelopes.Open(message.Message)?.GetType(),
                Manual.At(Guarantees));
        }
        letters.Tell(new DeadLetter(message.Message, sender, Actor), sender);
    }

    void IRelayOutput<Envelope, IActorRef>.OnUnconfirmed(IActorRef target) => _local.Log.Warning(
        "{Recipient} has stopped, and {Node} hasn't confirmed the last messages that it got instead. They may be lost ({Help}).",
        Actor.Path.ToStringWithoutAddress(), target.Path.Address, Manual.At(Guarantees));

    private static (long Value, bool IsSearch)? NumberOf(string id) => id.StartsWith(Question, StringComparison.Ordinal)
        && id.Split(' ', 3) is var words && long.TryParse(words[1], out var number) ? (number, words.Length > 2) : null;

    private void OnTimer()
    {
        try
        {
            lock (_lock)
                _route.OnTimer(_local.Clock.Now);
        }
        catch (Exception fault)
        {
            // It would end the process. The end of the leave still passes on or reports what waits.
            _timer?.Dispose();
            _local.Checks.OnFault(HandOffInternals.Name, Actor.Path, fault);
        }
    }

    private void OnAnswer(object message, IActorRef sender)
    {
        if (message is not ActorIdentity { MessageId: string id, Subject: var by } || NumberOf(id) is not { } number)
            return;

        // Any actor may have the path of a proxy.
        var canRelay = by is not null && UdpActorRef.IsTemporary(by.Path);
        lock (_lock)
            _route.OnAnswer(number.Value, canRelay || _isRegion || !number.IsSearch ? by : null, canRelay, _local.Clock.Now);
    }

    private void OnRelayed(object message, IActorRef sender)
    {
        if (message is not Identify fence)
        {
            Actor.Tell(message, sender);
            return;
        }
        lock (_lock)
        {
            _fencedAt = _local.Clock.Now.Value;
            var hasEnded = Actor.Cell.IsTerminated && !_isArmed;
            if (_isOn)
                _route.Add(new(fence, sender), isEarlier: false);
            else
                sender?.Tell(new ActorIdentity(fence.MessageId, hasEnded ? null : _inlet.Value), ActorRefs.NoSender);
        }
    }

    /// <summary>A reference that other nodes still reach when the actor has stopped.</summary>
    private sealed class Door : MinimalActorRef
    {
        private readonly Action<object, IActorRef> _receive;

        public Door(LocalNode local, Action<object, IActorRef> receive)
        {
            (Provider, _receive) = (local.Provider, receive);
            Provider.RegisterTempActor(this, Path = Provider.TempPath());
        }

        public override ActorPath Path { get; }

        public override IActorRefProvider Provider { get; }

        protected override void TellInternal(object message, IActorRef sender) => _receive(message, sender);
    }
}
