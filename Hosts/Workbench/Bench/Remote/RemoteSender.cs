using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Pings;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Bench.Subjects.Actors;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Shop;
using Int64Value = Google.Protobuf.WellKnownTypes.Int64Value;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>Sends to the actors of another node: one way, questions, and a ping-pong. Disposing ends its node.</summary>
/// <param name="node">The node that sends.</param>
/// <param name="address">The address of the other node.</param>
/// <param name="options">The messages.</param>
/// <param name="lookups">How often it looks for an actor, and how long each time.</param>
internal sealed class RemoteSender(RemoteSystem node, string address, BenchOptions options, (int Count, int Seconds) lookups)
    : ISendingEnd
{
    private readonly List<IActorRef> _clients = [];
    private readonly Query[] _queries = Query.ForAll(options.Entities, options.WantsLists);
    private IActorRef _entities = ActorRefs.Nobody;
    private IActorRef[] _recipients = [];
    private IActorRef _timing = ActorRefs.Nobody;
    private IActorRef _teller = ActorRefs.Nobody;

    /// <summary>Starts a node on loopback, and connects it to a <see cref="RemoteReceiver"/>.</summary>
    public static async Task<RemoteSender> ConnectAsync(string address, BenchOptions options)
    {
        var node = new RemoteSystem(options, new NodePlace());
        var end = new RemoteSender(node, address, options, options.Main is Subject.Akka or Subject.AkkaTcp ? (6, 10) : (1, 60));
        var system = node.System;
        var isRegion = options.Kind == BenchKind.Region;
        var format = options.GetFormat();
        try
        {
            var target = isRegion ? await JoinAsync().ConfigureAwait(false) : await end.FindAsync(CountingActor.Recipient).ConfigureAwait(false);
            var create = options.InEnvelopes ? number => CountingEntity.Envelop(format.Create(number)) : format.Create;
            end._recipients = await Task.WhenAll(
                Enumerable.Range(0, options.Recipients).Select(recipient => end.FindAsync(ProtobufRecipient.NameOf(recipient)))).ConfigureAwait(false);
            var targets = options.Recipients > 0 ? end._recipients : [target];
            end._teller = system.ActorOf(Props.Create<TellingActor>(targets, create, isRegion ? CountingEntity.Count : 1, options));
            if (!isRegion)
                end._timing = await end.FindAsync(TimingActor.Recipient).ConfigureAwait(false);
            if (options.Entities > 0)
                end._entities = await AnsweringEntity.JoinAsync(system, address, end._queries, options.Hosts);
            return end;
        }
        catch (Exception e) when (e is ActorNotFoundException or ClusterJoinFailedException)
        {
            await end.DisposeAsync().ConfigureAwait(false);
            throw new CommandException($"the actors at {address} were not found: {e.Message}", ExitCode.Failure, e);
        }

        async Task<IActorRef> JoinAsync()
        {
            await Cluster.Get(system).JoinAsync(Address.Parse(address)).ConfigureAwait(false);
            return await ClusterSharding.Get(system).StartProxyAsync(CountingEntity.Region, "", new CountingEntity.Extractor()).ConfigureAwait(false);
        }
    }

    /// <summary>Finds the <see cref="CountingActor"/> to which <see cref="SendAsync"/> sends.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="create">Creates the messages. Null: all are the same byte array, with the content of the options.</param>
    public async Task<IActorRef> ChooseCounterAsync(string name, Func<long, object>? create = null)
    {
        var counter = await FindAsync(name);
        var bytes = ArrivalTally.CreateMessage(options);
        _teller = node.System.ActorOf(Props.Create<TellingActor>(new[] { counter }, create ?? (_ => bytes), 1, options));
        return counter;
    }

    /// <summary>Ends the messages of <see cref="SendAsync"/> for good, without a last one.</summary>
    public void Stop() => node.System.Stop(_teller);

    public Task<long> SendAsync(TimeSpan time, CancellationToken cancellationToken) => TellingActor.RunAsync(_teller, time, cancellationToken);

    /// <summary>Sends a new message whenever one is due.</summary>
    public Task PaceAsync(JsonObject timetable)
    {
        var create = options.GetFormat().Create;
        return Timetable.SendAsync(timetable, () => _timing.Tell(create(OrderNumber.Of(0)), _teller));
    }

    /// <inheritdoc cref="ExchangeBench.ExchangeAsync"/>
    public async Task ExchangeAsync(JsonObject command)
    {
        var peers = ((string)command["addresses"]!).Split(' ');
        var targets = _queries.Length > 0 ? [_entities]
            : await Task.WhenAll(peers.Select(at => FindAsync(RemoteReceiver.EchoOf(0), at)));
        await ExchangeBench.ExchangeAsync(node.System, targets, _queries.Length > 0, command);
    }

    public async Task<PingResult> PingAsync(CancellationToken cancellationToken) =>
        await PingAsync(await FindAsync(PingResponder.Recipient), options, cancellationToken);

    /// <summary>Measures round trips to an actor that returns byte arrays.</summary>
    public static async Task<PingResult> PingAsync(IActorRef echo, BenchOptions options, CancellationToken cancellationToken)
    {
        PingDriver driver = null!;
        driver = new PingDriver(options, ping => _ = AskAsync(ping));
        return await driver.RunAsync(cancellationToken).ConfigureAwait(false);

        async Task AskAsync(byte[] ping)
        {
            var answer = await echo.Ask<byte[]>(ping, cancellationToken).ConfigureAwait(false);
            lock (driver)
                driver.Answered(answer);
        }
    }

    /// <summary>Clients send messages back and forth for some time, each to another actor.</summary>
    /// <returns>The number of answered messages, and the time.</returns>
    public async Task<(long Answered, TimeSpan Time)> PingPongAsync(int clients, int underWay, TimeSpan time, CancellationToken cancellationToken)
    {
        if (_queries.Length > 0)
        {
            return await Questions.AskAsync(
                clients, underWay, time, entity => _entities.Ask<object>(_queries[entity], ProtobufMessages.Timeout),
                _queries.Length).ConfigureAwait(false);
        }
        if (_recipients.Length > 0)
        {
            return await Questions.AskAsync(
                clients, underWay, time, recipient => _recipients[recipient].Ask<Int64Value>(ProtobufMessages.Request, ProtobufMessages.Timeout),
                _recipients.Length).ConfigureAwait(false);
        }
        object[] messages = [options.Format is null ? "hi" : options.GetFormat().Create(OrderNumber.Of(0))];
        while (_clients.Count < clients)
        {
            var echo = await FindAsync(RemoteReceiver.EchoOf(_clients.Count)).ConfigureAwait(false);
            _clients.Add(options.Asks ? echo : node.System.ActorOf(Props.Create(() => new PingPongClient(echo, messages))));
        }
        if (options.Asks)
            return await Questions.AskAsync(clients, underWay, time, client => _clients[client].Ask<object>(messages[0], cancellationToken)).ConfigureAwait(false);
        var started = Stopwatch.GetTimestamp();
        var until = started + (long)(time.TotalSeconds * Stopwatch.Frequency);
        PingPongClient.Run[] runs = [.. Enumerable.Range(0, clients).Select(_ => new PingPongClient.Run(underWay, until))];
        foreach ((var client, var run) in _clients.Zip(runs))
            client.Tell(run, ActorRefs.NoSender);
        var answered = await Task.WhenAll(runs.Select(run => run.Answered.Task)).WaitAsync(cancellationToken).ConfigureAwait(false);
        return (answered.Sum(), Stopwatch.GetElapsedTime(started));
    }

    public Task WhenOnPathAsync(CancellationToken cancellationToken) => node.WhenOnPathAsync(cancellationToken);

    public string? CheckPath() => node.CheckPath();

    public ValueTask DisposeAsync() => node.DisposeAsync();

    /// <exception cref="ActorNotFoundException">The other node doesn't answer.</exception>
    public async Task<IActorRef> FindAsync(string name, string? at = null)
    {
        var actor = node.System.ActorSelection($"{at ?? address}/user/{name}");
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await actor.ResolveOne(TimeSpan.FromSeconds(lookups.Seconds)).ConfigureAwait(false);
            }
            catch (ActorNotFoundException) when (attempt < lookups.Count)
            {
                // Akka's TCP transport loses messages if a connection can't be opened at once.
            }
        }
    }
}
