using System.Collections.Concurrent;
using ActorUdp.Remote;
using ActorUdp.Security;
using ActorUdp.Simulation.Network;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Event;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>Node a sends numbered requests over Ethernet, and node b returns them.</summary>
internal sealed class Conversation : IAsyncDisposable
{
    private readonly List<TimeSpan> _sentAt = [];
    private readonly ConcurrentQueue<(int Number, TimeSpan At)> _answers = new();
    private readonly ConcurrentQueue<object> _events = new();
    private readonly IActorRef _caller;

    public Conversation(int seed, TimeSpan rtt, bool usesTls = false, string settings = "", bool isCallerAkkaAlone = false)
    {
        Network = new(seed, SimulatedTime.Virtual);
        Network.Everywhere().Set(new LinkConditions { Latency = rtt / 2, Mtu = 1_472 });
        Network.UseAkkaAlone("a", isCallerAkkaAlone);
        var config = "akka { actor.provider = remote, loggers = [], loglevel = INFO, log-dead-letters = off }\n" + settings;
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        var secret = Secrets.Create();
        if (usesTls)
            setup = setup.And(new TlsSetup(TlsOptions.FromSecret(() => secret)));
        var a = Network.CreateNode("a", setup).System;
        StartEcho(Network.CreateNode("b", setup));
        _caller = Start(a, "caller", (answer, _) => _answers.Enqueue((BitConverter.ToInt32((byte[])answer), Network.Elapsed)));
        a.EventStream.Subscribe(Start(a, "log", (line, _) => _events.Enqueue(line)), typeof(LogEvent));
    }

    public SimulatedNetwork Network { get; }

    /// <summary>How many requests node b has got.</summary>
    public int Received { get; private set; }

    public IEnumerable<int> Answered => _answers.Select(answer => answer.Number);

    public IEnumerable<TimeSpan> Waits => _answers.Select(answer => answer.At - _sentAt[answer.Number]);

    /// <summary>Those of node a.</summary>
    public IEnumerable<string> Warnings => _events.OfType<Warning>().Select(warning => $"{warning.Message}");

    public RemotePath Path => Assert.Single(RemotePeerStatus.Of(Network["a"].System)).Path;

    private ActorSelection Echo => Network["a"].System.ActorSelection("akka.tcp://b@b:9000/user/echo");

    public Task Send(int size, int count = 1) => Network.AtOnce(() =>
    {
        for (var sent = 0; sent < count; sent++)
        {
            var request = new byte[size];
            BitConverter.TryWriteBytes(request, _sentAt.Count);
            _sentAt.Add(Network.Elapsed);
            Echo.Tell(request, _caller);
        }
    });

    /// <summary>Sends a request from a temporary actor, and returns the task of its answer.</summary>
    public async Task<Task> Ask()
    {
        Task answer = null!;
        await Network.AtOnce(() => answer = Echo.Ask("question"));
        return answer;
    }

    /// <summary>Sends ten requests a second.</summary>
    public async Task Talk(double seconds, int size)
    {
        for (var sent = 0; sent < 10 * seconds; sent++)
        {
            await Send(size);
            await Network.Advance(TimeSpan.FromMilliseconds(100));
        }
    }

    public async Task RestartB() => StartEcho(await Network.Restart("b"));

    /// <summary>Each request must be answered once, in order, and within a time.</summary>
    /// <param name="limit">The time.</param>
    /// <param name="story">Describes the case.</param>
    /// <param name="firstExtra">How much longer the requests from before the first answer may wait.</param>
    public async Task AssertAnswered(TimeSpan limit, string story = "", TimeSpan firstExtra = default)
    {
        await Network.Advance(limit);
        Assert.True(_answers.Count == _sentAt.Count, $"{_answers.Count} of {_sentAt.Count} requests were answered. {story}");
        Assert.Equal(Enumerable.Range(0, _sentAt.Count), Answered);
        var firstAnswerAt = _answers.First().At;
        foreach (var (number, wait) in Waits.Index())
        {
            var allowed = _sentAt[number] < firstAnswerAt ? limit + firstExtra : limit;
            Assert.True(wait <= allowed, $"The request at {_sentAt[number]} has waited {wait}, more than {allowed}. {story}");
        }
    }

    public ValueTask DisposeAsync() => Network.DisposeAsync();

    private static IActorRef Start(ActorSystem system, string name, Action<object, IActorRef> receive) =>
        system.ActorOf(Props.Create(() => new Handler(receive)), name);

    private void StartEcho(SimulatedNode node) => Start(node.System, "echo", (request, sender) =>
    {
        Received++;
        sender.Tell(request);
    });

    private sealed class Handler(Action<object, IActorRef> receive) : UntypedActor
    {
        protected override void OnReceive(object message) => receive(message, Sender);
    }
}
