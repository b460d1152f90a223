using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ActorUdp.Sockets;

namespace ActorUdp.Remote.Messages;

/// <summary>A connection of Akka's remoting whose other end reads batches of datagrams. Thread-safe.</summary>
internal interface IBatchConnection
{
    /// <summary>Whether this node has opened it.</summary>
    bool IsDialed { get; }

    bool HasEnded { get; }

    /// <summary>Returns false if the connection has ended, or is full.</summary>
    bool TryWrite(ReadOnlySpan<byte> batch, int segment);
}

/// <summary>The node, as an <see cref="IBatchConnection"/> sees it. Thread-safe.</summary>
internal interface IBatchSocket
{
    BatchConnections Connections { get; }

    /// <summary>
    /// Returns where a thread passes on the datagrams of a node. Null: this node takes none, or hasn't started.
    /// </summary>
    /// <param name="node">The address that the node claims.</param>
    /// <param name="connection">The connection on which its datagrams arrive.</param>
    (IDatagramHandler Router, ActorAddress Source)? TryRoute(Address node, IBatchConnection connection);
}

/// <summary>
/// Knows the connection that carries the datagrams for each node: the one on which Akka itself writes to it. So Akka's rules
/// still decide which connection counts. Only answers return on the connection on which the datagrams have arrived, because Akka
/// may still write to the dead connection of an earlier process. Thread-safe.
/// </summary>
internal sealed class BatchConnections
{
    private readonly ConcurrentDictionary<Address, IBatchConnection> _used = new();

    // By identity. Each connection has its own object, although several may claim the same address.
    private readonly ConditionalWeakTable<ActorAddress, IBatchConnection> _arrivals = [];

    private long _carried;

    /// <summary>Whether the connections of this node offer batches.</summary>
    public bool AreOffered { get; set; }

    /// <summary>The bytes of all batches that connections have taken.</summary>
    public long Carried => Interlocked.Read(ref _carried);

    public IBatchConnection? Find(Address node) => _used.GetValueOrDefault(node);

    /// <summary>Returns false if no connection takes the batch.</summary>
    public bool TryWrite(ReadOnlySpan<byte> batch, int segment, ActorAddress to)
    {
        var isAnswered = _arrivals.TryGetValue(to, out var arrival) && arrival.TryWrite(batch, segment);
        if (!isAnswered && Find(to.Actor.Path.Address)?.TryWrite(batch, segment) != true)
            return false;
        Interlocked.Add(ref _carried, batch.Length);
        return true;
    }

    /// <summary>Whether datagrams to this very object are answers to batches.</summary>
    public bool IsAnswer(ActorAddress to) => _arrivals.TryGetValue(to, out _);

    /// <summary>Whether the datagrams from this very object arrive on a connection that the other node has opened.</summary>
    public bool IsAccepted(ActorAddress source) => _arrivals.TryGetValue(source, out var connection) && !connection.IsDialed;

    /// <summary>Datagrams arrive on a connection. What is sent to this very object is an answer to them.</summary>
    public void OnArrival(ActorAddress source, IBatchConnection connection) => _arrivals.Add(source, connection);

    /// <summary>Akka has written a message. It also acknowledges on connections whose dialers only claim an address.</summary>
    public void OnUsed(Address node, IBatchConnection connection) =>
        _used.AddOrUpdate(
            node, static (_, used) => used, static (_, last, used) => last.IsDialed && !used.IsDialed ? last : used, connection);

    public void OnEnded(Address node, IBatchConnection connection) => _used.TryRemove(new(node, connection));
}
