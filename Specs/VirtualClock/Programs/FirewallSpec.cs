using System.Net;
using System.Net.Mail;
using System.Net.Sockets;
using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Votes;

namespace ActorUdp.Specs.VirtualClock.Programs;

/// <summary>A program only reaches the real servers that its test allows.</summary>
public sealed class FirewallSpec : NetworkSpec, IDisposable
{
    private readonly TcpListener _server = new(IPAddress.Loopback, 0);

    public FirewallSpec() => _server.Start();

    private IPEndPoint Target => (IPEndPoint)_server.LocalEndpoint;

    public void Dispose() => _server.Dispose();

    [Fact]
    public async Task Each_way_to_a_server_fails_and_names_it()
    {
        var node = Network.CreateProgram<PollsController>("a", program => program.AllowedTargets.Add("127.0.0.1:1"));
        using var http = new HttpClient();
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var udp = new UdpClient();
        using var mail = new SmtpClient("127.0.0.1", Target.Port);
        Func<Task>[] ways =
        [
            () => http.GetAsync($"http://{Target}/"),
            () => new HttpClient(new SocketsHttpHandler { ActivityHeadersPropagator = null }).GetAsync($"http://{Target}/"),
            () => socket.ConnectAsync(Target),
            () => socket.ConnectAsync([Target.Address], Target.Port, CancellationToken.None).AsTask(),
            async () => socket.ConnectAsync(new SocketAsyncEventArgs { RemoteEndPoint = Target }),
            async () => new TcpClient("127.0.0.1", Target.Port).Dispose(),
            () => Task.Factory.FromAsync(socket.BeginConnect, socket.EndConnect, Target, null),
            async () => udp.Send("x"u8, Target),
            () => udp.SendAsync([1], 1, "127.0.0.1", Target.Port),
            () => mail.SendMailAsync("a@b.invalid", "c@d.invalid", "", ""),
        ];

        foreach (var way in ways)
        {
            var refusal = await Assert.ThrowsAnyAsync<Exception>(() => Until(node.Run(way)));
            Assert.Contains($"may not connect to {Target}.", refusal.Message, StringComparison.Ordinal);
        }
        Assert.False(_server.Pending());
        Assert.Contains(Network.Warnings, warning => warning.Contains($"{Target}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task No_name_is_looked_up_and_no_port_is_opened()
    {
        var node = Network.CreateProgram<PollsController>("a");
        using var listener = new TcpListener(IPAddress.Loopback, 0);

        var lookup = await Assert.ThrowsAsync<SocketException>(
            () => Until(node.Run(() => Dns.GetHostAddressesAsync("db.invalid"))));
        var port = await Assert.ThrowsAsync<SocketException>(() => Until(node.Run(async () => listener.Start())));

        Assert.Contains("may not connect to db.invalid", lookup.Message, StringComparison.Ordinal);
        Assert.Contains("may not open a real port with TcpListener", port.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_allowed_name_is_reached_at_its_address_but_not_by_other_nodes()
    {
        var program = Network.CreateProgram<PollsController>(
            "a", options => options.AllowedTargets.Add($"localhost:{Target.Port}"));

        await ConnectAsync(program);
        await Assert.ThrowsAsync<SocketException>(() => ConnectAsync(Start("b", _ => { })));

        async Task ConnectAsync(SimulatedNode node)
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await Until(node.Run(async () =>
                socket.Connect(Dns.GetHostAddresses("localhost", AddressFamily.InterNetwork)[0], Target.Port)));
            Assert.True(socket.Connected);
        }
    }

    [Fact]
    public async Task A_host_sends_no_datagram_and_opens_no_port()
    {
        var node = Start("a", _ => { });
        using var udp = new UdpClient();
        using var listener = new TcpListener(IPAddress.Loopback, 0);

        await Assert.ThrowsAsync<SocketException>(() => Until(node.Run(async () => udp.Send("x"u8, Target))));
        await Assert.ThrowsAsync<SocketException>(() => Until(node.Run(async () => listener.Start())));
    }
}
