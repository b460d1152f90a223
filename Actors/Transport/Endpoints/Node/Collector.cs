namespace ActorUdp.Endpoints;

/// <summary>.NET's garbage collector. Specs that pretend a small heap replace it. Thread-safe. Sizes are in bytes.</summary>
internal class Collector
{
    /// <summary>The objects on the heap, with the garbage.</summary>
    public virtual long InUse => GC.GetTotalMemory(forceFullCollection: false);

    /// <summary>All objects since the process has started.</summary>
    public virtual long Allocated => GC.GetTotalAllocatedBytes();

    public virtual void Collect() => GC.Collect();
}
