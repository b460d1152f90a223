using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Sockets;

/// <summary>
/// A UDP socket. Sending is thread-safe. Received datagrams go to an <see cref="IDatagramHandler"/>, which is called by one
/// thread at a time. A "batch" is a sequence of datagrams of the same size in contiguous memory. Only the last one may be
/// shorter.
/// </summary>
internal interface IDatagramSocket : IDisposable
{
    /// <summary>The largest batch in bytes. The system handles it like a single IPv4 datagram until it is segmented.</summary>
    const int MaximumBatch = 65_507;

    /// <summary>The largest number of datagrams in a batch.</summary>
    const int MaximumBatchSegments = 64;

    /// <summary>The local address.</summary>
    IPEndPoint LocalEndPoint { get; }

    /// <summary>The size of datagrams that are best for this path. 0: found by probing, as in any IP network.</summary>
    int DatagramSize => 0;

    /// <summary>Whether a batch stays one packet on a part of its way, where it may be dropped as such.</summary>
    bool SendsBatches => false;

    /// <summary>Whether its datagrams travel in a TCP connection.</summary>
    bool IsOverTcp => false;

    /// <summary>Whether it calls <see cref="SocketBuffers.Overflowed"/>.</summary>
    bool CountsOverflows => false;

    /// <summary>Why the socket must be replaced, although it reports no error. Null if it works.</summary>
    string? Problem => null;

    /// <summary>Starts receiving. Call it only once.</summary>
    void Start(IDatagramHandler handler);

    /// <summary>
    /// Sends one datagram. A connected socket ignores the address. Network errors are returned, not thrown.
    /// <see cref="SocketError.WouldBlock"/>: the send buffer is full; try again later.
    /// <see cref="SocketError.MessageSize"/>: the datagram is too large for the network interface.
    /// </summary>
    SocketError SendTo(ReadOnlySpan<byte> datagram, SocketAddress to);

    /// <summary>Sends a batch. Errors are those of <see cref="SendTo"/>.</summary>
    /// <param name="batch">
    /// The datagrams: at most <see cref="MaximumBatch"/> bytes and <see cref="MaximumBatchSegments"/> datagrams.
    /// </param>
    /// <param name="segment">The size of each datagram except the last.</param>
    /// <param name="to">The destination. Connected sockets ignore it.</param>
    /// <param name="sent">Bytes of the sent datagrams.</param>
    /// <returns>The first error. It concerns the datagram that starts at <paramref name="sent"/>.</returns>
    SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
    {
        sent = 0;
        do
        {
            var length = Math.Min(segment, batch.Length - sent);
            var error = SendTo(batch.Slice(sent, length), to);
            if (error != SocketError.Success)
                return error;
            sent += length;
        }
        while (sent < batch.Length);

        return SocketError.Success;
    }

    /// <summary>
    /// Sends a batch with parts that are stored elsewhere. They are copied into the batch unless the system can gather them.
    /// </summary>
    /// <param name="batch">The datagrams, as for the other overload, with gaps for the parts.</param>
    /// <param name="parts">
    /// The parts. They must be valid during the call. If they had to be copied, this list is empty afterwards.
    /// </param>
    /// <param name="segment">The size of each datagram except the last.</param>
    /// <param name="to">The destination. Connected sockets ignore it.</param>
    /// <param name="sent">Bytes of the sent datagrams. If parts remain, either nothing or everything was sent.</param>
    /// <returns>The first error, as for the other overload.</returns>
    SocketError SendBatch(Span<byte> batch, DatagramParts parts, int segment, SocketAddress to, out int sent)
    {
        parts.CopyTo(batch);
        return SendBatch(batch, segment, to, out sent);
    }
}

/// <summary>Handles received datagrams. Must not block.</summary>
internal interface IDatagramHandler
{
    /// <summary>A datagram was received. The span and the address are only valid during the call.</summary>
    /// <param name="datagram">The datagram.</param>
    /// <param name="source">The source address.</param>
    /// <param name="memory">
    /// The receive buffer, if keeping a reference to it is cheaper than copying the datagram. Otherwise null.
    /// </param>
    void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory);

    /// <summary>A batch of datagrams is complete.</summary>
    void OnBatchEnd();

    /// <summary>The network reported an error (ICMP). Receiving continues.</summary>
    void OnNetworkError(SocketError error);

    /// <summary>Receiving stopped because the socket failed. Not called after Dispose.</summary>
    void OnStopped(Exception cause);
}
