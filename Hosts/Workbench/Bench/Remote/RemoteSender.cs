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
    private IActorRef[] _targets = [];
    private IActorRef _timing = ActorRefs.Nobody;
    private IActorRef _teller = ActorRefs.Nobody;

    /// <summary>Starts a node on loopback, and connects it to a <see cref="RemoteReceiver"/>.</summary>
    public static async Task<RemoteSender> ConnectAsync(string address, BenchOptions options)
    {
        var node = new RemoteSystem(options, new NodePlace());
        var end = new RemoteSender(node, address, options, options.Main is Subject.Akka or Subject.AkkaTcp ? (6, 10) : (1, 60));
        var format = options.GetFormat();
        try
        {
            var target =
                await (RemoteReceiver.ExtractorOf(options) is null ? end.FindAsync(CountingActor.Recipient) : end.JoinAsync());
            var create = options.InEnvelopes ? number => CountingRegion.Envelop(format.Create(number)) : format.Create;
            end._targets = options.Recipients == 0 ? [target] : await end.FindRecipientsAsync();
            var entities = options.Kind == BenchKind.Region ? CountingRegion.Entities : 1;
            end._teller = node.System.ActorOf(Props.Create<TellingActor>(end._targets, create, entities, options));
            end._timing = await end.FindAsync(TimingActor.Recipient);
            return end;
        }
        catch (Exception e) when (e is ActorNotFoundException or ClusterJoinFailedException)
        {
            await end.DisposeAsync().ConfigureAwait(false);
            throw new CommandException($"the actors at {address} were not found: {e.Message}", ExitCode.Failure, e);
        }
    }

    /// <summary>Joins the receiver's cluster, and starts the entities that will be asked.</summary>
    /// <returns>The proxy.</returns>
    public async Task<IActorRef> JoinAsync()
    {
        await Cluster.Get(node.System).JoinAsync(Address.Parse(address));
        var proxy = await ClusterSharding.Get(node.System)
            .StartProxyAsync(RemoteReceiver.Region, "", RemoteReceiver.ExtractorOf(options)!);
        while (options.Hosts > 1 && (await proxy.Ask<CurrentRegions>(GetCurrentRegions.Instance)).Regions.Count < options.Hosts)
            await Task.Delay(100);
        foreach (var some in _queries.Chunk(1_000))
            await Task.WhenAll(some.Select(query => proxy.Ask(query with { WantsList = false })));
        return proxy;
    }

    /// <summary>Finds the <see cref="CountingActor"/> to which <see cref="SendAsync"/> sends.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="create">Creates the messages. Null: all are the same byte array, with the content of the options.</param>
    public async Task<IActorRef> ChooseCounterAsync(string name, Func<long, object>? create = null)
    {
        var counter = await FindAsync(name);
        var bytes = options.CreateMessage();
        _teller = node.System.ActorOf(Props.Create<TellingActor>(new[] { counter }, create ?? (_ => bytes), 1, options));
        return counter;
    }

    /// <summary>Ends the messages of <see cref="SendAsync"/> for good, without a last one.</summary>
    public void Stop() => node.System.Stop(_teller);

    public Task<long> SendAsync(TimeSpan time, CancellationToken cancellationToken) =>
        TellingActor.RunAsync(_teller, time, cancellationToken);

    /// <summary>Sends a new message whenever one is due.</summary>
    public Task PaceAsync(JsonObject timetable)
    {
        var create = options.GetFormat().Create;
        return Timetable.SendAsync(timetable, () => _timing.Tell(create(OrderNumber.Of(0)), _teller));
    }

    /// <summary>Asks the next entity whenever a request is due.</summary>
    public Task<JsonObject> PaceRequestsAsync(JsonObject timetable) => Timetable.AskAsync(
        timetable, number => _targets[0].Ask<object>(_queries[number % _queries.Length], ProtobufMessages.Timeout));

    /// <inheritdoc cref="ExchangeBench.ExchangeAsync"/>
    public async Task ExchangeAsync(JsonObject command)
    {
        var peers = ((string)command["addresses"]!).Split(' ');
        var targets = _queries.Length > 0 ? _targets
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
    public async Task<JsonObject> PingPongAsync(Questions questions, CancellationToken cancellationToken)
    {
        var limit = ProtobufMessages.Timeout;
        if (_queries.Length > 0 && options.Tells)
        {
            if (_clients is [])
                _clients.Add(node.System.ActorOf(Props.Create(() => new PingPongClient(_targets[0], _queries))));
            return await PingPongClient.MeasureAsync(_clients, questions.Clients, questions.Time);
        }
        if (_queries.Length > 0)
            return await questions.AskAsync(entity => _targets[0].Ask<object>(_queries[entity], limit), _queries.Length);
        if (options.Recipients > 0)
        {
            return await questions.AskAsync(
                actor => _targets[actor].Ask<Int64Value>(ProtobufMessages.Request, limit), _targets.Length);
        }
        object[] messages = [options.Format is null ? "hi" : options.GetFormat().Create(OrderNumber.Of(0))];
        while (_clients.Count < questions.Clients)
        {
            var echo = await FindAsync(RemoteReceiver.EchoOf(_clients.Count)).ConfigureAwait(false);
            _clients.Add(options.Asks ? echo : node.System.ActorOf(Props.Create(() => new PingPongClient(echo, messages))));
        }
        return options.Asks
            ? await questions.AskAsync(client => _clients[client].Ask<object>(messages[0], cancellationToken))
            : await PingPongClient.MeasureAsync(_clients[..questions.Clients], questions.UnderWay, questions.Time);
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

    private async Task<IActorRef[]> FindRecipientsAsync()
    {
        List<IActorRef> found = [];
        foreach (var some in Enumerable.Range(0, options.Recipients).Chunk(1_000))
        {
            found.AddRange(
                await Task.WhenAll(some.Select(recipient => FindAsync(RemoteReceiver.RecipientOf(recipient, options)))));
        }
        return [.. found];
    }
}
