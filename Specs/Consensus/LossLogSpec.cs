using Akka.Event;

namespace ActorUdp.Specs.Consensus;

/// <summary>The log line for lost messages, without Akka's remoting.</summary>
public sealed class LossLogSpec : IAsyncLifetime
{
    private readonly SimulatedEngines _engines = new();
    private readonly List<string> _warnings = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _engines.DisposeAsync().AsTask();

    [Theory]
    [InlineData("restart", "has restarted")]
    [InlineData("silence", "didn't answer for too long")]
    [InlineData("shutdown", "This node has shut down before")]
    public async Task The_sender_logs_how_many_messages_may_be_lost(string cause, string problem)
    {
        var (a, b) = _engines.StartPair();
        _engines.Network["a"].System.EventStream.Subscribe(new Reader(_warnings), typeof(Warning));
        a.Send(2, [1]);
        await _engines.Pass(1);
        _engines.Network.Isolate("b");
        await _engines.Network.AtOnce(() => Array.ForEach(new int[7], _ => a.Send(2, [2])));

        if (cause == "restart")
        {
            await _engines.Network.Restart("b");
            _engines.Network.HealAll();
        }
        await (cause == "shutdown" ? _engines.Network.Stop("a") : _engines.Pass(40));

        var line = Assert.Single(_warnings);
        Assert.Contains(problem, line, StringComparison.Ordinal);
        Assert.Contains(b.Address.HostAndPort, line, StringComparison.Ordinal);
        Assert.EndsWith("Messages that may be lost, because it hasn't confirmed them: 7.", line, StringComparison.Ordinal);
    }

    // An actor would have stopped before the last line.
    private sealed class Reader(List<string> lines) : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems, "reader");

        public override IActorRefProvider Provider => throw new NotSupportedException();

        protected override void TellInternal(object message, IActorRef sender) => lines.Add($"{((Warning)message).Message}");
    }
}
