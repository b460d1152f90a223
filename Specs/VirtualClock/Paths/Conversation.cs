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
    private readonly ConcurrentQueue<(string Node, LogEvent Line)> _log = new();
    private readonly List<ActorSystem> _systems = [];
    private IActorRef _caller = ActorRefs.Nobody;

    /// <param name="seed">That of the network.</param>
    /// <param name="rtt">The round trip.</param>
    /// <param name="usesTls">Whether both nodes have a secret.</param>
    /// <param name="settings">HOCON for both nodes.</param>
    /// <param name="isCallerAkkaAlone">Whether node a lacks ActorUdp.</param>
    /// <param name="prepare">Changes the network before the nodes start.</param>
    public Conversation(
        int seed, TimeSpan rtt, bool usesTls = false, string settings = "", bool isCallerAkkaAlone = false,
        Action<SimulatedNetwork>? prepare = null)
    {
        Network = new(seed, SimulatedTime.Virtual);
        Network.Everywhere().Set(new LinkConditions { Latency = rtt / 2, Mtu = 1_472 });
        Network.UseAkkaAlone("a", isCallerAkkaAlone);
        prepare?.Invoke(Network);
        var config = "akka { actor.provider = remote, loggers = [], loglevel = INFO, log-dead-letters = off }\n" + settings;
        var secret = Secrets.Create();
        foreach (var name in (string[])["a", "b"])
        {
            SecretFiles[name] = secret;
            var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
            if (usesTls)
                setup = setup.And(new TlsSetup(TlsOptions.FromSecret(() => SecretFiles[name])));
            StartActors(Network.CreateNode(name, setup));
        }
    }

    public SimulatedNetwork Network { get; }

    /// <summary>The secrets that each node reads.</summary>
    public ConcurrentDictionary<string, string> SecretFiles { get; } = [];

    /// <summary>How many requests node b has got.</summary>
    public int Received { get; private set; }

    /// <summary>The bytes of those requests, and of the answers that node a has got.</summary>
    public long DeliveredBytes { get; private set; }

    /// <summary>What all processes of both nodes have sent in batch frames over TCP.</summary>
    public long BytesInBatches => _systems.Sum(TcpPath.BytesInBatches);

    /// <summary>When each request was sent.</summary>
    public IReadOnlyList<TimeSpan> SentAt => _sentAt;

    public IEnumerable<(int Number, TimeSpan At)> Answers => _answers;

    public IEnumerable<int> Answered => _answers.Select(answer => answer.Number);

    public IEnumerable<TimeSpan> Waits => _answers.Select(answer => answer.At - _sentAt[answer.Number]);

    public IEnumerable<(string Node, LogEvent Line)> Log => _log;

    /// <summary>Those of node a.</summary>
    public IEnumerable<string> Warnings =>
        _log.Where(entry => entry is ("a", Warning)).Select(entry => $"{entry.Line.Message}");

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

    public async Task Restart(string name) => StartActors(await Network.Restart(name));

    /// <summary>Each request must be answered once, in order, and within a time.</summary>
    public async Task AssertAnswered(TimeSpan limit)
    {
        await Network.Advance(limit);
        Assert.True(_answers.Count == _sentAt.Count, $"{_answers.Count} of {_sentAt.Count} requests were answered.");
        Assert.Equal(Enumerable.Range(0, _sentAt.Count), Answered);
        foreach (var (number, wait) in Waits.Index())
            Assert.True(wait <= limit, $"The request at {_sentAt[number]} has waited {wait}, more than {limit}.");
    }

    public ValueTask DisposeAsync() => Network.DisposeAsync();

    private static IActorRef Start(ActorSystem system, string name, Action<object, IActorRef> receive) =>
        system.ActorOf(Handler.Of(receive), name);

    private void StartActors(SimulatedNode node)
    {
        var system = node.System;
        _systems.Add(system);
        system.EventStream.Subscribe(Start(system, "log", (line, _) => OnLine(node, (LogEvent)line)), typeof(LogEvent));
        if (node.Name == "a")
            _caller = Start(system, "caller", (answer, _) => OnAnswer((byte[])answer));
        else
            Start(system, "echo", OnRequest);
    }

    private void OnLine(SimulatedNode node, LogEvent line)
    {
        // A crashed node still logs the end of its actors.
        if (node.IsRunning)
            _log.Enqueue((node.Name, line));
    }

    private void OnRequest(object request, IActorRef sender)
    {
        Received++;
        DeliveredBytes += (request as byte[])?.Length ?? 0;
        sender.Tell(request);
    }

    private void OnAnswer(byte[] answer)
    {
        DeliveredBytes += answer.Length;
        _answers.Enqueue((BitConverter.ToInt32(answer), Network.Elapsed));
    }
}
