namespace ActorUdp.Compatibility;

/// <summary>
/// Content that is sent while its receiver or sender is replaced. As blocks, it ends where the specs want it to wait, and can't
/// be read twice: only receivers that have kept what they stored can continue.
/// </summary>
internal sealed class Transfer
{
    private const int BlockSize = 1 << 20;

    private readonly Lock _lock = new();
    private Task<string> _result = Task.FromResult("");
    private long _allowed;
    private long _stored;
    private TaskCompletionSource _changed = NewSignal();

    public Transfer() => Options = new StreamOptions { Progress = new Report(this) };

    /// <summary>24 MiB that can't be compressed.</summary>
    public static byte[] Content { get; } = Channels.Noise(24 * BlockSize);

    public StreamOptions Options { get; }

    public void Begin(Task<string> result) => _result = result;

    /// <summary>The content, as far as it is allowed.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> Blocks()
    {
        for (var sent = 0; sent < Content.Length; sent += BlockSize)
        {
            await WaitAsync(() => _allowed > sent);
            yield return Content.AsMemory(sent, BlockSize);
        }
    }

    /// <summary>Allows to send a number of bytes, and waits until the receiver has stored them.</summary>
    public async Task<string> StoreAsync(long bytes)
    {
        Change(() => _allowed = bytes);
        await (await Task.WhenAny(_result, WaitAsync(() => _stored >= bytes))
            .Arrives($"the report that {bytes} bytes are stored"));
        Expect.That(!_result.IsCompleted, $"the transfer ended early: {(_result.IsCompleted ? await _result : "")}");
        return $"{Volatile.Read(ref _stored)}";
    }

    /// <summary>Sends the rest.</summary>
    public Task<string> FinishAsync()
    {
        Change(() => _allowed = Content.Length);
        return _result.Arrives("the end of the transfer");
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task WaitAsync(Func<bool> condition)
    {
        while (true)
        {
            Task changed;
            lock (_lock)
            {
                if (condition())
                    return;
                changed = _changed.Task;
            }
            await changed;
        }
    }

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
            _changed.SetResult();
            _changed = NewSignal();
        }
    }

    private sealed class Report(Transfer transfer) : IProgress<long>
    {
        void IProgress<long>.Report(long value) => transfer.Change(() => transfer._stored = value);
    }
}
