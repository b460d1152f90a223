using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ActorUdp.Sockets;

namespace ActorUdp.Remote.Messages;

/// <summary>A connection of Akka's remoting whose other end reads trains of datagrams. Thread-safe.</summary>
internal interface ITrainCarrier
{
    /// <summary>Whether this node has opened it.</summary>
    bool IsDialed { get; }

    bool HasEnded { get; }

    /// <summary>Returns false if the connection has ended, or is full.</summary>
    bool TryWrite(ReadOnlySpan<byte> train, int segment);
}

/// <summary>The node, as an <see cref="ITrainCarrier"/> sees it. Thread-safe.</summary>
internal interface ITrainSocket
{
    TrainCarriers Carriers { get; }

    /// <summary>Returns where a thread passes on the datagrams of a node. Null: this node takes none, or hasn't started.</summary>
    /// <param name="node">The address that the node claims.</param>
    /// <param name="carrier">The connection on which its datagrams arrive.</param>
    (IDatagramHandler Router, ActorAddress Source)? TryRoute(Address node, ITrainCarrier carrier);
}

/// <summary>
/// Knows the connection that carries the datagrams for each node: the one on which Akka itself writes to it. So Akka's rules still
/// decide which connection counts. Only answers return on the connection on which the datagrams have arrived, because Akka
/// may still write to the dead connection of an earlier process. Thread-safe.
/// </summary>
internal sealed class TrainCarriers
{
    private readonly ConcurrentDictionary<Address, ITrainCarrier> _used = new();

    // By identity. Each connection has its own object, although several may claim the same address.
    private readonly ConditionalWeakTable<ActorAddress, ITrainCarrier> _arrivals = [];

    private long _carried;

    /// <summary>Whether the connections of this node offer trains.</summary>
    public bool AreOffered { get; set; }

    /// <summary>The bytes of all trains that connections have taken.</summary>
    public long Carried => Interlocked.Read(ref _carried);

    public ITrainCarrier? Find(Address node) => _used.GetValueOrDefault(node);

    /// <summary>Returns false if no connection takes the train.</summary>
    public bool TryWrite(ReadOnlySpan<byte> train, int segment, ActorAddress to)
    {
        var isAnswered = _arrivals.TryGetValue(to, out var arrival) && arrival.TryWrite(train, segment);
        if (!isAnswered && Find(to.Actor.Path.Address)?.TryWrite(train, segment) != true)
            return false;
        Interlocked.Add(ref _carried, train.Length);
        return true;
    }

    /// <summary>Whether datagrams to this very object are answers to trains.</summary>
    public bool IsAnswer(ActorAddress to) => _arrivals.TryGetValue(to, out _);

    /// <summary>Datagrams arrive on a connection. What is sent to this very object is an answer to them.</summary>
    public void OnArrival(ActorAddress source, ITrainCarrier carrier) => _arrivals.Add(source, carrier);

    /// <summary>Akka has written a message. It also acknowledges on connections whose dialers only claim an address.</summary>
    public void OnUsed(Address node, ITrainCarrier carrier) =>
        _used.AddOrUpdate(node, static (_, used) => used, static (_, last, used) => last.IsDialed && !used.IsDialed ? last : used, carrier);

    public void OnEnded(Address node, ITrainCarrier carrier) => _used.TryRemove(new(node, carrier));
}
