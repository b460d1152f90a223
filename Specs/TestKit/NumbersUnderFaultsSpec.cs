using System.Collections.Concurrent;

namespace ActorUdp.Specs.TestKit;

/// <summary>
/// Several threads send to many names, with replies to many names, on all kinds of channels. Meanwhile, links lose datagrams,
/// endpoint actors fail, and the peer restarts with its names in another order.
/// Each message and reply reaches the right recipient.
/// </summary>
public sealed class NumbersUnderFaultsSpec : IDisposable
{
    private const int Names = 40;
    private const int Senders = 30;
    private const int Threads = 4;

    // Small queues, because every restart drops the waiting messages, and the last ones must all arrive in the end.
    private const string Configuration =
        """
        actor-udp {
          reconnect-backoff { initial = 20 ms, maximum = 50 ms }
          send-queue { control = 64 KiB, ordinary = 64 KiB, bulk = 64 KiB }
        }
        """;

    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(60);

    private readonly SimulatedNetwork _network = new(seed: 11);
    private readonly ConcurrentQueue<string> _faults = new();
    private readonly Gauge _arrived = new();
    private readonly Gauge _answered = new();
    private readonly Gauge _last = new();

    public void Dispose() => _network.Dispose();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task No_message_or_reply_reaches_another_recipient()
    {
        var client = _network.CreateNode("client", Configuration);
        var server = _network.CreateNode("server");
        Register(server, incarnation: 0);
        for (var i = 0; i < Senders; i++)
        {
            var name = $"s{i}";
            client.Udp.Register(
                name, (in ReceivedPayload message) => Answered(name, System.Text.Encoding.UTF8.GetString(message.Payload)));
        }
        _network.Everywhere().Lose(0.02).Reorder(0.05, TimeSpan.FromMilliseconds(2));
        using var stop = new CancellationTokenSource();
        Task[] sending = [.. Enumerable.Range(0, Threads).Select(t => OnThread(() => Send(client, t, stop.Token)))];

        for (var round = 1; round <= 6; round++)
        {
            await Progress();
            client.System.ActorSelection("/system/actor-udp/sender-*").Tell(Kill.Instance);
            await Progress();
            server.System.ActorSelection("/system/actor-udp/receiver-*").Tell(Kill.Instance);
            await Progress();
            Assert.Equal(0, server.Udp.Counters.Of(MessageDropReason.BadEnvelope));
            server = await _network.Restart("server");
            Register(server, round);
        }
        await Progress();
        stop.Cancel();
        await Task.WhenAll(sending).WaitAsync(_patience);
        await Finish(client);

        Assert.Equal(0, server.Udp.Counters.Of(MessageDropReason.BadEnvelope));
        Assert.Equal(0, client.Udp.Counters.Of(MessageDropReason.BadEnvelope));
        Assert.Empty(_faults);
    }

    // Half of the names are actors, half are handlers. Their order changes with each incarnation.
    private void Register(SimulatedNode server, int incarnation)
    {
        for (var i = 0; i < Names; i++)
        {
            var name = $"n{(i + (incarnation * 7)) % Names}";
            if (i % 2 == 0)
            {
                server.Udp.Register(name, server.System.ActorOf(Props.Create(() => new Recipient(this, name))));
            }
            else
            {
                server.Udp.Register(name, (in ReceivedPayload message) =>
                    Arrived(name, System.Text.Encoding.UTF8.GetString(message.Payload), message.ReplyTo!));
            }
        }
    }

    private static void Send(SimulatedNode client, int thread, CancellationToken stop)
    {
        var random = new Random(thread);
        var channels = new Dictionary<(int Name, int Sender, ChannelKind Kind), PeerChannel>();
        while (!stop.IsCancellationRequested)
        {
            (int Name, int Sender, ChannelKind Kind) key =
                (random.Next(Names), random.Next(Senders), (ChannelKind)random.Next(4));
            if (!channels.TryGetValue(key, out var channel) || random.Next(20) == 0)
                channels[key] = channel = client.Udp.Open("server:9000", key.Kind, $"n{key.Name}", $"s{key.Sender}");
            if (channel.TrySend($"n{key.Name}|s{key.Sender}") != SendResult.Accepted)
            {
                // The queue is full. Other threads need the cores to empty it.
                stop.WaitHandle.WaitOne(1);
            }
        }
    }

    // Not on the thread pool, because the actors use it.
    private static Task OnThread(Action action) =>
        Task.Factory.StartNew(action, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Waits until more messages and answers have arrived.</summary>
    private async Task Progress()
    {
        await _arrived.Further(500);
        await _answered.Further(500);
    }

    /// <summary>Checks at the end that each name can be reached.</summary>
    private async Task Finish(SimulatedNode client)
    {
        _network.Everywhere().Reset();
        var address = PeerAddress.Parse("server:9000");
        await client.Udp.ConnectAsync(address).WaitAsync(_patience);
        await client.Udp.FlushAsync(address, _patience);
        var all = _last.Further(Names);
        for (var i = 0; i < Names; i++)
            client.Udp.Open(address, ChannelKind.Ordinary, $"n{i}", "s0").TrySend($"n{i}|s0|last");
        await all;
    }

    private void Arrived(string name, string text, PeerChannel replyTo)
    {
        var parts = text.Split('|');
        if (parts[0] != name)
            _faults.Enqueue($"'{text}' reached {name}");
        if (parts.Length > 2)
            _last.Add();
        _arrived.Add();
        replyTo.TrySend(parts[1]);
    }

    private void Answered(string name, string text)
    {
        _answered.Add();
        if (text != name)
            _faults.Enqueue($"the answer to {text} reached {name}");
    }

    private sealed class Recipient : ReceiveActor
    {
        public Recipient(NumbersUnderFaultsSpec spec, string name) =>
            Receive<PeerMessage>(message => spec.Arrived(name, message.Text(), message.ReplyTo!));
    }

    /// <summary>Counts events. A task completes after a number of further events.</summary>
    private sealed class Gauge
    {
        private readonly Lock _lock = new();
        private long _count;
        private long _wanted;
        private TaskCompletionSource _reached = new();

        public void Add()
        {
            lock (_lock)
            {
                if (++_count == _wanted)
                    _reached.SetResult();
            }
        }

        public Task Further(int more)
        {
            lock (_lock)
            {
                _wanted = _count + more;
                _reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                return _reached.Task.WaitAsync(_patience);
            }
        }
    }
}
