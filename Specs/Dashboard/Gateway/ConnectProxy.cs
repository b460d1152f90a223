using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ActorUdp.Specs.Dashboard.Gateway;

/// <summary>An HTTP proxy that only knows CONNECT, and asks for a password.</summary>
internal sealed class ConnectProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public ConnectProxy()
    {
        _listener.Start();
        _ = Accept();
    }

    public Uri Url => new($"http://{_listener.LocalEndpoint}");

    /// <summary>Whether it refuses every password.</summary>
    public bool Refuses { get; init; }

    /// <summary>The last server that a client has connected to.</summary>
    public string? Target { get; private set; }

    public void Dispose() => _listener.Dispose();

    private async Task Accept()
    {
        try
        {
            while (true)
                _ = Serve(await _listener.AcceptTcpClientAsync());
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // Disposed.
        }
    }

    private async Task Serve(TcpClient client)
    {
        using (client)
        {
            var stream = client.GetStream();
            string request;
            while ((request = await ReadHead(stream)).Length > 0)
            {
                var words = request.Split(' ');
                var hasPassword = request.Contains("\r\nProxy-Authorization: Basic ", StringComparison.OrdinalIgnoreCase);
                if (words[0] != "CONNECT" || !hasPassword || Refuses)
                {
                    await stream.WriteAsync(
                        "HTTP/1.1 407 Password\r\nProxy-Authenticate: Basic realm=\"spec\"\r\nContent-Length: 0\r\n\r\n"u8
                            .ToArray());
                    continue;
                }
                Target = words[1];
                using var server = new TcpClient();
                await server.ConnectAsync(IPEndPoint.Parse(Target));
                await stream.WriteAsync("HTTP/1.1 200 Connected\r\n\r\n"u8.ToArray());
                await Task.WhenAny(stream.CopyToAsync(server.GetStream()), server.GetStream().CopyToAsync(stream));
                return;
            }
        }
    }

    private static async Task<string> ReadHead(NetworkStream stream)
    {
        var head = new StringBuilder();
        var next = new byte[1];
        while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            if (await stream.ReadAsync(next) == 0)
                return "";
            head.Append((char)next[0]);
        }
        return head.ToString();
    }
}
