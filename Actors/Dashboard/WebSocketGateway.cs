using System.Net;
using System.Net.WebSockets;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;
using Akka.Actor;
using Microsoft.AspNetCore.Http;

namespace ActorUdp.Dashboard;

/// <summary>Accepts WebSockets, and passes their datagrams to the transport of an actor system.</summary>
/// <param name="system">Finds the actor system. Akka.Hosting starts it with the application.</param>
/// <param name="stopping">Cancelled when the application stops. The web server then waits for open requests.</param>
internal sealed class WebSocketGateway(Func<ActorSystem> system, CancellationToken stopping)
{
    public async Task Run(HttpContext context)
    {
        var core = UdpTransport.Get(system()).Core;
        var address = context.Connection.RemoteIpAddress;
        var remote = new IPEndPoint(address ?? IPAddress.Loopback, context.Connection.RemotePort).Serialize();
        var host = HostCounts.HostOf(remote);
        if (FindObjection(context, core) is var (status, text))
        {
            await Refuse(context, status, text).ConfigureAwait(false);
        }
        else if (!core.Streams.TryReserve(host))
        {
            await Refuse(
                context,
                StatusCodes.Status429TooManyRequests,
                "This node has too many connections, from this host or in total.\n").ConfigureAwait(false);
        }
        else
        {
            await Receive(context, core, remote, host).ConfigureAwait(false);
        }
    }

    private (int Status, string Text)? FindObjection(HttpContext context, TransportCore core)
    {
        var request = context.Request;
        if (!context.WebSockets.IsWebSocketRequest)
        {
            var scheme = request.IsHttps ? "wss" : "ws";
            return (StatusCodes.Status426UpgradeRequired,
                "This address is for programs that use ActorUdp. "
                + $"They open a WebSocket to {scheme}://{request.Host}{request.PathBase}{request.Path}\n"
                + "If such a program gets this answer, a proxy on the way doesn't forward the headers Upgrade and Connection.\n");
        }
        if (!context.WebSockets.WebSocketRequestedProtocols.Contains(WebSocketDialer.Subprotocol))
            return (StatusCodes.Status400BadRequest, $"The WebSocket must have the subprotocol {WebSocketDialer.Subprotocol}.\n");

        // Only browsers send this header. Otherwise, any web page could connect with the cookies and from the network of its
        // visitors.
        if (request.Headers.Origin.Count > 0)
            return (StatusCodes.Status403Forbidden, "Web pages can't use this address.\n");
        return stopping.IsCancellationRequested || core.Services.IsShuttingDown
            ? (StatusCodes.Status503ServiceUnavailable, "This node is shutting down.\n")
            : null;
    }

    private static Task Refuse(HttpContext context, int status, string text)
    {
        context.Response.StatusCode = status;
        if (status == StatusCodes.Status426UpgradeRequired && HttpProtocol.IsHttp11(context.Request.Protocol))
            context.Response.Headers.Upgrade = "websocket";
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(text, context.RequestAborted);
    }

    private async Task Receive(HttpContext context, TransportCore core, SocketAddress remote, ulong host)
    {
        TcpDatagramSocket path;
        try
        {
            var socket = await context.WebSockets.AcceptWebSocketAsync(WebSocketDialer.Subprotocol).ConfigureAwait(false);
            var stream = WebSocketStream.Create(socket, WebSocketMessageType.Binary, WebSocketDialer.CloseTimeout);
            path = new TcpDatagramSocket(
                stream, remote, core.Buffers.Pool, core.Services.Environment.Time,
                core.Services.Settings.HandshakeTimeout, core.Services.Settings.IdleTimeout);
        }
        catch
        {
            core.Streams.Release(host);
            throw;
        }
        await using var end = stopping.Register(() => _ = End(core, path));
        await core.Streams.ReceiveAsync(path, host).ConfigureAwait(false);
    }

    /// <summary>Sends the messages that wait for the program at the other end, and closes the connection.</summary>
    private static async Task End(TransportCore core, TcpDatagramSocket path)
    {
        await Task.WhenAll(core.Outbound.Where(link => core.Inbound.PathTo(link.Peer)?.Socket == path).Select(
            link => link.Close(CloseReason.Shutdown))).ConfigureAwait(false);
        path.Dispose();
    }
}
