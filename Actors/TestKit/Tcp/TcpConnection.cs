using System.Net;
using System.Net.Sockets;

namespace ActorUdp.TestKit.Tcp;

/// <summary>What a process learns about its connection. The lock of the machine is held.</summary>
internal interface ITcpUser
{
    void OnOpened();

    void OnBytes(ReadOnlyMemory<byte> bytes);

    /// <summary>The last call. <see cref="SocketError.Success"/>: the peer has closed the connection in order.</summary>
    void OnEnded(SocketError error);
}

/// <summary>
/// One end of a simulated TCP connection. The lock of its machine guards it.
/// </summary>
internal sealed class TcpConnection
{
    private readonly Dictionary<int, Segment> _early = [];
    private readonly TcpSender _sender;
    private readonly Action<Segment> _transmit;
    private readonly Action _forget;
    private int _expected;
    private bool _isOpen;
    private bool _isClosed;
    private bool _peerHasClosed;
    private bool _isOver;

    /// <param name="machine">The machine of this end.</param>
    /// <param name="remote">The other end, as this one sees it.</param>
    /// <param name="transmit">Sends a segment to it.</param>
    /// <param name="forget">Called once, when the connection is over.</param>
    public TcpConnection(TcpMachine machine, IPEndPoint remote, Action<Segment> transmit, Action forget)
    {
        Remote = remote;
        _transmit = transmit;
        _forget = forget;
        _sender = new(machine, segment => transmit(segment with { Expected = _expected }), () => End(SocketError.TimedOut));
    }

    public IPEndPoint Remote { get; }

    /// <summary>Null after its process has ended.</summary>
    public ITcpUser? User { get; set; }

    /// <summary>Whether it accepts bytes to send.</summary>
    public bool IsWritable => !_isClosed && !_isOver;

    /// <summary>Sends the first segment of a dialer.</summary>
    public void Dial() => _sender.Send(SegmentKind.Open);

    /// <summary>Answers the first segment of a dialer.</summary>
    public void Accept()
    {
        _expected = 1;
        _sender.Send(SegmentKind.Open);
    }

    public void Write(ReadOnlyMemory<byte> bytes)
    {
        for (var start = 0; start < bytes.Length; start += Segment.MaximumPayload)
            _sender.Send(SegmentKind.Data, bytes.Slice(start, Math.Min(Segment.MaximumPayload, bytes.Length - start)));
    }

    /// <summary>Ends this direction after all bytes that were written.</summary>
    public void Close()
    {
        if (!IsWritable)
            return;
        _isClosed = true;
        _sender.Send(SegmentKind.Close);
    }

    /// <summary>The process has ended. The machine still sends what it has written, but refuses further bytes.</summary>
    public void Abandon()
    {
        User = null;
        if (_isOpen)
            Close();
        else
            End(SocketError.OperationAborted);
    }

    /// <summary>Ends the connection at once, and tells the peer.</summary>
    public void Reset()
    {
        _transmit(new(SegmentKind.Reset, 0, 0));
        End(SocketError.ConnectionReset);
    }

    /// <summary>Ends the connection without telling the peer.</summary>
    public void End(SocketError error)
    {
        if (_isOver)
            return;
        _isOver = true;
        _sender.Dispose();
        _forget();
        if (!_peerHasClosed)
            User?.OnEnded(error);
    }

    public void OnSegment(Segment segment)
    {
        if (segment.Kind == SegmentKind.Reset)
        {
            End(_isOpen ? SocketError.ConnectionReset : SocketError.ConnectionRefused);
            return;
        }
        if (User is null && segment.Kind == SegmentKind.Data)
        {
            Reset();
            return;
        }

        // Both ends are open when the peer has their first segment.
        _sender.OnSegment(segment);
        if (!_isOpen && _sender.Acknowledged > 0)
        {
            _isOpen = true;
            User?.OnOpened();
        }
        if (segment.Kind != SegmentKind.Ack)
            Receive(segment);
        if (_peerHasClosed && _isClosed && _sender.IsIdle)
            End(SocketError.Success);
    }

    private void Receive(Segment segment)
    {
        if (segment.Number >= _expected)
            _early[segment.Number] = segment;
        while (_early.Remove(_expected, out var next))
        {
            _expected++;
            Consume(next);
        }
        _transmit(new(SegmentKind.Ack, 0, _expected));
    }

    private void Consume(Segment segment)
    {
        if (segment.Kind == SegmentKind.Data)
        {
            User?.OnBytes(segment.Payload);
        }
        else if (segment.Kind == SegmentKind.Close)
        {
            _peerHasClosed = true;
            User?.OnEnded(SocketError.Success);
        }
    }
}
