using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;

namespace ActorUdp.TestKit.Limits;

/// <summary>Reads the messages of a probe. Every wait of that probe passes here, and becomes a <see cref="ProbeWait"/>.</summary>
internal sealed class ProbeReader<T>(ChannelReader<T> reader, Probes probes) : ChannelReader<T>
{
    public override Task Completion => reader.Completion;

    public override bool CanCount => reader.CanCount;

    public override bool CanPeek => reader.CanPeek;

    public override int Count => reader.Count;

    public override bool TryRead([MaybeNullWhen(false)] out T item) => reader.TryRead(out item);

    public override bool TryPeek([MaybeNullWhen(false)] out T item) => reader.TryPeek(out item);

    public override ValueTask<T> ReadAsync(CancellationToken cancellationToken = default) => reader.ReadAsync(cancellationToken);

    public override ValueTask<bool> WaitToReadAsync(CancellationToken cancellationToken = default)
    {
        if (reader.Count > 0 || probes.Time is not { } time)
            return reader.WaitToReadAsync(cancellationToken);
        return ProbeWait.Begin(time, reader.WaitToReadAsync, () => reader.Count > 0, cancellationToken);
    }
}
