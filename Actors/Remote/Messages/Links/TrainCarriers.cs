using System.Collections.Concurrent;

namespace ActorUdp.Remote.Messages;

/// <summary>A connection of Akka's remoting whose other end reads trains of datagrams. Thread-safe.</summary>
internal interface ITrainCarrier
{
    /// <summary>Whether this node has opened it.</summary>
    bool IsDialed { get; }

    /// <summary>Returns false if the connection has ended, or is full.</summary>
    bool TryWrite(ReadOnlySpan<byte> train, int segment);
}

/// <summary>
/// Knows the connection that carries the datagrams for each node: the one on which Akka itself writes to it. So Akka's rules still
/// decide which connection counts. Thread-safe.
/// </summary>
internal sealed class TrainCarriers
{
    private readonly ConcurrentDictionary<Address, ITrainCarrier> _used = new();

    public ITrainCarrier? Find(Address node) => _used.GetValueOrDefault(node);

    /// <summary>Akka has written a message. It also acknowledges on connections whose dialers only claim an address.</summary>
    public void OnUsed(Address node, ITrainCarrier carrier) =>
        _used.AddOrUpdate(node, static (_, used) => used, static (_, last, used) => last.IsDialed && !used.IsDialed ? last : used, carrier);

    public void OnEnded(Address node, ITrainCarrier carrier) => _used.TryRemove(new(node, carrier));
}
