namespace ActorUdp.Protocol;

/// <summary>
/// The memory that one node may use for all its peers: five eighths of its heap. Sending never takes the memory for receiving, so
/// two nodes with full send queues still take each other's messages. Thread-safe. Sizes are in bytes.
/// </summary>
internal sealed class MemoryBudget
{
    /// <param name="heap">The memory that the process may use.</param>
    /// <param name="beforeAllocation">Called before a buffer for messages is allocated. Specs throw exceptions there.</param>
    public MemoryBudget(long heap, Action? beforeAllocation = null)
    {
        Sending = new(SendingOf(heap), beforeAllocation);
        Receiving = new(windows: heap / 16, messages: heap / 16, largest: heap / 4, Sending);
    }

    /// <summary>The messages that peers haven't confirmed.</summary>
    public SendMemory Sending { get; }

    /// <summary>The messages that haven't reached their recipients.</summary>
    public ReceiveMemory Receiving { get; }

    /// <summary>A budget that limits nothing, for a connection that belongs to no node.</summary>
    public static MemoryBudget Unlimited() => new(long.MaxValue / 2);

    /// <summary>The share for sending: half of a heap, in whole MiB.</summary>
    public static long SendingOf(long heap) => Math.Max(1, (heap >> 20) / 2) << 20;
}
