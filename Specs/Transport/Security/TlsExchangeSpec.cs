using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ActorUdp.Configuration;
using ActorUdp.Security;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>Two ends of a TLS handshake in memory, and ends that send something else.</summary>
public sealed class TlsExchangeSpec : IDisposable
{
    private static readonly CertificateAuthority _authority = new("Spec CA");
    private static readonly X509Certificate2 _certificateA = _authority.Issue("node-a");
    private static readonly X509Certificate2 _certificateB = _authority.Issue("node-b");

    private readonly TransportTls _a;
    private readonly TransportTls _b;

    public TlsExchangeSpec()
    {
        _a = SpecNode.Create(_certificateA, _authority.Certificate);
        _b = SpecNode.Create(_certificateB, _authority.Certificate);
    }

    public void Dispose()
    {
        _a.Dispose();
        _b.Dispose();
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    [InlineData(3, ISecureExchange.MaximumMessage)]
    public async Task Each_end_receives_the_message_of_the_other_one(int seed, int size)
    {
        using var pair = new ExchangePair(_a, _b, seed);
        string question = new('q', size);
        string answer = new('a', size);

        await pair.Exchange(question, answer);

        Assert.Equal(
            (question, answer), (Encoding.UTF8.GetString(pair.Listener.Message!), Encoding.UTF8.GetString(pair.Dialer.Message!)));
        Assert.Equal((null, null), (pair.Dialer.Failure, pair.Listener.Failure));
    }

    [Fact]
    public void A_message_that_is_too_long_is_not_sent()
    {
        using var dialer = _a.Dial(new PeerAddress("b", 1), () => { });

        Assert.Throws<ArgumentOutOfRangeException>(() => dialer.Send(new byte[ISecureExchange.MaximumMessage + 1]));
    }

    [Fact]
    public async Task Certificates_are_checked_in_every_handshake_because_none_is_resumed()
    {
        var checks = 0;
        bool Count() => Interlocked.Increment(ref checks) > 0;
        using var a = SpecNode.Create(_authority.Issue("a"), _authority.Certificate, validator: (_, _, _, _) => Count());
        using var b = SpecNode.Create(_authority.Issue("b"), _authority.Certificate, validator: (_, _, _, _) => Count());
        for (var i = 0; i < 3; i++)
        {
            using var pair = new ExchangePair(a, b);
            await pair.Exchange();
            Assert.NotNull(pair.Dialer.Message);
        }
        Assert.Equal(6, checks);
    }

    [Theory]
    [InlineData("GET / HTTP/1.1\r\nHost: node-b\r\n\r\n")]
    [InlineData("\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0")]
    [InlineData("\u0016\u0003\u0001\0\u0005hello")]
    [InlineData("\u0015\u0003\u0003\0\u0002\u0002\u0028")]
    public async Task Other_bytes_than_a_handshake_only_fail_the_exchange(string text)
    {
        Func<ISecureExchange>[] ends = [() => _b.Accept("x", () => { }), () => _a.Dial(new PeerAddress("b", 1), () => { })];
        foreach (var begin in ends)
        {
            var exchange = begin();
            exchange.Receive(Encoding.Latin1.GetBytes(text));
            await Eventually.Holds(() => exchange.Failure is not null, () => "the exchange hasn't failed");

            Assert.Equal(SecureExchangeProblem.NoAgreement, exchange.Failure!.Problem);
            exchange.Dispose();
            await ((TlsExchange)exchange).Completion;
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_damaged_byte_anywhere_only_fails_the_exchange()
    {
        using var whole = new ExchangePair(_a, _b);
        await whole.Exchange();
        for (var step = 0; step < 20; step++)
        {
            using var pair = new ExchangePair(_a, _b, step) { DamageAt = whole.Carried * step / 21 };
            pair.Dialer.Send("question"u8);

            await pair.Until(() => pair.Damaged?.Failure is not null);

            Assert.Equal(SecureExchangeProblem.NoAgreement, pair.Damaged!.Failure!.Problem);
            Assert.Null(pair.Dialer.Message);
        }
    }

    [Fact]
    public void A_handshake_without_end_fails_at_a_limit()
    {
        using var listener = _b.Accept("x", () => { });
        byte[] record = [0x16, 3, 1, 0x40, 0, .. new byte[1_000]];
        for (var i = 0; i <= TlsPipe.Limit / record.Length; i++)
        {
            Assert.NotEqual("the handshake is too long", listener.Failure?.TextForPeer);
            listener.Receive(record);
        }
        Assert.NotNull(listener.Failure);
    }

    [Fact]
    public async Task A_message_with_more_bytes_than_allowed_fails_the_exchange()
    {
        using var dialer = new RawDialer(_b);

        await dialer.Run(Options(), [0x10, 0x01, .. new byte[0x1001]]);

        Assert.Equal(SecureExchangeProblem.NoAgreement, dialer.Listener.Failure!.Problem);
        Assert.Contains("4097 bytes", dialer.Listener.Failure.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bytes_after_the_message_fail_the_exchange()
    {
        using var dialer = new RawDialer(_b);

        await dialer.Run(Options(), [0, 1, 7, 99]);
        dialer.Listener.Send([]);

        await Eventually.Holds(() => dialer.Listener.Failure is not null, () => "the bytes weren't noticed");
    }

    [Fact]
    public async Task Another_service_with_a_certificate_of_the_same_authority_is_refused()
    {
        using var dialer = new RawDialer(_b);
        var options = Options();
        options.ApplicationProtocols = null;

        await dialer.Run(options, [0, 1, 7]);

        Assert.Equal(SecureExchangeProblem.NoAgreement, dialer.Listener.Failure!.Problem);
        Assert.Contains("another protocol", dialer.Listener.Failure.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_dialer_without_a_certificate_is_refused_unless_the_listener_allows_it(bool isRequired)
    {
        UdpSettings settings = new() { TlsRequireMutualAuthentication = isRequired };
        using var listener = SpecNode.Create(_authority.Issue("node-b"), _authority.Certificate, settings);
        using var dialer = new RawDialer(listener);
        var options = Options();
        options.ClientCertificateContext = null;

        await dialer.Run(options, [0, 1, 7]);

        Assert.Equal(isRequired ? SecureExchangeProblem.NoCertificate : null, dialer.Listener.Failure?.Problem);
        Assert.Equal(isRequired ? null : [7], dialer.Listener.Message);
    }

    [Fact]
    public async Task An_exchange_ends_whenever_it_is_disposed()
    {
        using var whole = new ExchangePair(_a, _b);
        await whole.Exchange();
        for (var step = 0; step < 12; step++)
        {
            var bytes = whole.Carried * step / 13;
            using var pair = new ExchangePair(_a, _b, step);
            pair.Dialer.Send("question"u8);
            await pair.Until(() => pair.Carried >= bytes);
            pair.Dispose();

            await ((TlsExchange)pair.Dialer).Completion.WaitAsync(TimeSpan.FromSeconds(30));
            await ((TlsExchange)pair.Listener).Completion.WaitAsync(TimeSpan.FromSeconds(30));
            Assert.Equal((null, null), (pair.Dialer.Failure, pair.Listener.Failure));
            pair.Listener.Receive("late"u8);
            Assert.Equal(0, pair.Dialer.Take(new byte[10]));
        }
    }

    private SslClientAuthenticationOptions Options() => _a.ClientOptions(new PeerAddress("node-b", 1), (_, _, _, _) => true);
}
