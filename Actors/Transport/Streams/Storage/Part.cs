using ActorUdp.Diagnostics;

namespace ActorUdp.Streams;

/// <summary>
/// The incomplete content of a running transfer: a hidden file or folder, and space on the disk for the rest.
/// Nobody else removes it. Used by one caller at a time.
/// </summary>
internal sealed class Part : IDisposable
{
    // Other programs free space without telling.
    private static readonly TimeSpan _measureInterval = TimeSpan.FromSeconds(1);

    private readonly IdleParts _idle;
    private readonly string _name;
    private readonly TransferWait _wait;
    private readonly TimeSpan? _lifetime;
    private bool _hasContent = true;
    private bool _isDisposed;

    private Part(IdleParts idle, string name, StreamOffer offer, TransferWait wait)
    {
        _idle = idle;
        _name = name;
        _wait = wait;
        _lifetime = offer.Lifetime;
        IsPublic = offer.IsPublic;
        Path = idle.PathOf(name, offer.ContentId);
    }

    public string Path { get; }

    public Disk Disk => _idle.Disk;

    /// <inheritdoc cref="StreamOffer.IsPublic"/>
    public bool IsPublic { get; }

    /// <summary>Takes the part for some content, and waits until the disk has space for the rest of it.</summary>
    /// <remarks><c>space</c> is what all of the content takes on the disk, as far as that is known.</remarks>
    /// <exception cref="StreamRefusedException">The content doesn't fit. What was stored of it is removed.</exception>
    public static async Task<Part> OpenAsync(
        IdleParts idle, string name, StreamOffer offer, long space, TransferWait wait, CancellationToken cancellationToken)
    {
        var part = new Part(idle, name, offer, wait);
        for (var changed = idle.Room.NextChange; !idle.Room.TryTake(part.Path); changed = idle.Room.NextChange)
            await wait.ForAsync(StreamWaitReason.Earlier, changed.WaitAsync(cancellationToken)).ConfigureAwait(true);
        try
        {
            idle.Forget(part.Path);
            if (idle.IsDiscarded(part.Path))
                idle.Discard(part.Path);

            // The source may have been public in an earlier attempt, or an earlier release has created the part.
            if (!part.IsPublic)
                Readers.MakePrivate(part.Path);
            var stored = IdleParts.SizeOf(part.Path);
            part._hasContent = stored > 0;
            idle.Room.OnStored(part.Path, stored);
            await part.MakeRoomAsync(space - stored, cancellationToken).ConfigureAwait(true);
            return part;
        }
        catch (StreamRefusedException) when (part._hasContent)
        {
            // Others may wait for the space of this part. Without it, this transfer can wait for them.
            part.Discard();
            part.Dispose();
            return await OpenAsync(idle, name, offer, space, wait, cancellationToken).ConfigureAwait(true);
        }
        catch
        {
            part.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Waits until the disk has space for the next bytes. Idle parts give way, and running transfers take turns.
    /// </summary>
    /// <exception cref="StreamRefusedException">The bytes don't fit, whatever the others do.</exception>
    public async ValueTask MakeRoomAsync(long bytes, CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = _idle.Room.NextChange;
            var answer = _idle.Room.TryPromise(Path, bytes);
            if (answer.Missing == 0)
                return;
            var idleBytes = 0L;
            if (answer.SurelyMissing > 0 && _idle.TryGiveWay(answer.SurelyMissing, out idleBytes))
                continue;

            // A part that was taken meanwhile has counted neither as idle nor as in use.
            if (changed.IsCompleted)
                continue;
            if (!answer.MayFitLater || answer.Missing > idleBytes + answer.Spare)
                throw new StreamRefusedException(StreamRefusal.DiskFull, StorageFault.NoSpaceText);
            var later = Task.Delay(_measureInterval, _idle.Time, cancellationToken);
            await _wait.ForAsync(StreamWaitReason.Disk, Task.WhenAny(changed, later)).ConfigureAwait(true);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    public void OnStored(long bytes)
    {
        _hasContent = true;
        _idle.Room.OnStored(Path, bytes);
    }

    /// <summary>What is stored is useless. <see cref="Dispose"/> removes it.</summary>
    public void Discard() => _hasContent = false;

    /// <summary>Keeps the part if it can be continued, and removes it otherwise. Its files must be closed.</summary>
    public void Dispose()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        try
        {
            if (_hasContent && !_idle.IsStored(_name))
                _idle.Add(Path, _name, _lifetime);
            else
                _idle.Discard(Path);
        }
        finally
        {
            _idle.Room.Release(Path);
        }
    }
}
