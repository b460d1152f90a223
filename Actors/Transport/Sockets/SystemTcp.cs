using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>The TCP of the operating system.</summary>
internal sealed class SystemTcp : ITcpNetwork
{
    public static SystemTcp Instance { get; } = new();

    public Task<IPAddress[]> Resolve(string host) => SystemNetwork.Instance.Resolve(host);

    public async Task<ITcpConnection> ConnectAsync(
        IPAddress[] addresses, int port, IPAddress? source, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        SocketOptions.Instance.TrySet(socket, SocketOption.NoDelay, 1);
        try
        {
            if (source is not null)
                socket.Bind(new IPEndPoint(source, 0));
            await socket.ConnectAsync(addresses, port, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception)
        {
            socket.Dispose();
            throw;
        }
        return Connection.Of(socket);
    }

    public ITcpListener Listen(IPEndPoint local, int backlog, Action<Socket> configure)
    {
        var socket = new Socket(local.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            configure(socket);
            socket.Bind(local);
            socket.Listen(backlog);
            return new Listener(socket);
        }
        catch (Exception)
        {
            socket.Dispose();
            throw;
        }
    }

    private sealed class Listener(Socket socket) : ITcpListener
    {
        public int Port { get; } = ((IPEndPoint)socket.LocalEndPoint!).Port;

        public async Task<ITcpConnection> AcceptAsync() => Connection.Of(await Accepting.NextAsync(socket).ConfigureAwait(false));

        public void Dispose() => socket.Dispose();
    }

    private sealed class Connection(Socket socket) : NetworkStream(socket, ownsSocket: true), ITcpConnection
    {
        public Stream Stream => this;

        public IPEndPoint Remote => (IPEndPoint)Socket.RemoteEndPoint!;

        public bool IsSilent => !Socket.Poll(0, SelectMode.SelectRead);

        public static Connection Of(Socket socket)
        {
            try
            {
                return new(socket);
            }
            catch (IOException)
            {
                // The other end has already reset it.
                socket.Dispose();
                throw new SocketException((int)SocketError.ConnectionReset);
            }
        }

        public void Configure(Action<Socket> configure) => configure(Socket);

        public void EndSending() => Socket.Shutdown(SocketShutdown.Send);
    }
}
