using System.Diagnostics;
using System.Diagnostics.Tracing;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using ActorUdp.TestKit.Rewritten;

namespace ActorUdp.TestKit.Processes;

/// <summary>
/// .NET announces each HTTP request and each connection before it begins. This class asks the <see cref="Firewall"/> about them,
/// so that it also sees code that isn't rewritten. Thread-safe.
/// </summary>
internal sealed class ConnectionEvents : EventListener, IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private const string Request = "System.Net.Http.Request";

    private static readonly Lazy<ConnectionEvents> _instance = new(Subscribe);

    // A socket first writes an event, which has the address, but can't stop it. Then it starts an activity, for which the reverse
    // holds.
    [ThreadStatic]
    private static string? _address;

    /// <summary>Begins to watch, for the rest of this process.</summary>
    public static void Watch() => _ = _instance.Value;

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "HttpHandlerDiagnosticListener")
            value.Subscribe(this, name => name == Request && Firewall.Current is not null);
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is not (Request, { } payload) || Firewall.Current is not { } firewall)
            return;
        var target = ((HttpRequestMessage)payload.GetType().GetProperty("Request")!.GetValue(payload)!).RequestUri!;
        try
        {
            firewall.CheckConnection(target.IdnHost, target.Port);
        }
        catch (SocketException e)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, e.Message, e);
        }
    }

    public void OnCompleted()
    {
        // A listener has ended.
    }

    public void OnError(Exception error)
    {
        // Listeners have no errors.
    }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "System.Net.Sockets")
            EnableEvents(eventSource, EventLevel.Informational);
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData is { EventName: "ConnectStart", Payload: [string address] })
            _address = address;
    }

    private static ConnectionEvents Subscribe()
    {
        var events = new ConnectionEvents();
        DiagnosticListener.AllListeners.Subscribe(events);
        ActivitySource.AddActivityListener(new ActivityListener
        {
            ShouldListenTo = source => source.Name.EndsWith("System.Net.Sockets", StringComparison.Ordinal),
            Sample = BeforeConnect,
        });
        return events;
    }

    private static ActivitySamplingResult BeforeConnect(ref ActivityCreationOptions<ActivityContext> options)
    {
        var address = _address;
        _address = null;
        if (Firewall.Current is not null)
            SocketChecks.BeforeConnect(TargetOf(address), port: 0, nameof(Socket));
        return ActivitySamplingResult.None;
    }

    /// <summary>
    /// Reads the text of a <see cref="SocketAddress"/>, such as <c>InterNetwork:16:{0,80,127,0,0,1,0,0,0,0,0,0,0,0}</c>.
    /// </summary>
    private static object TargetOf(string? text)
    {
        var parts = text?.Split([':', '{', ',', '}'], StringSplitOptions.RemoveEmptyEntries);
        if (parts is not [var family, _, .. var numbers])
            return new Unknown();

        // The text lacks the two bytes of the family.
        byte[] bytes = [.. numbers.Select(number => byte.Parse(number, CultureInfo.InvariantCulture))];
        return family switch
        {
            nameof(AddressFamily.InterNetwork) => new IPEndPoint(new IPAddress(bytes[2..6]), (bytes[0] << 8) | bytes[1]),
            nameof(AddressFamily.InterNetworkV6) => new IPEndPoint(new IPAddress(bytes[6..22]), (bytes[0] << 8) | bytes[1]),
            nameof(AddressFamily.Unix) => new UnixDomainSocketEndPoint(Encoding.UTF8.GetString(bytes).TrimEnd('\0')),
            _ => new Unknown(),
        };
    }

    /// <summary>A target that no test can allow.</summary>
    private sealed class Unknown
    {
        public override string ToString() => "an unknown address";
    }
}
