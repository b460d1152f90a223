using ActorUdp.TestKit.Rewritten;

namespace ActorUdp.TestKit.Http;

/// <summary>An <see cref="HttpClient"/> for simulated programs, with a timeout in virtual time.</summary>
internal sealed class SimulatedClient : HttpClient, IVirtualTimeout
{
    private readonly SimulatedHandler _handler;

    public SimulatedClient(SimulatedHandler handler)
        : base(handler)
    {
        _handler = handler;
        BaseAddress = new("http://localhost/");
        HttpClientCalls.SetTimeout(this, Timeout);
    }

    public TimeSpan VirtualTimeout { get => _handler.Timeout; set => _handler.Timeout = value; }
}
