using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;

namespace ActorUdp.Streams;

/// <summary>
/// Shows that one transfer waits: in a metric at once, and in the log if it lasts. Used by one caller at a time.
/// </summary>
/// <param name="node">The node; null if nobody watches.</param>
/// <param name="transfer">Names the transfer, at the beginning of a sentence.</param>
internal sealed class TransferWait(NodeServices? node, string transfer)
{
    private static readonly TimeSpan _long = TimeSpan.FromSeconds(10);

    private TimeSpan _waited;
    private bool _isLogged;

    public static TransferWait Unwatched => new(null, "");

    public async Task ForAsync(StreamWaitReason reason, Task turn)
    {
        if (node is null || turn.IsCompleted)
        {
            await turn.ConfigureAwait(false);
            return;
        }
        var began = node.Clock.Now;
        node.Counters.WaitingStreams.Add(reason);
        try
        {
            if (!_isLogged)
                await LogIfLongAsync(node, reason, turn).ConfigureAwait(false);
            await turn.ConfigureAwait(false);
        }
        finally
        {
            node.Counters.WaitingStreams.Remove(reason);
            _waited += node.Clock.Now - began;
        }
    }

    /// <summary>Waits behind other transfers of this node. That is usual, so only the metric shows it.</summary>
    public async Task InLineAsync(Task turn)
    {
        node?.Counters.WaitingStreams.Add(StreamWaitReason.Slot);
        try
        {
            await turn.ConfigureAwait(false);
        }
        finally
        {
            node?.Counters.WaitingStreams.Remove(StreamWaitReason.Slot);
        }
    }

    private static string TextOf(StreamWaitReason reason) => reason switch
    {
        StreamWaitReason.Slot => "the receiver has as many streams as it takes",
        StreamWaitReason.Disk => "other transfers need the free space of the disk",
        _ => "the store or the engine hasn't finished an earlier transfer to the same place",
    };

    private async Task LogIfLongAsync(NodeServices services, StreamWaitReason reason, Task turn)
    {
        if (_waited < _long)
            await turn.WaitAsync(_long - _waited, services.Clock.Provider).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (turn.IsCompleted)
            return;
        _isLogged = true;
        services.Log.Warning(
            "{Transfer} has waited for {Seconds} s, because {Reason}.", transfer, _long.TotalSeconds, TextOf(reason));
    }
}
