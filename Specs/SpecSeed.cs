namespace ActorUdp.Specs;

/// <summary>
/// The seed of specs that generate their input. It is always the same, unless <c>ACTORUDP_NEW_SEEDS</c> is set, as in
/// <c>.ci/run</c>.
/// </summary>
internal static class SpecSeed
{
    /// <summary>The second half of a seed of FsCheck. It must be odd.</summary>
    public const ulong Gamma = 0x9E37_79B9_7F4A_7C15;

    public static uint Value { get; } =
        Environment.GetEnvironmentVariable("ACTORUDP_NEW_SEEDS") is [_, ..] ? (uint)Random.Shared.Next(int.MaxValue / 2) : 1;
}
