using System.Text;
using System.Text.Json;
using ActorUdp.Specs.Remote.Json.Stored;
using Akka.Persistence;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>
/// Stored events open in every later release. Each golden file has one line for each of the <see cref="StoredEvents"/>, as its
/// writer has stored it. Never change such a file; add one if the format changes.
/// </summary>
public sealed class StoredEventsSpec(DefaultFormatSpec.Shared shared) : CopyingSpec(shared)
{
    private const string Today = "0.11.0";

    [Theory]
    [InlineData("akka-1.5.75")]
    [InlineData("0.10.0")]
    public void Events_without_the_mark_read_as_with_Akka_alone(string writer)
    {
        foreach (var bytes in Golden(writer))
            Assert.All(Both, json => Assert.Equal(TryRead(Akkas, bytes), TryRead(json, bytes)));
    }

    [Fact]
    public void Our_events_read_as_they_were_stored()
    {
        foreach (var (stored, bytes) in StoredEvents.All().Zip(Golden(Today)))
        {
            // A collection expression is read as a list.
            var expected = stored is Paid<IReadOnlyList<int>> listed ? listed with { How = listed.How.ToList() } : stored;

            Assert.All(Both, json => Assert.Equal(ObjectText.Of(expected), TryRead(json, bytes)));
        }
    }

    [Fact]
    public void They_are_valid_JSON_that_Akka_alone_reads_at_least_as_well_as_its_own()
    {
        foreach (var (ours, akkas) in Golden(Today).Zip(Golden("akka-1.5.75")))
        {
            JsonElement.Parse(ours);
            if (TryRead(Akkas, akkas) is { } byAkka)
                Assert.Contains(TryRead(Akkas, ours), new[] { byAkka, TryRead(Uncompiled, ours) });
        }
    }

    [Fact]
    public async Task A_journal_and_a_snapshot_store_get_these_bytes()
    {
        await using var node = RemoteNode.Start(
            "a", RemoteNode.Configuration(Remoting.Udp, 0, isClustered: false).WithFallback(Persistence.DefaultConfig()));

        foreach (var (stored, bytes) in StoredEvents.All().Zip(Golden(Today)))
        {
            foreach (var outer in (object[])[new Persistent(stored), new Akka.Persistence.Serialization.Snapshot(stored)])
            {
                var written = Encoding.UTF8.GetString(node.System.Serialization.FindSerializerFor(outer).ToBinary(outer));

                Assert.Contains(Encoding.UTF8.GetString(bytes), written, StringComparison.Ordinal);
            }
        }
    }

    private static byte[][] Golden(string writer)
    {
        var lines = File.ReadAllLines(Path.Combine(Readme.Repository, "Specs/Remote/Serialization/Stored", $"{writer}.jsonl"));
        Assert.Equal(StoredEvents.All().Length, lines.Length);
        return [.. lines.Select(Encoding.UTF8.GetBytes)];
    }
}
