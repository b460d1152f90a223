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
using Int64Value = Google.Protobuf.WellKnownTypes.Int64Value;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>The node that sends: one way, questions, and the clients of a ping-pong.</summary>
internal sealed class RemoteSender : ISendingEnd
{
    private const int AkkaAttempts = 6;

    private static readonly TimeSpan _resolveLimit = TimeSpan.FromSeconds(60);

    private readonly RemoteSystem _node;
    private readonly string _address;
    private readonly BenchOptions _options;
    private readonly List<IActorRef> _clients = [];
    private IActorRef[] _recipients = [];
    private IActorRef _timing = ActorRefs.Nobody;
    private IActorRef _teller = ActorRefs.Nobody;

    private RemoteSender(string address, BenchOptions options)
    {
        _node = new RemoteSystem(options);
        _address = address;
        _options = options;
    }

    public static async Task<RemoteSender> ConnectAsync(string address, BenchOptions options)
    {
        var end = new RemoteSender(address, options);
        var system = end._node.System;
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

    public Task<long> SendAsync(TimeSpan time, CancellationToken cancellationToken) => TellingActor.RunAsync(_teller, time, cancellationToken);

    /// <summary>Sends a new message whenever one is due.</summary>
    public Task PaceAsync(JsonObject timetable)
    {
        var create = _options.GetFormat().Create;
        return Timetable.SendAsync(timetable, () => _timing.Tell(create(OrderNumber.Of(0)), _teller));
    }

    public async Task<PingResult> PingAsync(CancellationToken cancellationToken)
    {
        var echo = await FindAsync(PingResponder.Recipient).ConfigureAwait(false);
        PingDriver driver = null!;
        driver = new PingDriver(_options, ping => _ = AskAsync(ping));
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
        if (_recipients.Length > 0)
        {
            return await Questions.AskAsync(
                clients, underWay, time, recipient => _recipients[recipient].Ask<Int64Value>(ProtobufMessages.Request, ProtobufMessages.Timeout),
                _recipients.Length).ConfigureAwait(false);
        }
        object[] messages = [_options.Format is null ? "hi" : _options.GetFormat().Create(OrderNumber.Of(0))];
        while (_clients.Count < clients)
        {
            var echo = await FindAsync(RemoteReceiver.EchoOf(_clients.Count)).ConfigureAwait(false);
            _clients.Add(_options.Asks ? echo : _node.System.ActorOf(Props.Create(() => new PingPongClient(echo, messages))));
        }
        if (_options.Asks)
            return await Questions.AskAsync(clients, underWay, time, client => _clients[client].Ask<object>(messages[0], cancellationToken)).ConfigureAwait(false);
        var started = Stopwatch.GetTimestamp();
        var until = started + (long)(time.TotalSeconds * Stopwatch.Frequency);
        PingPongClient.Run[] runs = [.. Enumerable.Range(0, clients).Select(_ => new PingPongClient.Run(underWay, until))];
        foreach ((var client, var run) in _clients.Zip(runs))
            client.Tell(run, ActorRefs.NoSender);
        var answered = await Task.WhenAll(runs.Select(run => run.Answered.Task)).WaitAsync(cancellationToken).ConfigureAwait(false);
        return (answered.Sum(), Stopwatch.GetElapsedTime(started));
    }

    public Task WhenOnPathAsync(CancellationToken cancellationToken) => _node.WhenOnPathAsync(cancellationToken);

    public string? CheckPath() => _node.CheckPath();

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    private async Task<IActorRef> FindAsync(string name)
    {
        var actor = _node.System.ActorSelection($"{_address}/user/{name}");
        for (var attempt = 1; _options.Main is Subject.Akka or Subject.AkkaTcp; attempt++)
        {
            try
            {
                return await actor.ResolveOne(_resolveLimit / AkkaAttempts).ConfigureAwait(false);
            }
            catch (ActorNotFoundException) when (attempt < AkkaAttempts)
            {
                // Akka's TCP transport loses messages if a connection can't be opened at once.
            }
        }
        return await actor.ResolveOne(_resolveLimit).ConfigureAwait(false);
    }
}
