using ActorUdp.Messaging;

namespace ActorUdp.Specs.Consensus;

/// <summary>Messages that arrive before their engine has started, in virtual time.</summary>
public sealed class EarlyMessagesSpec : IConsensusHandler, IAsyncLifetime
{
    private readonly SimulatedEngines _engines = new();
    private readonly TaskCompletionSource _room = new();
    private readonly Engine _sender;
    private readonly ConsensusTransport _starting;
    private int _received;

    public EarlyMessagesSpec()
    {
        _sender = _engines.Start("a");
        var node = _engines.Network.CreateNode("b", "actor-udp.send-queue.replicas = 1 MiB");
        var options = new ConsensusOptions();
        var early = new EarlyMessages(options.Name, options.SnapshotRecipient);
        early.RegisterWith(node.Udp.Core.Recipients);
        _starting = new ConsensusTransport(node.System, options, early);
        _sender.Transport.Replicas.Add(1, 2, node.Address);
    }

    private long Dropped => _starting.Udp.Counters.Of(MessageDropReason.UnknownRecipient);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _engines.DisposeAsync().AsTask();

    [Fact]
    public async Task The_engine_can_pause_after_the_first_one()
    {
        await SendAsync(3, TrafficClass.Replication, size: 1);

        await _engines.Network.AtOnce(() => _starting.Start(this));
        await _engines.Pass(1);
        Assert.Equal(1, _received);

        await _engines.Network.AtOnce(_room.SetResult);
        await _engines.Until(() => _received == 3);
    }

    [Fact]
    public async Task Heartbeats_are_kept_up_to_a_limit_and_the_others_are_reported()
    {
        await SendAsync(8, TrafficClass.Heartbeat, size: 200_000);

        await _engines.Network.AtOnce(() => _starting.Start(this));

        Assert.Equal(6, _received);
        Assert.Equal(2, Dropped);
    }

    [Fact]
    public async Task They_are_reported_if_the_engine_never_starts()
    {
        await SendAsync(3, TrafficClass.Replication, size: 1);

        await _engines.Network.AtOnce(() => _ = _starting.DisposeAsync().AsTask());

        await _engines.Until(() => Dropped == 3);
    }

    void IConsensusHandler.OnMessages(in MessageBatch batch)
    {
        _received += batch.Count;
        batch.PauseUntil(_room.Task);
    }

    void IConsensusHandler.OnUnreachable(UnreachablePeer peer)
    {
    }

    bool IConsensusHandler.AcceptsSnapshot(Snapshot snapshot) => false;

    ValueTask IConsensusHandler.OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    private async Task SendAsync(int batches, TrafficClass traffic, int size)
    {
        for (var i = 0; i < batches; i++)
        {
            Assert.Equal(MessageResult.Accepted, _sender.Send(to: 2, new byte[size], traffic));
            await _engines.Pass(0.5);
        }
    }
}
