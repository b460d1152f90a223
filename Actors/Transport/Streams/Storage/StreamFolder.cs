using ActorUdp.Streams;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp;

/// <summary>
/// Stores streams as files of a folder. A file appears under its name when it is complete, verified and durable. Files are never
/// replaced. Incomplete ones are hidden, and kept so that their senders can continue after a restart. Other accounts can only
/// read a file if it is <see cref="StreamOffer.IsPublic">public</see>. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// // At the receiving node:
/// UdpTransport.Get(system).ReceiveStreams(new StreamFolder("inbox"));
///
/// // At the sending node:
/// var peer = new PeerAddress("10.0.0.7", 9000);
/// StreamResult result = await UdpTransport.Get(system).SendStreamAsync(peer, "photos.zip", new FileInfo("photos.zip"));
/// if (result.Status != StreamStatus.Stored)
///     Console.WriteLine(result.Text);
/// </code>
/// </example>
public sealed class StreamFolder : StreamStore
{
    private static readonly TimeSpan _keepIncomplete = TimeSpan.FromDays(7);

    /// <summary>
    /// Opens the folder, and creates it if necessary. Removes incomplete files, now and later, if they can't be continued or are
    /// older than seven days.
    /// </summary>
    /// <param name="path">The folder.</param>
    /// <exception cref="IOException">The folder can't be created.</exception>
    /// <exception cref="UnauthorizedAccessException">The folder can't be created or read.</exception>
    public StreamFolder(string path)
        : this(path, TimeProvider.System)
    {
    }

    internal StreamFolder(string path, TimeProvider time, Disk? disk = null)
    {
        Path = DiskSync.CreateFolder(path);
        Parts = new IdleParts(new PartRules(Path, AreFolders: false, _keepIncomplete), time, disk ?? Disk.OfProcess);
        Flush = Parts.Disk.Flush;
        Parts.RemoveUseless();
    }

    /// <summary>The full path of the folder.</summary>
    public string Path { get; }

    /// <summary>Makes the written content of a file durable. Specs replace it.</summary>
    internal Action<SafeFileHandle> Flush { get; init; }

    internal override IdleParts Parts { get; }

    /// <inheritdoc/>
    public override ValueTask<StreamTarget> OpenAsync(StreamOffer offer, CancellationToken cancellationToken) =>
        OpenAsync(offer, TransferWait.Unwatched, cancellationToken);

    // The application creates the folder without a node.
    internal override StreamStore On(Disk disk, TimeProvider time) =>
        disk == Disk.OfProcess ? this : new StreamFolder(Path, time, disk);

    internal override async ValueTask<StreamTarget> OpenAsync(
        StreamOffer offer, TransferWait wait, CancellationToken cancellationToken)
    {
        if (FileName.Fault(offer.Name, OperatingSystem.IsWindows()) is { } fault)
            throw new StreamRefusedException(StreamRefusal.BadName, fault);
        Parts.RemoveUseless();
        var path = System.IO.Path.Combine(Path, offer.Name);
        if (Parts.IsDiscarded(path))
        {
            throw new StreamRefusedException(
                StreamRefusal.StorageFailed, "the receiver has a file with this name whose flush has failed; remove it");
        }
        if (Parts.IsStored(offer.Name))
        {
            Parts.RemoveAllOf(offer.Name);

            // With the same length, it is probably the same content: this node ended before it could confirm it.
            // The hash decides.
            var mayBeSame = File.Exists(path) && new FileInfo(path).Length == offer.Length;
            return mayBeSame ? new ExistingFile(Parts.Disk, path) : throw ExistingFile.Refusal();
        }
        var part = await Part.OpenAsync(Parts, offer.Name, offer, offer.Length ?? 0, wait, cancellationToken)
            .ConfigureAwait(true);
        try
        {
            return new IncompleteFile(part, path, Flush, Parts);
        }
        catch
        {
            part.Dispose();
            throw;
        }
    }
}
