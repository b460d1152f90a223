using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>A node replaces a socket that has become unusable, also if it may not use TCP.</summary>
public sealed class BrokenSocketSpec
{
    // A search for a silent peer must not take as long as the production timeouts.
    private const string Settings = "path = udp, heartbeat-interval = 200 ms, unreachable-timeout = 1 s";

    public enum Fault
    {
        /// <summary>Receiving has failed.</summary>
        Stops,

        /// <summary>The machine has lost the socket's address, and the system refuses to send.</summary>
        HasNoAddress,

        /// <summary>The machine has lost the socket's address, and nothing arrives any more.</summary>
        IsSilent,
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Fault.Stops)]
    [InlineData(Fault.HasNoAddress)]
    [InlineData(Fault.IsSilent)]
    public async Task Messages_continue_after_the_fault_of_a_socket_to_a_peer(Fault fault)
    {
        List<Breakable> sockets = [];
        var network = new FaultyNetwork
        {
            Socket = inner =>
            {
                var socket = new Breakable(inner);
                sockets.Add(socket);
                return socket;
            },
        };
        await using Node a = Node.Start("a", network, Settings), b = Node.Start("b", Settings);
        var inbox = b.Named("inbox");
        var channel = a.Open(b, "inbox");
        channel.TrySend("before");
        Assert.Equal("before", await inbox.NextText());

        // The first is that of the listener.
        sockets[1].Break(fault);
        channel.TrySend("after");

        Assert.Equal("after", await inbox.NextText());
    }

    [Fact]
    public async Task A_listener_that_stops_receiving_is_bound_again()
    {
        List<Breakable> sockets = [];
        var network = new FaultyNetwork
        {
            Socket = inner =>
            {
                var socket = new Breakable(inner);
                sockets.Add(socket);
                return socket;
            },
        };
        await using Node a = Node.Start("a"), b = Node.Start("b", network, Settings);
        var inbox = b.Named("inbox");
        var restarted = b.Events<ListenerRestarted>();
        var channel = a.Open(b, "inbox");
        channel.TrySend("before");
        Assert.Equal("before", await inbox.NextText());

        sockets[0].Break(Fault.Stops);
        await restarted.Next();
        channel.TrySend("after");

        Assert.Equal("after", await inbox.NextText());
    }

    private sealed class Breakable(IDatagramSocket inner) : FaultySocket(inner), IDatagramHandler
    {
        private readonly IDatagramSocket _inner = inner;
        private volatile IDatagramHandler? _handler;
        private Fault? _fault;

        public void Break(Fault fault)
        {
            _fault = fault;
            if (fault == Fault.Stops)
            {
                _inner.Dispose();
                _handler!.OnStopped(new SocketException((int)SocketError.ConnectionAborted));
            }
        }

        public override void Start(IDatagramHandler handler)
        {
            _handler = handler;
            base.Start(this);
        }

        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            sent = 0;
            switch (_fault)
            {
                case Fault.HasNoAddress:
                    return SocketError.InvalidArgument;
                case Fault.IsSilent:
                    sent = batch.Length;
                    return SocketError.Success;
                default:
                    return base.SendBatch(batch, segment, to, out sent);
            }
        }

        public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory)
        {
            if (_fault is null)
                _handler!.OnDatagram(datagram, source, memory);
        }

        public void OnBatchEnd() => _handler!.OnBatchEnd();

        public void OnNetworkError(SocketError error) => _handler!.OnNetworkError(error);

        public void OnStopped(Exception cause) => _handler!.OnStopped(cause);
    }
}
