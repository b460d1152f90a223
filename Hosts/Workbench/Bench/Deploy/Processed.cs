using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>The event that an entity persists for a command.</summary>
/// <param name="Sender">The number of the node that sent the command.</param>
/// <param name="Number">The number of the command. Each sender counts from 1, for all entities together.</param>
/// <param name="SentAt">By <see cref="Stopwatch"/>, which is the same in all processes of a machine.</param>
/// <param name="ProcessedAt">When the entity took the command, directly before it began to write.</param>
internal readonly record struct Processed(int Sender, int Number, long SentAt, long ProcessedAt)
{
    public TimeSpan Wait => Stopwatch.GetElapsedTime(SentAt, ProcessedAt);

    public static Processed Parse(byte[] bytes)
    {
        var fields = Array.ConvertAll(
            Encoding.ASCII.GetString(bytes).Split(' '), field => long.Parse(field, CultureInfo.InvariantCulture));
        return new Processed((int)fields[0], (int)fields[1], fields[2], fields[3]);
    }

    /// <summary>Journals store a byte array as it is, so the judge can read it without an actor system.</summary>
    public byte[] ToBytes() => Encoding.ASCII.GetBytes($"{Sender} {Number} {SentAt} {ProcessedAt}");
}

/// <summary>An event in the journal.</summary>
internal readonly record struct JournalRow(string Entity, long SequenceNumber, Processed Event);
