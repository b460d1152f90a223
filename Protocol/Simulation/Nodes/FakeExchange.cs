using System.Runtime.InteropServices;
using ActorUdp.Protocol;

namespace ActorUdp.Simulation.Nodes;

/// <summary>
/// Takes the place of TLS: two flights of the usual size in each direction, but neither certificates nor encryption. The last
/// flight of each end is its message. Each flight has its length in front of it.
/// </summary>
/// <param name="isDialer">The end of the exchange.</param>
/// <param name="onAgreed">Called at the listener with both messages; null: not of interest.</param>
internal sealed class FakeExchange(bool isDialer, Action<byte[], byte[]>? onAgreed = null) : ISecureExchange
{
    private const int DialerFlight = 300;
    private const int ListenerFlight = 3_000;

    private readonly List<byte> _input = [];
    private readonly List<byte> _output = [];
    private byte[]? _ownMessage;
    private int _flights;

    public byte[]? Message { get; private set; }

    public SecureExchangeFailure? Failure { get; private set; }

    public void Receive(ReadOnlySpan<byte> bytes)
    {
        _input.AddRange(bytes);
        while (Failure is null && _input.Count >= sizeof(ushort))
        {
            var length = _input[0] | (_input[1] << 8);
            if (length > ISecureExchange.MaximumMessage || _flights == 2)
                Failure = new SecureExchangeFailure(SecureExchangeProblem.NoAgreement, "the other end sends something else", "");
            if (Failure is not null || _input.Count < sizeof(ushort) + length)
                return;
            var flight = CollectionsMarshal.AsSpan(_input).Slice(sizeof(ushort), length).ToArray();
            _input.RemoveRange(0, sizeof(ushort) + length);
            OnFlight(flight);
        }
    }

    public int Take(Span<byte> target)
    {
        var count = Math.Min(target.Length, _output.Count);
        CollectionsMarshal.AsSpan(_output)[..count].CopyTo(target);
        _output.RemoveRange(0, count);
        return count;
    }

    public void Send(ReadOnlySpan<byte> message)
    {
        _ownMessage = message.ToArray();
        Write(isDialer ? new byte[DialerFlight] : _ownMessage);
        if (!isDialer)
            onAgreed?.Invoke(Message!, _ownMessage);
    }

    public void Dispose() => _output.Clear();

    private void OnFlight(byte[] flight)
    {
        if (++_flights == 2)
            Message = flight;
        else
            Write(isDialer ? _ownMessage! : new byte[ListenerFlight]);
    }

    private void Write(byte[] flight) => _output.AddRange([(byte)flight.Length, (byte)(flight.Length >> 8), .. flight]);
}
