using System.Globalization;
using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote;

/// <summary>The table about Akka's messages in docs/internals/wire.md matches the code.</summary>
public sealed class RecordDocumentSpec
{
    [Fact]
    public void Kinds_match_the_code() => Assert.Equal(
        Enum.GetValues<RecordKind>().Select(kind => string.Create(CultureInfo.InvariantCulture, $"0x{(int)kind:X} {kind}")),
        DocumentTables.Load()["RecordKind"].Select(row => $"{row[0]} {row[1]}"));
}
