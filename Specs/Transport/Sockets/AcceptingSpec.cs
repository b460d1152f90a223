using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>How systems other than Linux accept TCP connections.</summary>
public sealed class AcceptingSpec
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(30);

    [Fact]
    public Task A_connection_without_an_address_is_skipped() => AssertSkipped(new ArgumentException("invalid size"));

    [Theory]
    [InlineData(SocketError.ConnectionReset)]
    [InlineData(SocketError.ConnectionAborted)]
    [InlineData(SocketError.NotConnected)]
    public Task A_connection_that_its_client_has_reset_is_skipped(SocketError error) =>
        AssertSkipped(new SocketException((int)error));

    [Fact]
    public async Task An_error_of_the_listener_is_passed_on()
    {
        var next = Accepting.OnThreadAsync(() => throw new SocketException((int)SocketError.TooManyOpenSockets));

        var error = await Assert.ThrowsAsync<SocketException>(() => next.WaitAsync(_timeLimit));

        Assert.Equal(SocketError.TooManyOpenSockets, error.SocketErrorCode);
    }

    [Fact]
    public async Task The_wait_ends_with_the_listener()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var next = Accepting.OnThreadAsync(listener.Server.Accept);

        listener.Dispose();

        var error = await Record.ExceptionAsync(() => next.WaitAsync(_timeLimit));
        Assert.True(error is SocketException or ObjectDisposedException, $"{error}");
    }

    private static async Task AssertSkipped(Exception error)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var calls = 0;
        var next = Accepting.OnThreadAsync(() => calls++ == 0 ? throw error : listener.AcceptSocket());
        using var client = new TcpClient();

        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);

        using var accepted = await next.WaitAsync(_timeLimit);
        Assert.Equal(((IPEndPoint)client.Client.LocalEndPoint!).Port, ((IPEndPoint)accepted.RemoteEndPoint!).Port);
    }
}
