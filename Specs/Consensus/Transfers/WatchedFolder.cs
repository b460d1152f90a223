using ActorUdp.Streams;

namespace ActorUdp.Specs.Consensus.Transfers;

/// <summary>A folder for streams that calls the spec before it writes, and before it cleans up.</summary>
internal sealed class WatchedFolder(StreamFolder folder, Action<string, Mischief> pass) : StreamStore
{
    internal override IdleParts Parts => folder.Parts;

    public override ValueTask<StreamTarget> OpenAsync(StreamOffer offer, CancellationToken cancellationToken) =>
        OpenAsync(offer, TransferWait.Unwatched, cancellationToken);

    internal override async ValueTask<StreamTarget> OpenAsync(
        StreamOffer offer, TransferWait wait, CancellationToken cancellationToken) =>
        new Target(await folder.OpenAsync(offer, wait, cancellationToken), place => pass(offer.Name, place));

    private sealed class Target(StreamTarget inner, Action<Mischief> pass) : StreamTarget
    {
        public override Stream? OpenStored() => inner.OpenStored();

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
        {
            pass(Mischief.StoreBlocks);
            return inner.WriteAsync(bytes, cancellationToken);
        }

        public override ValueTask CompleteAsync(ReadOnlyMemory<byte> sha256, CancellationToken cancellationToken) =>
            inner.CompleteAsync(sha256, cancellationToken);

        public override ValueTask DiscardAsync() => inner.DiscardAsync();

        public override async ValueTask DisposeAsync()
        {
            pass(Mischief.CleanUpBlocks);
            await inner.DisposeAsync();
            await base.DisposeAsync();
        }
    }
}
