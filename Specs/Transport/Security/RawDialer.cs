using System.IO.Pipelines;
using System.Net.Security;
using ActorUdp.Security;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>A dialer that doesn't follow the rules of <see cref="TlsExchange"/>.</summary>
internal sealed class RawDialer : IDisposable
{
    private readonly SemaphoreSlim _news = new(0);
    private readonly TlsPipe _bytes;
    private readonly SslStream _tls;

    public RawDialer(TransportTls listener)
    {
        _bytes = new TlsPipe(() => _news.Release(), PipeScheduler.ThreadPool);
        _tls = new SslStream(_bytes);
        Listener = listener.Accept("10.0.0.1:4000", () => _news.Release());
    }

    public ISecureExchange Listener { get; }

    /// <summary>Connects, writes bytes, and waits for the listener's verdict.</summary>
    public async Task Run(SslClientAuthenticationOptions options, byte[] content)
    {
        var writing = Write(options, content);
        var buffer = new byte[1_200];
        while (Listener.Failure is null && Listener.Message is null)
        {
            var sent = _bytes.Take(buffer);
            Listener.Receive(buffer.AsSpan(0, sent));
            var received = Listener.Take(buffer);
            _ = _bytes.Receive(buffer.AsSpan(0, received));
            if (sent + received == 0 && !await _news.WaitAsync(TimeSpan.FromSeconds(30)))
                throw new TimeoutException($"The dialer is {writing.Status}.");
        }
    }

    public void Dispose()
    {
        Listener.Dispose();
        _bytes.CloseOwnerEnd();
        _tls.Dispose();
    }

    private async Task Write(SslClientAuthenticationOptions options, byte[] content)
    {
        await _tls.AuthenticateAsClientAsync(options);
        await _tls.WriteAsync(content);
    }
}
