using System.Globalization;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote;

/// <summary>The table about Akka's messages in docs/internals/wire.md matches the code.</summary>
public sealed class RecordDocumentSpec
{
    [Fact]
    public void Kinds_match_the_code() => Assert.Equal(
        Enum.GetValues<WireRecordKind>().Select(kind => string.Create(CultureInfo.InvariantCulture, $"0x{(int)kind:X} {kind}")),
        DocumentTables.Load()["WireRecordKind"].Select(row => $"{row[0]} {row[1]}"));
}
