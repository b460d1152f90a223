using ActorUdp.Consensus;
using Akka.Configuration;

namespace ActorUdp.Specs.MultiProcess.ApplicationCode;

/// <summary>Two nodes that use everything that replicas accept from an application.</summary>
internal static class ConsensusApplication
{
    public const string OnUnreachable = "IConsensusHandler.OnUnreachable";
    public const string AcceptsSnapshot = "IConsensusHandler.AcceptsSnapshot";
    public const string OnSnapshot = "IConsensusHandler.OnSnapshotAsync";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(30);

    public static async Task Run()
    {
        using var folder = new TempFolder();
        ActorSystem a = Start("a"), b = Start("b");
        var options = new ConsensusOptions
        {
            SnapshotFolder = folder.Path,
            AcceptsAddress = _ =>
            {
                Places.Enter("ConsensusOptions.AcceptsAddress(Func`2 of PeerAddress)");
                return true;
            },
        };
        var engine = new Engine();
        await using (var from = new ConsensusTransport(a, new Engine()))
        await using (var to = new ConsensusTransport(b, engine, options))
        {
            engine.Transport = to;
            from.Replicas.Add(1, 2, to.LocalAddress);
            Assert.Equal(MessageResult.Accepted, from.Send(new MessageHeader(1, 1, 2, TrafficClass.Replication), new Content()));

            // The engine can answer, so the address was learned before it got the message.
            Assert.Equal(MessageResult.Accepted, await engine.Answered.Task.WaitAsync(_timeout));
            var snapshot = await from.SendSnapshotAsync(
                new Snapshot(1, 1, 2, 1, 1),
                ChannelApplication.Blocks("ConsensusTransport.SendSnapshotAsync(IAsyncEnumerable`1)"),
                new ChannelApplication.Progress("ConsensusTransport.SendSnapshotAsync(IProgress`1)")).WaitAsync(_timeout);
            Assert.Equal(SnapshotStatus.Delivered, snapshot.Status);
            using var stream = new ChannelApplication.Content("ConsensusTransport.SendSnapshotAsync(Stream)");
            var next = await from.SendSnapshotAsync(new Snapshot(1, 1, 2, 1, 2), stream).WaitAsync(_timeout);
            Assert.Equal(SnapshotStatus.Delivered, next.Status);
            to.Replicas.Add(1, 3, new PeerAddress("127.0.0.1", 1));
            to.Send(new MessageHeader(1, 2, 3, TrafficClass.Replication), [1]);
            await Places.Entered(OnUnreachable);
        }
        await Task.WhenAll(a.Terminate(), b.Terminate()).WaitAsync(_timeout);

        ActorSystem Start(string name) => ActorSystem.Create(
            name,
            ConfigurationFactory.ParseString("""actor-udp { hostname = "127.0.0.1", port = 0 }""")
                .WithFallback(AkkaParts.Config));
    }

    private readonly struct Content : IMessageContent
    {
        public int Size => 1;

        public void Write(Span<byte> target) => Places.Enter("ConsensusTransport.Send(IMessageContent)");
    }

    private sealed class Engine : IConsensusHandler
    {
        public TaskCompletionSource<MessageResult> Answered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ConsensusTransport? Transport { get; set; }

        public void OnMessages(in MessageBatch batch)
        {
            Places.Enter("ConsensusTransport.ctor(IConsensusHandler)");
            if (Transport is not null)
                Answered.TrySetResult(Transport.Send(new MessageHeader(1, 2, 1, TrafficClass.Replication), [1]));
        }

        public void OnUnreachable(UnreachablePeer peer) => Places.Enter(ConsensusApplication.OnUnreachable);

        public bool AcceptsSnapshot(Snapshot snapshot)
        {
            Places.Enter(ConsensusApplication.AcceptsSnapshot);
            return true;
        }

        public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken)
        {
            Places.Enter(OnSnapshot);
            return ValueTask.CompletedTask;
        }
    }
}
