namespace ActorUdp.Platforms;

/// <summary>The specs that can't run under an emulator, and why that is the emulator's fault.</summary>
internal static class EmulatorLimits
{
    private static readonly (string Platform, string Reason, string[] Specs)[] _limits =
    [
        ("win-x64", "Wine loses an ICMP error if no receive waits for it",
            ["A_closed_port_is_reported", "gets_errors_without_exceptions", "after_its_peer_was_down_for_long"]),
        ("win-x64", "Wine can't create the ECDSA keys of certificates",
            [
                ".Certificate", ".OneContentPerNumber", ".PeerRules", ".PemFile",
                "TlsConnection", ".TlsExchange", ".UnchangedFiles",
            ]),
        ("linux-arm64", "qemu doesn't pass the option SO_RXQ_OVFL on", ["Dropped_datagrams_are_reported"]),
    ];

    /// <returns>Null if the spec runs.</returns>
    public static string? Of(string platform, string spec) => Array.Find(
        _limits,
        limit => limit.Platform == platform && limit.Specs.Any(part => spec.Contains(part, StringComparison.Ordinal))).Reason;
}
