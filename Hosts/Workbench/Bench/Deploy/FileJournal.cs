using System.Collections.Immutable;
using System.Globalization;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>
/// A journal that needs 10 ms for each call, and outlives its process. Each persistence ID has a folder, in which each process
/// appends lines to its own file. It accepts a sequence number twice, so that the judge can find both events.
/// </summary>
/// <param name="config">The section of the plugin.</param>
internal sealed class FileJournal(Config config) : AsyncWriteJournal
{
    public static readonly TimeSpan CallTime = TimeSpan.FromMilliseconds(10);

    private readonly string _folder = config.GetString("folder");
    private readonly Akka.Serialization.Serialization _serialization = Context.System.Serialization;

    /// <summary>Returns the events in the folder of a persistence ID.</summary>
    public static IEnumerable<Line> Read(string folder) =>
        TextsIn(folder).SelectMany(text => text.Split('\n')).Select(Line.Parse);

    public override async Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        await Task.Delay(CallTime).ConfigureAwait(false);
        var lines = Read(FolderOf(persistenceId))
            .Where(line => line.SequenceNumber >= fromSequenceNr && line.SequenceNumber <= toSequenceNr)
            .OrderBy(line => line.SequenceNumber)
            .Take((int)Math.Min(max, int.MaxValue));
        foreach (var line in lines)
        {
            var payload = _serialization.Deserialize(line.Payload, line.Serializer, line.Manifest);
            recoveryCallback(new Persistent(payload, line.SequenceNumber, persistenceId, writerGuid: line.Writer));
        }
    }

    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        await Task.Delay(CallTime, cancellationToken).ConfigureAwait(false);
        return TextsIn(FolderOf(persistenceId))
            .Select(text => Line.Parse(text[(text.LastIndexOf('\n') + 1)..]).SequenceNumber)
            .DefaultIfEmpty()
            .Max();
    }

    protected override async Task<IImmutableList<Exception>?> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var events = messages.SelectMany(write => (IEnumerable<IPersistentRepresentation>)write.Payload).ToArray();
        await Task.Delay(CallTime, cancellationToken).ConfigureAwait(false);
        foreach (var written in events)
        {
            var serializer = _serialization.FindSerializerFor(written.Payload);
            var line = new Line(
                written.SequenceNr, written.WriterGuid, serializer.Identifier,
                Akka.Serialization.Serialization.ManifestFor(serializer, written.Payload),
                _serialization.Serialize(written.Payload));
            var folder = Directory.CreateDirectory(FolderOf(written.PersistenceId));
            File.AppendAllText(Path.Combine(folder.FullName, $"{Environment.ProcessId}"), $"{line}\n");
        }
        return null;
    }

    // The judge needs all events.
    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken) =>
        Task.Delay(CallTime, cancellationToken);

    /// <summary>Returns the complete lines of each file, without the last line break. Another process may be writing.</summary>
    private static IEnumerable<string> TextsIn(string folder)
    {
        foreach (var file in Directory.Exists(folder) ? Directory.GetFiles(folder) : [])
        {
            using var reader = new StreamReader(File.Open(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
            var text = reader.ReadToEnd();
            if (text.LastIndexOf('\n') is > 0 and var end)
                yield return text[..end];
        }
    }

    private string FolderOf(string persistenceId) => Path.Combine(_folder, Uri.EscapeDataString(persistenceId));

    /// <summary>An event in a file.</summary>
    internal sealed record Line(long SequenceNumber, string Writer, int Serializer, string Manifest, byte[] Payload)
    {
        public static Line Parse(string text)
        {
            var fields = text.Split('\t');
            return new Line(
                long.Parse(fields[0], CultureInfo.InvariantCulture), fields[1],
                int.Parse(fields[2], CultureInfo.InvariantCulture), fields[3], Convert.FromBase64String(fields[4]));
        }

        public override string ToString() =>
            $"{SequenceNumber}\t{Writer}\t{Serializer}\t{Manifest}\t{Convert.ToBase64String(Payload)}";
    }
}
