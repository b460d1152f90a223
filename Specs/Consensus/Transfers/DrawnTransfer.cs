using ActorUdp.Streams;

namespace ActorUdp.Specs.Consensus.Transfers;

internal enum TransferKind
{
    File,
    Blocks,
    SnapshotOfFiles,
    SnapshotOfFolder,
    SnapshotOfBlocks,
}

/// <summary>What the application's code does with a transfer.</summary>
internal enum Mischief
{
    None,
    EngineThrows,
    EngineBlocks,
    ProducerThrows,
    ProducerBlocks,
    ProgressBlocks,
    AcceptingBlocks,
    StoreBlocks,
    CleanUpBlocks,
}

/// <summary>A random stream or snapshot, with its content.</summary>
internal sealed class DrawnTransfer : IProgress<long>
{
    private readonly string _folder;

    /// <param name="number">The shard of a snapshot, and the name of a stream.</param>
    /// <param name="random">Draws the rest.</param>
    /// <param name="source">The folder for the sender's files.</param>
    public DrawnTransfer(int number, Random random, TempFolder source)
    {
        Number = number;
        Kind = random.GetItems(Enum.GetValues<TransferKind>(), 1)[0];
        Mischief = random.GetItems(Enum.GetValues<Mischief>(), 1)[0] switch
        {
            var drawn and (Mischief.EngineThrows or Mischief.EngineBlocks or Mischief.AcceptingBlocks) when IsSnapshot => drawn,
            var drawn and (Mischief.ProducerThrows or Mischief.ProducerBlocks) when IsProduced => drawn,
            var drawn and (Mischief.StoreBlocks or Mischief.CleanUpBlocks or Mischief.ProgressBlocks) when !IsSnapshot => drawn,
            _ => Mischief.None,
        };
        Content = new byte[random.Next(5) == 0 ? random.Next(3) : random.Next(700_000)];
        random.NextBytes(Content);
        _folder = Directory.CreateDirectory(source[Name]).FullName;
        var count = Kind is TransferKind.SnapshotOfFiles or TransferKind.SnapshotOfFolder
            ? random.GetItems([1, 2, 5, 20], 1)[0]
            : 1;
        int[] cuts = [0, .. Enumerable.Range(1, count - 1).Select(_ => random.Next(Content.Length + 1)).Order(), Content.Length];
        var list = Kind == TransferKind.SnapshotOfFolder ? IdleParts.SpaceFor(1) : 0;
        Space = IsSnapshot ? list + cuts.Zip(cuts[1..]).Sum(cut => IdleParts.SpaceFor(cut.Second - cut.First)) : Content.Length;
        for (var file = 0; file < count; file++)
        {
            var folder = Kind == TransferKind.SnapshotOfFolder ? Path.Combine(_folder, $"{file / 3}") : _folder;
            File.WriteAllBytes(
                Path.Combine(Directory.CreateDirectory(folder).FullName, $"{file:00}"), Content[cuts[file]..cuts[file + 1]]);
        }
    }

    public int Number { get; }

    public TransferKind Kind { get; }

    public Mischief Mischief { get; set; }

    /// <summary>Callbacks that block wait for it.</summary>
    public required ManualResetEventSlim Gate { get; init; }

    public bool Blocks => Mischief is not (Mischief.None or Mischief.EngineThrows or Mischief.ProducerThrows);

    public byte[] Content { get; }

    /// <summary>The space that it takes at the receiver.</summary>
    public long Space { get; }

    public string Name => $"{Number}";

    /// <summary>The message of what the application throws.</summary>
    public string Secret => $"secret of {Number}";

    public bool IsSnapshot => Kind >= TransferKind.SnapshotOfFiles;

    /// <summary>Whether the length is unknown, and the content can't be read twice.</summary>
    public bool IsProduced => Kind is TransferKind.Blocks or TransferKind.SnapshotOfBlocks;

    /// <returns>The name of the status, and the text.</returns>
    public async Task<(string Status, string Text)> SendAsync(TransferNode from, TransferNode to)
    {
        FileInfo[] files = [.. Directory.GetFiles(_folder).Order().Select(path => new FileInfo(path))];
        if (!IsSnapshot)
        {
            var options = new StreamOptions { Progress = this };
            var stream = await (IsProduced
                ? from.Udp.SendStreamAsync(to.Address, Name, Produce(), options)
                : from.Udp.SendStreamAsync(to.Address, Name, files[0], options));
            return ($"{stream.Status}", stream.Text);
        }
        var result = await from.SendAsync(to, (ulong)Number, (transport, snapshot) => Kind switch
        {
            TransferKind.SnapshotOfFiles => transport.SendSnapshotAsync(snapshot, files),
            TransferKind.SnapshotOfFolder => transport.SendSnapshotAsync(snapshot, new DirectoryInfo(_folder)),
            _ => transport.SendSnapshotAsync(snapshot, Produce()),
        });
        return ($"{result.Status}", result.Text);
    }

    /// <summary>The application's code has reached a place. It blocks there if that was drawn.</summary>
    public void Pass(Mischief place)
    {
        if (Mischief == place)
            Gate.Wait();
    }

    public void Report(long value) => Pass(Mischief.ProgressBlocks);

    public override string ToString() => $"{Number}: {Kind} of {Content.Length} bytes, {Mischief}";

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> Produce()
    {
        foreach (var block in Content.Chunk(100_000))
        {
            await Task.Yield();
            yield return block;
        }
        Pass(Mischief.ProducerBlocks);
        if (Mischief == Mischief.ProducerThrows)
            throw new InvalidOperationException(Secret);
    }
}
