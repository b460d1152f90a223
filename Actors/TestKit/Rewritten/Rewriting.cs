namespace ActorUdp.TestKit.Rewritten;

/// <summary>Tells whether the build of the test project has rewritten its output.</summary>
internal static class Rewriting
{
    /// <summary>How to turn it on, as a sentence.</summary>
    public const string Advice = "Add <ActorUdpVirtualClock>true</ActorUdpVirtualClock> to the test project.";

    public static bool IsOn { get; } =
        typeof(ActorSystem).Assembly.GetReferencedAssemblies().Any(assembly => assembly.Name == "ActorUdp.TestKit");
}
