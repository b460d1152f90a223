using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor.Internal;
using Akka.Cluster.Sharding;

namespace ActorUdp.Specs.TestKit.Support;

/// <summary>
/// The extractor of one region. It fails if <c>ShardId</c> is called outside that region, or twice for one message. It also notes
/// that, because the caller could catch the exception.
/// </summary>
internal sealed class StrictExtractor(SimulatedNetwork network, IMessageExtractor inner) : IMessageExtractor
{
    private static readonly ConditionalWeakTable<SimulatedNetwork, ConcurrentQueue<string>> _faults = [];

    private int _turn = -1;

    public static IEnumerable<string> FaultsIn(SimulatedNetwork network) => _faults.GetOrCreateValue(network).Distinct();

    public string? EntityId(object message) => inner.EntityId(message);

    public object? EntityMessage(object message) => inner.EntityMessage(message);

    public string? ShardId(object message) => throw Fail("Akka no longer calls this overload of ShardId.");

    public string ShardId(string entityId, object? messageHint = null)
    {
        if (InternalCurrentActorCellKeeper.Current is not { } cell || cell.Props.Type != typeof(ShardRegion))
            throw Fail("ShardId is called outside its region.");
        if (cell.CurrentEnvelopeId == _turn)
            throw Fail("ShardId is called twice for one message.");
        _turn = cell.CurrentEnvelopeId;
        return inner.ShardId(entityId, messageHint);
    }

    private InvalidOperationException Fail(string fault)
    {
        _faults.GetOrCreateValue(network).Enqueue(fault);
        return new(fault);
    }
}
