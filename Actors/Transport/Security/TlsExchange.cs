using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Security;

/// <summary>
/// A TLS handshake with certificates, and one message each way within it: a length of 2 bytes and the content. It computes when
/// the <see cref="HandshakeScheduler"/> lets it. The owner's calls return at once.
/// </summary>
internal sealed class TlsExchange : ISecureExchange
{
    private const int LengthSize = 2;

    /// <summary>Marks a length: what follows is the reason why the other end's certificate is refused.</summary>
    private const int RefusalFlag = 0x8000;

    private readonly TaskCompletionSource<byte[]> _toSend = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HandshakeScheduler.Handshake _scheduler;
    private readonly TlsPipe _bytes;
    private readonly TransportTls _context;
    private readonly PeerAddress? _dialed;
    private readonly string _peer;
    private readonly Action _wake;
    private readonly PeerCredentials _credentials;
    private readonly NodeKeys? _trial;

    // Null as soon as the other end's certificate is accepted.
    private SecureExchangeFailure? _refusal =
        new(
            SecureExchangeProblem.NoCertificate,
            "The operating system hasn't checked the other end.",
            "a certificate is required");

    private volatile byte[]? _message;
    private SecureExchangeFailure? _failure;
    private volatile bool _isDisposed;

    /// <summary>Starts the exchange.</summary>
    /// <param name="context">Certificates and rules.</param>
    /// <param name="dialed">The peer that this node dials; null if the peer dials this node.</param>
    /// <param name="peer">The peer's address for messages.</param>
    /// <param name="wake">Called on any thread when there is something new, until shortly after <see cref="Dispose"/>.</param>
    public TlsExchange(TransportTls context, PeerAddress? dialed, string peer, Action wake)
    {
        _context = context;
        _dialed = dialed;
        _peer = peer;
        _wake = wake;
        _trial = dialed is null ? null : context.TrialFor(dialed);
        _credentials = new(context.Keys?.Issuer) { Trial = _trial?.Issuer };
        _scheduler = new HandshakeScheduler.Handshake(context.Scheduler, isDial: dialed is not null);

        // The application may wait while it checks a peer. Other dials don't wait for it.
        var scheduler = context.Simulated
            ?? (dialed is not null && context.Rules.CallsApplication ? PipeScheduler.ThreadPool : _scheduler);
        _bytes = new TlsPipe(Wake, scheduler);
        var turn = new TaskCompletionSource();
        Completion = RunAsync(turn.Task);
        scheduler.Schedule(_ => turn.SetResult(), null);
    }

    public byte[]? Message => _message;

    public Credentials Credentials => _credentials;

    public bool IsComputing => _bytes.IsComputing;

    public Func<byte[], IPacketCipher> NewCipher => OpenSslCipher.Create;

    public SecureExchangeFailure? Failure => Volatile.Read(ref _failure);

    /// <summary>The thumbprint of the other end's certificate; empty if it has sent none.</summary>
    internal string PeerThumbprint { get; private set; } = "";

    /// <summary>Completes, never with an error, after <see cref="Dispose"/> or a failure.</summary>
    internal Task Completion { get; }

    public void Receive(ReadOnlySpan<byte> bytes)
    {
        if (!_bytes.Receive(bytes))
        {
            var text = $"{_peer} has sent more than {TlsPipe.Limit} bytes as a handshake.";
            Fail(new(SecureExchangeProblem.NoAgreement, text, "the handshake is too long"));
            _bytes.CloseOwnerEnd();
        }
    }

    public int Take(Span<byte> target) => _bytes.Take(target);

    public void Send(ReadOnlySpan<byte> message)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(message.Length, ISecureExchange.MaximumMessage);
        _ = _toSend.TrySetResult(Frame(message, isRefusal: false));
    }

    public void Dispose()
    {
        _isDisposed = true;
        _ = _toSend.TrySetCanceled();
        _bytes.CloseOwnerEnd();
    }

    private async Task RunAsync(Task firstTurn)
    {
        // This method continues where the scheduler runs.
        await firstTurn.ConfigureAwait(false);
        if (_isDisposed)
            return;
        using var tls = new SslStream(_bytes);
        try
        {
            await AuthenticateAsync(tls).ConfigureAwait(false);
            (byte[] Content, bool IsRefusal)? early = null;
            if (_refusal is not null && _dialed is null && _context.Rules.IsAnswer(PeerThumbprint, null))
            {
                // Only the dialer's message says which peer it is.
                early = await ReadAsync(tls).ConfigureAwait(false);
                if (AddressIn(early.Value.Content) is { } claimed && _context.Rules.IsAnswer(PeerThumbprint, claimed))
                    _refusal = null;
            }
            if (_refusal is not null)
            {
                // The owner must find these bytes when it sees the failure.
                await tls.WriteAsync(Frame(Encoding.ASCII.GetBytes(_refusal.TextForPeer), isRefusal: true)).ConfigureAwait(false);
                Fail(_refusal);
                return;
            }
            if (_dialed is not null)
                await tls.WriteAsync(await _toSend.Task.ConfigureAwait(false)).ConfigureAwait(false);
            (var message, var isRefusal) = early ?? await ReadAsync(tls).ConfigureAwait(false);
            if (isRefusal)
            {
                var reason = string.Concat(Encoding.ASCII.GetString(message).Where(c => !char.IsControl(c)));
                var own = tls.LocalCertificate is X509Certificate2 certificate ? NodeCertificate.Describe(certificate) : "none";
                var text = $"{_peer} refuses this node's certificate, {own}: {reason}. Its log says more.";
                Fail(new(SecureExchangeProblem.RejectedByPeer, text, ""));
                return;
            }
            if (_dialed is not null)
                _context.Shared?.OnAccepted(_dialed, PeerThumbprint);
            else
                _scheduler.OnProven();
            _message = message;
            Wake();
            if (_dialed is null)
                await tls.WriteAsync(await _toSend.Task.ConfigureAwait(false)).ConfigureAwait(false);
            _ = await tls.ReadAsync(new byte[1]).ConfigureAwait(false);
            throw new InvalidDataException("nothing may follow the message");
        }
        catch (Exception e)
        {
            var text = $"The TLS handshake with {_peer} has failed: {e.Message} {e.InnerException?.Message}".TrimEnd();
            Fail(new(SecureExchangeProblem.NoAgreement, text, "the TLS handshake has failed"));
        }
    }

    private async Task AuthenticateAsync(SslStream tls)
    {
        if (_dialed is not null)
        {
            var options = _context.ClientOptions(_dialed, Check);
            options.ClientCertificateContext = _trial?.Certificate.Context ?? options.ClientCertificateContext;
            await tls.AuthenticateAsClientAsync(options).ConfigureAwait(false);
        }
        else
        {
            await tls.AuthenticateAsServerAsync(_context.ServerOptions(Check)).ConfigureAwait(false);
        }
        if (tls.NegotiatedApplicationProtocol != TransportTls.ApplicationProtocol)
            throw new AuthenticationException("the other end speaks another protocol");
        RequireForwardSecrecy(tls);
    }

    public static void RequireForwardSecrecy(SslStream tls)
    {
        // Other cipher suites don't protect what was recorded if the certificate's key becomes known later.
        var cipher = tls.NegotiatedCipherSuite.ToString();
        if (tls.SslProtocol != SslProtocols.Tls13 && !cipher.StartsWith("TLS_ECDHE_", StringComparison.Ordinal))
            throw new AuthenticationException($"the cipher suite {cipher} has no forward secrecy");
    }

    // SslStream sends no reason on all operating systems if this refuses a certificate. So it only notes the refusal, which is
    // sent instead of a message.
    private bool Check(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        PeerThumbprint = (certificate as X509Certificate2)?.Thumbprint ?? "";
        _credentials.Peer = Issuer.Of(certificate is null ? null : chain);
        _refusal = _context.Rules.Check(certificate as X509Certificate2, chain, errors, _peer, _dialed);
        return true;
    }

    /// <summary>The address that a dialer claims to have in its message; null if there is none.</summary>
    private static PeerAddress? AddressIn(byte[] message) =>
        TlsMessages.TryReadDialer(message, out _, out _, out var hello)
        && Datagram.Open(hello, out _, out var body) == Verdict.Ok
        && HelloMessage.Read(body, out var dialer) == Verdict.Ok
        && PeerAddress.TryParseReceived(Encoding.UTF8.GetString(dialer.AdvertisedAddress), out var address)
            ? address
            : null;

    private static byte[] Frame(ReadOnlySpan<byte> content, bool isRefusal)
    {
        var frame = new byte[LengthSize + content.Length];
        BinaryPrimitives.WriteUInt16BigEndian(frame, (ushort)(isRefusal ? content.Length | RefusalFlag : content.Length));
        content.CopyTo(frame.AsSpan(LengthSize));
        return frame;
    }

    private static async Task<(byte[] Content, bool IsRefusal)> ReadAsync(SslStream tls)
    {
        var length = new byte[LengthSize];
        await tls.ReadExactlyAsync(length).ConfigureAwait(false);
        var value = BinaryPrimitives.ReadUInt16BigEndian(length);
        var size = value & ~RefusalFlag;
        if (size > ISecureExchange.MaximumMessage)
            throw new InvalidDataException($"the message has {size} bytes, but {ISecureExchange.MaximumMessage} are allowed");
        var content = new byte[size];
        await tls.ReadExactlyAsync(content).ConfigureAwait(false);
        return (content, size != value);
    }

    private void Fail(SecureExchangeFailure failure)
    {
        if (!_isDisposed)
        {
            // The first one is the cause of the others.
            _ = Interlocked.CompareExchange(ref _failure, failure, null);
            _wake();
        }
    }

    private void Wake()
    {
        if (!_isDisposed)
            _wake();
    }
}
