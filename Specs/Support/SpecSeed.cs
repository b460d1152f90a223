namespace ActorUdp.Specs;

/// <summary>
/// The seed of specs that generate their input. It is 1, unless <c>ACTORUDP_SEED</c> names another one, as in
/// <c>.ci/run --all</c>.
/// </summary>
public static class SpecSeed
{
    /// <summary>The second half of a seed of FsCheck. It must be odd.</summary>
    public const ulong Gamma = 0x9E37_79B9_7F4A_7C15;

    private const string Variable = "ACTORUDP_SEED";

    // Specs add to it.
    private const int Maximum = 1_000_000_000;

    public static uint Value { get; } = Read(Environment.GetEnvironmentVariable(Variable));

    private static uint Read(string? text)
    {
        if (string.IsNullOrEmpty(text))
            return 1;
        if (uint.TryParse(text, out var seed) && seed <= Maximum)
            return seed;
        throw new InvalidOperationException($"{Variable} is '{text}'. Write a number from 0 to {Maximum}.");
    }
}
