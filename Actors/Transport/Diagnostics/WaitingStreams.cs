namespace ActorUdp.Diagnostics;

/// <summary>What a stream or a snapshot waits for.</summary>
internal enum StreamWaitReason
{
    /// <summary>The sender or the receiver already has as many streams as it takes.</summary>
    Slot,

    /// <summary>Other transfers need the free space of the disk.</summary>
    Disk,

    /// <summary>The store or the engine hasn't finished an earlier transfer to the same place.</summary>
    Earlier,
}

/// <summary>Counts the streams of a node that wait. Thread-safe.</summary>
internal sealed class WaitingStreams
{
    private readonly long[] _counts = new long[Enum.GetValues<StreamWaitReason>().Length];

    public long Of(StreamWaitReason reason) => Volatile.Read(ref _counts[(int)reason]);

    public void Add(StreamWaitReason reason) => Interlocked.Increment(ref _counts[(int)reason]);

    public void Remove(StreamWaitReason reason) => Interlocked.Decrement(ref _counts[(int)reason]);
}
