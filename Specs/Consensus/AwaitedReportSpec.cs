namespace ActorUdp.Specs.Consensus;

/// <summary>Programs that await a report to the engine.</summary>
public sealed class AwaitedReportSpec
{
    [Fact]
    public async Task A_program_that_awaits_a_report_does_not_continue_inside_the_engine()
    {
        using var system = ActorSystem.Create("spec", """
            akka { loglevel = OFF, loggers = [], stdout-loglevel = OFF }
            actor-udp { hostname = "127.0.0.1", port = 0, shutdown-flush-timeout = 200 ms }
            """);
        var engine = new WaitingEngine();
        await using var transport = new ConsensusTransport(system, engine);
        var program = Task.Run(async () =>
        {
            await engine.Unreachable.Task;
            return engine.CallingThread == Environment.CurrentManagedThreadId;
        });

        // Nobody listens at this port.
        transport.Replicas.Add(shard: 1, replica: 2, new PeerAddress("127.0.0.1", 1));
        transport.Send(new MessageHeader(1, 1, 2, TrafficClass.Replication), [1]);

        Assert.False(await program.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    private sealed class WaitingEngine : IConsensusHandler
    {
        private int _callingThread;

        public TaskCompletionSource Unreachable { get; } = new();

        public int CallingThread => Volatile.Read(ref _callingThread);

        public void OnMessages(in MessageBatch batch)
        {
        }

        public void OnUnreachable(UnreachablePeer peer)
        {
            Volatile.Write(ref _callingThread, Environment.CurrentManagedThreadId);
            Unreachable.TrySetResult();
            Volatile.Write(ref _callingThread, 0);
        }

        public bool AcceptsSnapshot(Snapshot snapshot) => false;

        public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
