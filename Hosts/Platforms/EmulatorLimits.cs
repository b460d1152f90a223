namespace ActorUdp.Platforms;

/// <summary>The specs that can't run under an emulator, and why that is the emulator's fault.</summary>
internal static class EmulatorLimits
{
    private static readonly (string Platform, string Reason, string[] Specs)[] _limits =
    [
        ("linux-arm64", "qemu doesn't pass the option SO_RXQ_OVFL on", ["Dropped_datagrams_are_reported"]),
    ];

    /// <returns>Null if the spec runs.</returns>
    public static string? Of(string platform, string spec) => Array.Find(
        _limits,
        limit => limit.Platform == platform && limit.Specs.Any(part => spec.Contains(part, StringComparison.Ordinal))).Reason;
}
