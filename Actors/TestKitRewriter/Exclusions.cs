namespace ActorUdp.TestKit.Rewriter;

/// <summary>The assemblies that stay as they are.</summary>
internal static class Exclusions
{
    /// <summary>It only gets <see cref="SpecClockCalls"/>, and its packages for test frameworks stay as they are.</summary>
    public const string AkkasTestKit = "Akka.TestKit";

    // The simulation itself needs the real clock. The transport gets its clock from the network.
    private static readonly string[] _own =
        ["ActorUdp", "ActorUdp.Protocol", "ActorUdp.Simulation", "ActorUdp.TestKit", "ActorUdp.TestKit.Hosting"];

    // Test frameworks wait in real time. Other processes load some of them, and don't have the TestKit.
    private static readonly string[] _testTools =
    [
        AkkasTestKit, "coverlet", "Microsoft.CodeCoverage", "Microsoft.DiaSymReader", "Microsoft.Testing",
        "Microsoft.TestPlatform",
        "Microsoft.VisualStudio", "Mono.Cecil", "MSTest", "nunit", "NUnit3", "testcentric", "testhost", "TUnit", "xunit",
    ];

    // It compiles its factories on the real thread pool, which changes no result.
    private const string Container = "Microsoft.Extensions.DependencyInjection";

    public static bool Allows(string path)
    {
        var name = Path.GetFileNameWithoutExtension(path);
        if (name == AkkasTestKit)
            return true;
        if (_own.Contains(name) || name == Container || name.EndsWith(".resources", StringComparison.Ordinal))
            return false;
        return !_testTools.Any(tool => $"{name}.".StartsWith($"{tool}.", StringComparison.OrdinalIgnoreCase));
    }
}
