using ActorUdp.Cli.Application;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>The place where the nodes of one run persist their events. Disposing deletes the events.</summary>
internal interface IJournalStore : IAsyncDisposable
{
    /// <summary>HOCON that makes a node use this store.</summary>
    string Settings { get; }

    /// <summary>Returns the events of all entities, in any order.</summary>
    Task<List<Entry>> ReadAsync(CancellationToken cancelled);
}
