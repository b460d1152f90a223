using System.Net;
using System.Net.WebSockets;
using System.Text.RegularExpressions;
using ActorUdp.Diagnostics;

namespace ActorUdp.Sockets;

/// <summary>Opens WebSockets to the gateways of peers.</summary>
internal sealed partial class WebSocketDialer(
    IDatagramNetwork network, TimeProvider time, ReceivePool pool, TimeSpan idleTimeout, CallbackLog callbacks)
{
    /// <summary>The subprotocol. A server that accepts it is a gateway, not another program.</summary>
    public const string Subprotocol = "actor-udp";

    private const string Login = "Set the header Authorization, or a cookie, in UdpTransport.ConfigureWebSocket.";

    /// <summary>How long the other end may take to confirm that a WebSocket is closed.</summary>
    public static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    // With proxies and TLS, several round trips are needed, and the program may have to get a token.
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(15);

    // Some load balancers recognize a client by a cookie, and lead it to the same server again.
    private readonly CookieContainer _cookies = new();

    /// <summary>Configures each WebSocket that this node opens. Null: the defaults of .NET.</summary>
    public Func<PeerAddress, ClientWebSocketOptions, CancellationToken, ValueTask>? Configure { get; set; }

    /// <summary>Connects to a gateway.</summary>
    /// <returns>The connection, or why there is none.</returns>
    public async Task<(TcpDatagramSocket? Path, string Problem)> ConnectAsync(PeerAddress gateway)
    {
        if (network.IsSimulated)
            return (null, $"{gateway} can't be reached: a simulated network has no WebSockets.");
        var socket = new ClientWebSocket();
        using var timeout = new CancellationTokenSource(_timeout, time);
        try
        {
            socket.Options.AddSubProtocol(Subprotocol);
            socket.Options.CollectHttpResponseDetails = true;
            socket.Options.Cookies = _cookies;

            // With this header, ASP.NET Core and others answer 401 instead of leading to a page for logging in.
            socket.Options.SetRequestHeader("X-Requested-With", "XMLHttpRequest");
            await ConfigureAsync(gateway, socket.Options, timeout.Token).WaitAsync(timeout.Token).ConfigureAwait(false);
            await socket.ConnectAsync(gateway.WebSocketUri!, timeout.Token).ConfigureAwait(false);
            if (socket.SubProtocol != Subprotocol)
                throw new WebSocketException("another program accepts WebSockets there");
            var stream = WebSocketStream.Create(socket, WebSocketMessageType.Binary, CloseTimeout);
            return (new TcpDatagramSocket(stream, new GatewayAddress(gateway), pool, time, idleTimeout, idleTimeout), "");
        }
        catch (Exception e)
        {
            var isRefused = socket.HttpStatusCode is not 0 and not HttpStatusCode.SwitchingProtocols;
            if (isRefused)
                Forget(_cookies.GetCookies(gateway.WebSocketUri!));

            // .NET's message about a proxy contains the password for it, and ends with a quotation mark too many.
            var cause = timeout.IsCancellationRequested
                ? $"no answer within {_timeout.TotalSeconds} s"
                : Credentials().Replace(e.GetBaseException().Message, "").TrimEnd('.', '"');
            var problem = isRefused ? ProblemOf(gateway, socket.HttpStatusCode) : $"{gateway} can't be reached: {cause}.";
            socket.Dispose();
            return (null, problem);
        }
    }

    [GeneratedRegex("(?<=://)[^/@\\s]*@")]
    private static partial Regex Credentials();

    /// <summary>An old cookie can be the reason why a server refuses.</summary>
    private static void Forget(CookieCollection cookies)
    {
        foreach (Cookie cookie in cookies)
            cookie.Expired = true;
    }

    private async Task ConfigureAsync(PeerAddress gateway, ClientWebSocketOptions options, CancellationToken timeout)
    {
        try
        {
            if (Configure is { } configure)
                await configure(gateway, options, timeout).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OperationCanceledException || !timeout.IsCancellationRequested)
        {
            callbacks.OnFailed("UdpTransport.ConfigureWebSocket", e);
            throw;
        }
    }

    private static string ProblemOf(PeerAddress gateway, HttpStatusCode status)
    {
        var advice = status switch
        {
            < HttpStatusCode.MultipleChoices => $"This is a web page and no gateway. If it is for logging in: {Login}",
            < HttpStatusCode.BadRequest => $"The server leads to another address. If that is for logging in: {Login}",
            HttpStatusCode.Unauthorized => $"A login is required. {Login}",
            HttpStatusCode.Forbidden =>
                "This client isn't allowed to connect. Check the rights of its login, "
                + "or set one in UdpTransport.ConfigureWebSocket.",
            HttpStatusCode.NotFound => "Check the path of the address, and that the server calls MapActorUdpGateway with it.",
            HttpStatusCode.UpgradeRequired => "A proxy in front of the server must forward the headers Upgrade and Connection.",
            HttpStatusCode.TooManyRequests =>
                "The server has reached its limit for connections, of this host or of all together.",
            >= HttpStatusCode.InternalServerError => "Check that the server behind this address is running.",
            _ => "A gateway would answer 101 (SwitchingProtocols).",
        };
        return $"{gateway} answers with the HTTP status {(int)status} ({status}). {advice}";
    }
}
