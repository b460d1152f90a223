namespace ActorUdp.Cli.Application;

/// <summary>The kinds of traffic. Unless another sender is named, each node's <see cref="Source"/> sends them.</summary>
internal enum Traffic
{
    /// <summary>An order persists the request, and answers.</summary>
    Orders,

    /// <summary>A stock entity answers at once.</summary>
    Queries,

    /// <summary>An order persists the request, answers, and sends <see cref="OrderToStock"/>.</summary>
    Checkouts,

    /// <summary>An order tells a stock entity.</summary>
    OrderToStock,

    /// <summary>A cart lets its child do the work.</summary>
    Children,

    /// <summary>A cart answers after a timer.</summary>
    Timers,

    /// <summary>A cart answers after a task, with <c>PipeTo</c>.</summary>
    Tasks,

    /// <summary>A cart asks another one, and stashes requests until it has the answer.</summary>
    Waiting,

    /// <summary>An order persists the request, and sometimes passivates with <c>PoisonPill</c>.</summary>
    Passivation,

    /// <summary>The singleton gets the request through its proxy.</summary>
    ToSingleton,

    /// <summary>The singleton tells orders.</summary>
    FromSingleton,

    /// <summary>Entities that are never idle tell orders.</summary>
    FromWorker,

    /// <summary>Like <see cref="Orders"/>, but it continues while the node leaves, as the consumer of a queue does.</summary>
    FromConsumer,
}

internal static class TrafficRules
{
    /// <summary>Whether a kind breaks a rule of docs/guide/deployments.md, so that a deployment may lose its requests.</summary>
    public static bool HasRule(this Traffic kind) => kind is Traffic.Tasks or Traffic.Waiting;
}

/// <summary>A message that the ledger follows.</summary>
/// <param name="Kind">What the recipient does with it.</param>
/// <param name="Node">The name of the sender's node.</param>
/// <param name="Number">Each node counts from 1.</param>
/// <param name="From">The ID of the sender.</param>
/// <param name="To">The ID of the recipient.</param>
/// <param name="SentAt">By the clock of <see cref="Entry.At"/>.</param>
internal sealed record Request(Traffic Kind, string Node, int Number, string From, string To, long SentAt);

/// <summary>The answer to a request of a <see cref="Source"/>. Other senders get none.</summary>
/// <param name="Request">The request, as it has arrived.</param>
/// <param name="By">The ID of the actor that has handled it.</param>
internal sealed record Answer(Request Request, string By);
