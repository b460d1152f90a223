using ActorUdp.Messaging;
using Envelope = ActorUdp.Messaging.Envelope;

namespace ActorUdp.Specs.Transport.Messaging;

/// <summary>The table about envelopes in docs/internals/wire.md matches the code.</summary>
public sealed class EnvelopeDocumentSpec
{
    [Fact]
    public void Limits_match_the_code() => Assert.Equal(
        [
            $"{nameof(RecipientName.MaximumNameBytes)} {RecipientName.MaximumNameBytes}",
            $"{nameof(Envelope.MaximumNumber)} {Envelope.MaximumNumber}",
        ],
        DocumentTables.Load()["EnvelopeLimits"].Select(row => $"{row[0]} {row[1]}"));
}
