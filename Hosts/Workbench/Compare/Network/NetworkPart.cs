using ActorUdp.Workbench.Bench.Figures;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary>What is measured between two machines.</summary>
internal enum NetworkPart
{
    Records,
    Ask,
    Large,
    AskBesideLarge,
}

/// <summary>One run of a part, and its length.</summary>
internal sealed record PartRequest(NetworkPart Part, TimeSpan Time);

/// <summary>The result of one run.</summary>
/// <param name="Sent">The number of one-way messages.</param>
/// <param name="PerSecond">Their rate, until the receiver has confirmed the last one.</param>
/// <param name="Latency">The round trips of <c>Ask</c>. Null: the part has none.</param>
internal sealed record PartFigures(long Sent, double PerSecond, LatencyFigures? Latency);
