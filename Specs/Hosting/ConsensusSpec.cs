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
    private static readonly TimeSpan _patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task One_call_starts_the_transport_the_engine_and_a_health_check_without_a_cluster()
    {
        using IHost a = Build(services => services.AddConsensus<Engine>(), ("Port", "0"), ("ClusterId", "orders")),
            b = Build(services => services.AddAkka("own", _ => { }).AddConsensus<Engine>(), ("ClusterId", "orders"));
        await Task.WhenAll(a.StartAsync(), b.StartAsync());
        Engine first = a.Services.GetRequiredService<Engine>(), second = b.Services.GetRequiredService<Engine>();

        first.Transport.Replicas.Add(1, 2, second.Transport.LocalAddress);
        first.Transport.Send(new MessageHeader(1, 1, 2, TrafficClass.Heartbeat), [1]);
        await second.Received.Task.WaitAsync(_patience);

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

        /// <summary>The result of a message to nobody while the engine stops.</summary>
        public MessageResult? AtStop { get; private set; }

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken)
        {
            AtStop = transport.Send(default, []);
            return Task.CompletedTask;
        }

        public void OnMessages(in MessageBatch batch) => Received.TrySetResult();

        public void OnUnreachable(UnreachablePeer peer)
        {
        }

        public bool AcceptsSnapshot(Snapshot snapshot) => false;

        public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
