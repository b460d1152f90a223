namespace ActorUdp.Simulation.Network;

/// <summary>A token bucket that drops what exceeds a rate, without a queue.</summary>
/// <param name="Rate">Bytes or packets per second.</param>
/// <param name="Bucket">How many bytes or packets may pass at once after a pause.</param>
/// <param name="CountsPackets">Whether the unit is packets instead of bytes.</param>
internal sealed record Policer(double Rate, double Bucket, bool CountsPackets = false);
