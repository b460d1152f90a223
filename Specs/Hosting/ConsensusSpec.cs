using System.Collections.Concurrent;
using ActorUdp.Configuration;
using ActorUdp.Consensus;
using ActorUdp.Security;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Specs.Hosting;

/// <summary>A consensus engine in a .NET host.</summary>
public sealed class ConsensusSpec
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task One_call_starts_the_transport_the_engine_and_a_health_check_without_a_cluster()
    {
        using IHost a = Build(services => services.AddConsensus<Engine>(), ("Port", "0"), ("ClusterId", "orders")),
            b = Build(services => services.AddAkka("own", _ => { }).AddConsensus<Engine>(), ("ClusterId", "orders"));
        await Task.WhenAll(a.StartAsync(), b.StartAsync());
        Engine first = a.Services.GetRequiredService<Engine>(), second = b.Services.GetRequiredService<Engine>();

        first.Transport.Replicas.Add(1, 2, second.Transport.LocalAddress);
        first.Transport.Send(new MessageHeader(1, 1, 2, TrafficClass.Heartbeat), [1]);
        await second.Received.Task.WaitAsync(_timeLimit);

        Assert.Equal("orders", first.Transport.Udp.Settings.ClusterId);
        Assert.Equal("own", second.Transport.Udp.NodeName);
        Assert.IsType<LocalActorRefProvider>(((ExtendedActorSystem)a.Services.GetRequiredService<ActorSystem>()).Provider);
        var health = await a.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Healthy, health.Entries["actor-udp"].Status);
        Assert.Single(health.Entries["actor-udp"].Data);

        await Task.WhenAll(a.StopAsync(), b.StopAsync());
        Assert.Equal(MessageResult.UnknownReplica, first.AtStop);
        Assert.Equal(MessageResult.Closed, first.Transport.Send(default, []));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Messages_that_arrive_before_the_engine_has_started_wait_for_it(bool hasTransport)
    {
        using IHost a = Build(services => services.AddConsensus<Engine>()),
            b = Build(services => services.AddConsensus<Engine>());
        await a.StartAsync();
        var sender = a.Services.GetRequiredService<ConsensusTransport>();

        // The port is open before the transport exists, which is before the engine's constructor runs.
        var node = UdpTransport.Get(b.Services.GetRequiredService<ActorSystem>());
        if (hasTransport)
            b.Services.GetRequiredService<ConsensusTransport>();
        sender.Replicas.Add(1, 2, node.LocalAddress);
        foreach (var traffic in Enum.GetValues<TrafficClass>())
        {
            for (byte number = 0; number < 3; number++)
            {
                Assert.Equal(MessageResult.Accepted, sender.Send(new MessageHeader(1, 1, 2, traffic), [number]));
                await Eventually.Holds(() => sender.QueuedBytes(node.LocalAddress) == 0, () => "the message isn't acknowledged");
            }
        }
        await b.StartAsync();

        var engine = b.Services.GetRequiredService<Engine>();
        await Eventually.Holds(() => engine.Messages.Count == 9, () => $"{engine.Messages.Count} of 9 messages arrived");
        Assert.All(
            engine.Messages.GroupBy(message => message.Traffic), alike => Assert.Equal([0, 1, 2], alike.Select(m => m.Number)));
        Assert.True(engine.Transport.Replicas.TryResolve(1, 1, out _));
        await Task.WhenAll(a.StopAsync(), b.StopAsync());
    }

    [Fact]
    public async Task A_replica_that_rejects_the_node_before_its_start_is_reported_to_the_engine_and_by_the_health_check()
    {
        using IHost a = Build(services => services.AddConsensus<Engine>(), ("ClusterId", "orders")),
            b = Build(services => services.AddConsensus<Engine>(), ("ClusterId", "other"));
        var engine = a.Services.GetRequiredService<Engine>();
        var address = b.Services.GetRequiredService<ConsensusTransport>().LocalAddress;
        engine.Transport.Replicas.Add(1, 2, address);
        engine.Transport.Send(new MessageHeader(1, 1, 2, TrafficClass.Heartbeat), [1]);
        var system = a.Services.GetRequiredService<ActorSystem>();
        await Eventually.Holds(
            () => NodeProblem.Of(system).Any(problem => problem.Text.Contains("rejected", StringComparison.Ordinal)),
            () => string.Join(' ', NodeProblem.Of(system)));

        await a.StartAsync();

        var health = (await a.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["actor-udp"];
        Assert.StartsWith($"Replica 2 of shard 1 can't be reached: {address} rejected the connection", health.Description);
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Equal(RejectReason.ClusterMismatch, (await engine.Unreachable.Task.WaitAsync(_timeLimit)).Reject);
        await a.StopAsync();
    }

    [Fact]
    public async Task The_engine_gets_a_clock_and_the_transport_logs_through_the_host()
    {
        using var host = Build(services => services.AddConsensus<Engine>());
        await host.StartAsync();

        Assert.Same(TimeProvider.System, host.Services.GetService<TimeProvider>());
        var logger = Assert.Single(host.Services.GetRequiredService<ActorSystem>().Settings.Loggers);
        Assert.Equal(typeof(Akka.Hosting.Logging.LoggerFactoryLogger), Type.GetType(logger));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_secret_in_the_section_protects_the_node()
    {
        using var host = Build(services => services.AddConsensus<Engine>(), ("Tls:Secret", Secret.Create()));
        await host.StartAsync();

        var tls = host.Services.GetRequiredService<ConsensusTransport>().Udp.Core.Services.Tls;
        Assert.Equal(TlsMode.Require, tls?.Node.Mode);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_later_AddAkka_prevents_the_start_because_its_system_would_lack_the_settings()
    {
        using var host = Build(services => services.AddConsensus<Engine>().AddAkka("late", _ => { }));

        var thrown = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());

        Assert.Contains("AddAkka before AddConsensus", thrown.Message, StringComparison.Ordinal);
    }

    private static IHost Build(Action<IServiceCollection> configure, params (string Key, string Value)[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddInMemoryCollection(settings.ToDictionary(pair =>
            $"ActorUdp:{pair.Key}", string? (pair) => pair.Value));
        configure(builder.Services);
        return builder.Build();
    }

    private sealed class Engine(ConsensusTransport transport) : IConsensusHandler, IHostedService
    {
        public ConsensusTransport Transport => transport;

        public TaskCompletionSource Received { get; } = new();

        public TaskCompletionSource<UnreachablePeer> Unreachable { get; } = new();

        public ConcurrentQueue<(TrafficClass Traffic, int Number)> Messages { get; } = new();

        /// <summary>The result of a message to nobody while the engine stops.</summary>
        public MessageResult? AtStop { get; private set; }

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken)
        {
            AtStop = transport.Send(default, []);
            return Task.CompletedTask;
        }

        public void OnMessages(in MessageBatch batch)
        {
            foreach (var message in batch)
                Messages.Enqueue((batch.Traffic, message.Payload[0]));
            Received.TrySetResult();
        }

        public void OnUnreachable(UnreachablePeer peer) => Unreachable.TrySetResult(peer);

        public bool AcceptsSnapshot(Snapshot snapshot) => false;

        public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
