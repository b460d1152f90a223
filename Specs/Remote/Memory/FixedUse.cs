using ActorUdp.Endpoints;

namespace ActorUdp.Specs.Remote;

/// <summary>A heap whose use the spec decides. It has no garbage.</summary>
internal sealed class FixedUse : Collector
{
    private long _allocated;

    public long Bytes { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public int Collections { get; private set; }

    public override long InUse => Bytes;

    // Each result of a collection is outdated at once.
    public override long Allocated => Interlocked.Add(ref _allocated, 1L << 30);

    public override void Collect() => Collections++;
}
