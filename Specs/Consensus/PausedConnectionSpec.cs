namespace ActorUdp.Specs.Consensus;

/// <summary>Acknowledged messages that wait for a paused engine when their connection is lost.</summary>
public sealed class PausedConnectionSpec : IAsyncLifetime
{
    private readonly SimulatedEngines _engines = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _engines.DisposeAsync().AsTask();

    [Fact]
    public async Task They_precede_the_messages_of_the_next_connection()
    {
        var (_, b) = await PauseWithThreeMessages();

        await using var restarted = new Engine((await _engines.Network.Restart("a")).System);
        restarted.Transport.Replicas.Add(1, 2, b.Address);
        restarted.Send(2, [4]);
        await _engines.Pass(1);

        Assert.Equal([1, 2, 3, 4], b.Messages.Select(message => message.Payload[0]));
    }

    [Fact]
    public async Task They_are_delivered_if_the_receiver_ends_the_connection()
    {
        var (_, b) = await PauseWithThreeMessages();

        await _engines.Network.AtOnce(() => Assert.Single(b.Transport.Udp.Core.Inbound).Evict());

        Assert.Equal(3, b.Messages.Count);
    }

    private async Task<(Engine A, Engine B)> PauseWithThreeMessages()
    {
        var (a, b) = _engines.StartPair();
        b.Room = new TaskCompletionSource().Task;
        for (byte i = 1; i <= 3; i++)
        {
            a.Send(2, [i]);
            await _engines.Pass(1);
        }
        Assert.Single(b.Messages);
        return (a, b);
    }
}
