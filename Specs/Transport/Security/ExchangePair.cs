using System.Text;
using ActorUdp.Security;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>
/// Two ends of a handshake. The pair carries their bytes in pieces of random size, as the transport's thread would.
/// </summary>
internal sealed class ExchangePair : IDisposable
{
    /// <summary>More than TLS allows in one piece, so that no end waits for the rest of it.</summary>
    private const int LongestRecord = 20_000;

    private static readonly PeerAddress _address = new("node-b.example", 9000);

    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _news = new(0);
    private readonly Random _random;

    public ExchangePair(TransportTls dialer, TransportTls listener, int seed = 1)
    {
        _random = new Random(seed);
        Dialer = dialer.Dial(_address, Wake);
        Listener = listener.Accept("10.0.0.1:4000", Wake);
    }

    public ISecureExchange Dialer { get; }

    public ISecureExchange Listener { get; }

    /// <summary>Bytes that were carried both ways.</summary>
    public int Carried { get; private set; }

    /// <summary>The number of the byte that is damaged on the way; more useless bytes follow it.</summary>
    public int? DamageAt { get; init; }

    /// <summary>The end that has received the damaged byte.</summary>
    public ISecureExchange? Damaged { get; private set; }

    /// <summary>Sends a message each way, the second one as the answer to the first.</summary>
    public async Task Exchange(string question = "question", string answer = "answer")
    {
        Dialer.Send(Encoding.UTF8.GetBytes(question));
        await Until(() => Listener.Message is not null || IsOver);
        if (Listener.Message is not null)
        {
            Listener.Send(Encoding.UTF8.GetBytes(answer));
            await Until(() => Dialer.Message is not null || IsOver);
        }
    }

    /// <summary>Exchanges messages until both ends have failed.</summary>
    public async Task<(SecureExchangeFailure Dialer, SecureExchangeFailure Listener)> Fail()
    {
        await Exchange();
        await Until(() => IsOver);
        return (Dialer.Failure!, Listener.Failure!);
    }

    /// <summary>Carries bytes until a condition holds.</summary>
    public async Task Until(Func<bool> holds)
    {
        while (true)
        {
            while (Carry(Dialer, Listener) | Carry(Listener, Dialer))
            {
            }
            if (holds())
                return;
            if (!await _news.WaitAsync(_timeLimit))
                throw new TimeoutException($"The dialer {StateOf(Dialer)}, and the listener {StateOf(Listener)}.");
        }
    }

    public void Dispose()
    {
        Dialer.Dispose();
        Listener.Dispose();
    }

    private bool IsOver => Dialer.Failure is not null && Listener.Failure is not null;

    private static string StateOf(ISecureExchange end) =>
        end.Failure?.ToString() ?? (end.Message is null ? "waits for a message" : "has a message");

    private void Wake() => _news.Release();

    private bool Carry(ISecureExchange from, ISecureExchange to)
    {
        var piece = new byte[_random.Next(1, 1_200)];
        var size = from.Take(piece);
        var isDamaged = DamageAt - Carried is { } at && at >= 0 && at < size;
        if (isDamaged)
        {
            piece[DamageAt!.Value - Carried] ^= 0x10;
            Damaged = to;
        }
        to.Receive(piece.AsSpan(0, size));
        to.Receive(new byte[isDamaged ? LongestRecord : 0]);
        Carried += size;
        return size > 0;
    }
}
