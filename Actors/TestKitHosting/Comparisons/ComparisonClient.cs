using Akka.Actor;
using Akka.Hosting;

namespace ActorUdp.TestKit;

/// <summary>What one call of the client of a <see cref="FaultComparison"/> can use. No fault hits the client itself.</summary>
public sealed class ComparisonClient
{
    internal ComparisonClient(SimulatedNetwork network, HttpClient http, int number)
    {
        Network = network;
        Http = http;
        Number = number;
    }

    /// <summary>Counts the calls of a run, from 0. Use it to vary the requests, so that they reach all nodes.</summary>
    public int Number { get; }

    /// <summary>A load balancer in front of all web applications. Its base address is <c>https://localhost/</c>.</summary>
    public HttpClient Http { get; }

    /// <summary>The network of this run. Don't advance its time, or cause faults.</summary>
    public SimulatedNetwork Network { get; }

    /// <summary>
    /// The actor system of a node that is ready, for programs without an <see cref="ActorRegistry"/>. The nodes take turns by
    /// <see cref="Number"/>.
    /// </summary>
    /// <exception cref="InvalidOperationException">No node is ready.</exception>
    public ActorSystem System => Network.Nodes.Where(IsReady).ToArray() is [_, ..] nodes
        ? nodes[Number % nodes.Length].System
        : throw new InvalidOperationException("No node is ready.");

    /// <summary>
    /// Returns an actor from an <see cref="ActorRegistry"/>, for example a region.
    /// The nodes that are ready and have it take turns.
    /// </summary>
    /// <typeparam name="TKey">The type with which the program has registered the actor.</typeparam>
    /// <exception cref="InvalidOperationException">No such node is ready.</exception>
    public IActorRef Actor<TKey>()
    {
        SimulatedNode[] nodes =
            [.. Network.Nodes.Where(node => IsReady(node) && ActorRegistry.For(node.System).TryGet<TKey>(out _))];
        if (nodes is [])
            throw new InvalidOperationException($"No node that is ready has registered an actor for {typeof(TKey).Name}.");
        return Actor<TKey>(nodes[Number % nodes.Length].Name);
    }

    /// <summary>Returns an actor from the <see cref="ActorRegistry"/> of one node. Choose a node that is no victim.</summary>
    /// <typeparam name="TKey">The type with which the program has registered the actor.</typeparam>
    /// <param name="node">The node's name.</param>
    /// <exception cref="ArgumentException">There is no such node.</exception>
    /// <exception cref="MissingActorRegistryEntryException">The node has no such actor.</exception>
    public IActorRef Actor<TKey>(string node)
    {
        if (!Network[node].IsAlive)
        {
            Network.Requests!.Warn(
                $"The client has used an actor of {node} after that node had ended. Call Actor without a node, "
                    + "or choose other Victims.");
        }
        return ActorRegistry.For(Network[node].System).Get<TKey>();
    }

    private static bool IsReady(SimulatedNode node) =>
        node is { IsAlive: true, Started.IsCompletedSuccessfully: true, Host: null or { IsStopping: false } }
        && !Membership.IsJoining(node);
}
