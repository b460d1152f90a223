using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Specs.Transport.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>
/// Datagrams that the system drops because the socket's receive buffer is full are counted, and limit the senders.
/// </summary>
public sealed class SocketOverflowSpec
{
    private const string SmallBuffer = "socket-receive-buffer = 64 KiB";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(20);

    [LinuxSocketFact]
    public async Task Datagrams_dropped_while_the_transport_is_busy_are_counted()
    {
        await using var node = Node.Start("node", SmallBuffer);

        Overflow(node);
    }

    [LinuxSocketFact]
    public async Task After_an_overflow_the_senders_get_budgets_that_fit_into_the_buffer()
    {
        await using var node = Node.Start("node", SmallBuffer);
        await using var sender = Node.Start("sender");
        var received = node.Named("sink");
        var channel = sender.Open(node, "sink");
        var watch = Stopwatch.StartNew();
        Overflow(node);

        // The first turn of the receiver has ended when the second message arrives.
        for (var i = 0; i < 2; i++)
        {
            Assert.Equal(SendResult.Accepted, await channel.SendAsync(new byte[200_000]));
            await received.Next();
        }

        // Linux grants twice the size, and the total doubles in 10 s.
        var budget = Assert.Single(node.Udp.Core.Inbound).Connection.Budget;
        Assert.NotNull(budget);
        Assert.True(budget.Value.Overflows > 0);
        Assert.InRange(budget.Value.Bytes, 1, (128 << 10) * Math.Pow(2, watch.Elapsed.TotalSeconds / 10));
    }

    private static void Overflow(Node node)
    {
        using var busy = new ManualResetEventSlim();
        using var resume = new ManualResetEventSlim();
        var holder = node.System.ActorOf(Props.Create(() => new Holder(busy, resume)).WithDispatcher(UdpTransport.Dispatcher));
        using var flood = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        flood.Connect(new IPEndPoint(IPAddress.Loopback, node.Address.Port));

        holder.Tell("hold");
        Assert.True(busy.Wait(_timeout));
        var datagram = new byte[1_000];
        for (var i = 0; i < 500; i++)
            flood.Send(datagram);
        Assert.Equal(0, node.Udp.Counters.SocketOverflows);
        resume.Set();

        // The system reports dropped datagrams with the next received one.
        Assert.True(SpinWait.SpinUntil(() => flood.Send(datagram) > 0 && node.Udp.Counters.SocketOverflows > 0, _timeout));
    }

    private sealed class Holder : UntypedActor
    {
        private readonly ManualResetEventSlim _busy;
        private readonly ManualResetEventSlim _resume;

        public Holder(ManualResetEventSlim busy, ManualResetEventSlim resume) => (_busy, _resume) = (busy, resume);

        protected override void OnReceive(object message)
        {
            _busy.Set();
            _resume.Wait(_timeout);
        }
    }
}
