using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>Only the end of a process may end an idle connection with FIN. Specs with processes show that it does.</summary>
public sealed class IdleConnectionsSpec : IDisposable
{
    private const int Uid = 7;
    private const ulong Ticket = 12345;

    private readonly Channel<IdleState> _states = Channel.CreateUnbounded<IdleState>();
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(60));
    private readonly CancellationTokenSource _stopped = new();
    private readonly IDisposable _listener;
    private readonly IPEndPoint _address;

    public IdleConnectionsSpec()
    {
        _listener = IdleConnections.Instance.Listen(new(IPAddress.Loopback, 0), Ticket, Uid, out var port, _stopped.Token);
        _address = new(IPAddress.Loopback, port);
    }

    public void Dispose()
    {
        _listener.Dispose();
        _limit.Dispose();
        _stopped.Dispose();
    }

    [Fact]
    public async Task A_listener_that_ends_in_a_running_process_resets_its_connections()
    {
        using var connection = Open(_address, Ticket, Uid);
        Assert.Equal(IdleState.Opened, await Next());

        _listener.Dispose();

        Assert.Equal(IdleState.Broken, await Next());
    }

    [Fact]
    public async Task A_listener_says_that_its_actors_have_stopped_also_to_later_connections()
    {
        using var earlier = Open(_address, Ticket, Uid);
        Assert.Equal(IdleState.Opened, await Next());

        await _stopped.CancelAsync();

        Assert.Equal(IdleState.Stopped, await Next());
        using var later = Open(_address, Ticket, Uid);
        Assert.Equal([IdleState.Opened, IdleState.Stopped], [await Next(), await Next()]);
    }

    [Theory]
    [InlineData(Ticket + 1, Uid)]
    [InlineData(Ticket, Uid + 1)]
    public async Task It_only_opens_with_the_ticket_and_to_the_expected_process(ulong ticket, int uid)
    {
        using var connection = Open(_address, ticket, uid);

        Assert.Equal(IdleState.Broken, await Next());
    }

    [Fact]
    public async Task Connections_that_are_reset_before_they_are_accepted_do_no_harm()
    {
        for (var i = 0; i < 200; i++)
        {
            using var hasty = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            hasty.Connect(_address);
            hasty.Close(timeout: 0);
        }

        // The last ones may still count against the limit of their host.
        IdleState state;
        do
        {
            using var connection = Open(_address, Ticket, Uid);
            state = await Next();
        }
        while (state == IdleState.Broken);
        Assert.Equal(IdleState.Opened, state);
    }

    [Fact]
    public async Task A_connection_through_a_proxy_proves_nothing()
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        using var connection = Open((IPEndPoint)proxy.LocalEndpoint, Ticket, Uid);
        using var near = new TcpClient { Client = await Accepting.NextAsync(proxy.Server).WaitAsync(_limit.Token) };
        using var far = new TcpClient();
        await far.ConnectAsync(_address, _limit.Token);

        _ = near.GetStream().CopyToAsync(far.GetStream(), _limit.Token);
        _ = far.GetStream().CopyToAsync(near.GetStream(), _limit.Token);

        Assert.Equal(IdleState.Indirect, await Next());
    }

    private IDisposable Open(IPEndPoint address, ulong ticket, int uid) =>
        IdleConnections.Instance.Open(address, ticket, uid, state => _states.Writer.TryWrite(state));

    private ValueTask<IdleState> Next() => _states.Reader.ReadAsync(_limit.Token);
}
