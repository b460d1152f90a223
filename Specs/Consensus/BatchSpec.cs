using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs.Consensus;

/// <summary>An engine sends several messages with one call.</summary>
public sealed class BatchSpec : IDisposable
{
    private readonly List<ActorSystem> _systems = [];

    public void Dispose() => Task.WhenAll(_systems.Select(system => system.Terminate())).Wait();

    [Fact]
    public async Task Messages_to_several_nodes_and_of_all_classes_arrive_in_order()
    {
        const int Count = 5_000;
        Engine a = Start("a"), b = Start("b"), c = Start("c");
        a.Transport.Replicas.Add(1, 2, b.Address);
        a.Transport.Replicas.Add(1, 3, c.Address);
        var random = new Random(4);
        var messages = new OutgoingMessage[Count];
        for (var i = 0; i < Count; i++)
        {
            // Some need a batch of their own.
            var payload = new byte[random.Next(200) == 0 ? 40_000 : random.Next(sizeof(int), 300)];
            BitConverter.TryWriteBytes(payload, i);
            messages[i] = new OutgoingMessage(
                new MessageHeader(1, 1, (ulong)(2 + (random.Next(10) / 8)), (TrafficClass)(random.Next(20) / 9)), payload);
        }
        Assert.Equal(new MessageBatchResult(MessageResult.Accepted, Count), a.Transport.SendBatch(messages));

        foreach ((var engine, var replica) in ((Engine, ulong)[])[(b, 2), (c, 3)])
        {
            OutgoingMessage[] expected = [.. messages.Where(message => message.Header.To == replica)];
            await engine.Gets(expected.Length);
            Assert.All(Enum.GetValues<TrafficClass>(), traffic => Assert.Equal(
                expected.Where(message => message.Header.Traffic == traffic).Select(message =>
                    Convert.ToHexString(message.Payload.Span)),
                engine.Messages.Where(message => message.Traffic == traffic).Select(message =>
                    Convert.ToHexString(message.Payload))));
        }
    }

    [Fact]
    public async Task The_result_says_which_message_is_refused_and_why()
    {
        Engine a = Start("a", "send-queue.replicas = 1 MiB, maximum-message-size = 1 MiB"), b = Start("b");
        a.Transport.Replicas.Add(1, 2, b.Address);
        OutgoingMessage small = Message(2, 10), unknown = Message(9, 10), large = Message(2, 2 << 20);

        Assert.Equal(new MessageBatchResult(MessageResult.Accepted, 0), a.Transport.SendBatch([]));
        Assert.Equal(
            new MessageBatchResult(MessageResult.UnknownReplica, 2), a.Transport.SendBatch([small, small, unknown, small]));
        Assert.Equal(new MessageBatchResult(MessageResult.TooLarge, 1), a.Transport.SendBatch([small, large]));
        await b.Gets(3);
        await a.DisposeAsync();
        Assert.Equal(new MessageBatchResult(MessageResult.Closed, 0), a.Transport.SendBatch([small]));
    }

    [Fact]
    public void A_full_queue_accepts_the_beginning_of_a_batch()
    {
        // Nobody reads this socket, so nothing leaves the queue.
        using var mute = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var a = Start("a", "send-queue.replicas = 1 MiB, path = udp, shutdown-flush-timeout = 200 ms");
        a.Transport.Replicas.Add(1, 2, new PeerAddress("127.0.0.1", ((IPEndPoint)mute.Client.LocalEndPoint!).Port));

        var sent = a.Transport.SendBatch([.. Enumerable.Repeat(Message(2, 1_000), 2_000)]);

        Assert.Equal(MessageResult.QueueFull, sent.Result);
        Assert.InRange(sent.Accepted, 900, 1_100);
    }

    [Fact]
    public async Task Batches_count_while_they_move_to_the_channel()
    {
        using var mute = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var peer = new PeerAddress("127.0.0.1", ((IPEndPoint)mute.Client.LocalEndPoint!).Port);
        var a = Start("a", "path = udp, shutdown-flush-timeout = 200 ms");
        a.Transport.Replicas.Add(1, 2, peer);
        OutgoingMessage[] batch = [.. Enumerable.Repeat(Message(2, 1_000), 200)];
        long accepted = 0;
        long missing = 0;

        var sending = Task.Run(async () =>
        {
            for (var round = 0; round < 20; round++)
            {
                Interlocked.Add(ref accepted, 1_000L * a.Transport.SendBatch(batch).Accepted);
                await Task.Delay(1);
            }
        });
        while (!sending.IsCompleted)
            missing = Math.Max(missing, Interlocked.Read(ref accepted) - a.Transport.QueuedBytes(peer));

        await sending;
        Assert.NotEqual(0, accepted);
        Assert.Equal(0, missing);
    }

    [Fact]
    public async Task The_example_of_the_documentation_sends_its_messages()
    {
        Engine a = Start("a"), b = Start("b");
        a.Transport.Replicas.Add(7, 2, b.Address);

        Assert.Equal(1, BatchExample.Run(a.Transport));

        await b.Gets(1);
        Assert.Equal("vote 5"u8.ToArray(), Assert.Single(b.Messages).Payload);
    }

    [Fact]
    public void The_example_is_the_compiled_one() =>
        DocumentExample.AssertIn("reference/consensus.md", DocumentExample.Read("Consensus/BatchExample.cs", "example-batch"));

    private static OutgoingMessage Message(ulong to, int size) =>
        new(new MessageHeader(1, 1, to, TrafficClass.Replication), new byte[size]);

    private Engine Start(string name, string settings = "")
    {
        var system = ActorSystem.Create(
            name, $"akka.loglevel = OFF, akka.stdout-loglevel = OFF, actor-udp {{ hostname = 127.0.0.1, port = 0, {settings} }}");
        _systems.Add(system);
        return new Engine(system);
    }
}
