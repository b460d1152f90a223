namespace ActorUdp.Specs.Remote;

/// <summary>
/// Numbered messages that flow from one node to another, and their answers, until they are stopped. A lost, repeated or reordered
/// message makes the check fail.
/// </summary>
internal sealed class NumberedMessages
{
    private const int InFlight = 50;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan _burstInterval = TimeSpan.FromMilliseconds(100);
    private static int _lastNumber;

    private readonly string _route;
    private readonly IActorRef _source;

    private NumberedMessages(RemoteNode from, RemoteNode to)
    {
        _route = $"{from.Address} -> {to.Address}";
        var name = $"numbers-{Interlocked.Increment(ref _lastNumber)}";
        to.System.ActorOf(Props.Create(() => new Checker()), name);
        var target = from.Provider.ResolveActorRef($"{to.Address}/user/{name}");
        _source = from.System.ActorOf(Props.Create(() => new Source(target)), name);
    }

    public static NumberedMessages Start(RemoteNode from, RemoteNode to) => new(from, to);

    public static NumberedMessages[] BothWays(RemoteNode a, RemoteNode b) => [Start(a, b), Start(b, a)];

    /// <summary>
    /// Sends only in short bursts, except during <see cref="Flow"/>. This saves processor time while a spec waits.
    /// </summary>
    public void Pace() => _source.Tell("pace");

    /// <summary>Sends a new message for each answer again, so that messages are under way at each moment.</summary>
    public void Hurry() => _source.Tell("hurry");

    /// <summary>Waits until this many more messages were answered.</summary>
    public async Task Flow(int count = 200)
    {
        try
        {
            Assert.Equal("", await _source.Ask<string>(new More(count), _timeout));
        }
        catch (AskTimeoutException)
        {
            Assert.Fail($"{_route}: {await _source.Ask<string>("state", _timeout)}");
        }
    }

    /// <summary>Sends no more, and checks that all messages were received once and in order.</summary>
    public async Task Stop()
    {
        await Flow();
        try
        {
            Assert.Equal("", await _source.Ask<string>("stop", _timeout));
        }
        catch (AskTimeoutException)
        {
            Assert.Fail($"{_route}: {await _source.Ask<string>("state", _timeout)}");
        }
    }

    private sealed record More(int Count);

    /// <summary>Answers each number. Answers with an error if another one was due.</summary>
    private sealed class Checker : UntypedActor
    {
        private long _last;

        protected override void OnReceive(object message)
        {
            if (message is long number)
                Sender.Tell(number == ++_last ? message : $"received {number}, not {_last}");
        }
    }

    private sealed class Source(IActorRef target) : UntypedActor, IWithTimers
    {
        private readonly List<(long Answered, IActorRef Waiter)> _waiters = [];
        private long _sent;
        private long _answered;
        private string _error = "";
        private IActorRef? _stopper;
        private bool _isPaced;

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Send();

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case long number:
                    _answered++;
                    _error = _error.Length == 0 && number != _answered ? $"answer {number} instead of {_answered}" : _error;
                    break;
                case "pace":
                    _isPaced = true;
                    Timers.StartPeriodicTimer("burst", "burst", _burstInterval);
                    break;
                case "burst":
                    Send();
                    break;
                case "hurry":
                    _isPaced = false;
                    break;
                case More more:
                    _waiters.Add((_answered + more.Count, Sender));
                    break;
                case "stop":
                    _stopper = Sender;
                    Timers.CancelAll();
                    break;
                case "state":
                    Sender.Tell($"{_sent} sent, {_answered} answered. {_error}");
                    break;
                case string error:
                    _error = error;
                    break;
            }
            if (!_isPaced || _waiters.Count > 0)
                Send();
            foreach ((var _, var waiter) in _waiters.Where(w => _error.Length > 0 || _answered >= w.Answered))
                waiter.Tell(_error);
            _waiters.RemoveAll(w => _error.Length > 0 || _answered >= w.Answered);
            if (_stopper is not null && (_error.Length > 0 || _answered == _sent))
                _stopper.Tell(_error);
        }

        private void Send()
        {
            while (_stopper is null && _sent - _answered < InFlight)
                target.Tell(++_sent);
        }
    }
}
