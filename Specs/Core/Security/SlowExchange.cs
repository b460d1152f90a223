using ActorUdp.Protocol;
using ActorUdp.Simulation.Nodes;

namespace ActorUdp.Specs.Core.Security;

/// <summary>The listener's end of an exchange. It reads and answers when the spec runs its entries in a queue.</summary>
internal sealed class SlowExchange(Queue<Action> toCompute) : ISecureExchange
{
    private readonly FakeExchange _exchange = new(isDialer: false);
    private readonly List<byte> _unread = [];
    private byte[]? _answer;

    public bool IsComputing => _unread.Count > 0 || _answer is not null;

    public byte[]? Message => _exchange.Message;

    public SecureExchangeFailure? Failure => _exchange.Failure;

    public void Receive(ReadOnlySpan<byte> bytes)
    {
        if (_unread.Count == 0)
            toCompute.Enqueue(Compute);
        _unread.AddRange(bytes);
    }

    public int Take(Span<byte> target) => _exchange.Take(target);

    public void Send(ReadOnlySpan<byte> message)
    {
        _answer = message.ToArray();
        toCompute.Enqueue(() =>
        {
            _exchange.Send(_answer);
            _answer = null;
        });
    }

    public void Dispose() => _exchange.Dispose();

    private void Compute()
    {
        _exchange.Receive(_unread.ToArray());
        _unread.Clear();
    }
}
