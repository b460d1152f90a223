using System.Runtime.CompilerServices;

/// <summary>
/// Gives strings the same hash codes in every process, because Akka's sharding acts in the order of hash tables. .NET calls it
/// before <c>Main</c> if the test project names this assembly in <c>STARTUP_HOOKS</c>. It must have no namespace.
/// </summary>
/// <remarks>Never call it later: existing hash tables would lose their entries.</remarks>
internal static class StartupHook
{
    public static void Initialize()
    {
        SeedOfStrings(null) = 1;
        SeedOfCombinations(default) = 1;
    }

    [UnsafeAccessor(UnsafeAccessorKind.StaticField, Name = "<DefaultSeed>k__BackingField")]
    private static extern ref ulong SeedOfStrings([UnsafeAccessorType("System.Marvin, System.Private.CoreLib")] object? owner);

    [UnsafeAccessor(UnsafeAccessorKind.StaticField, Name = "s_seed")]
    private static extern ref uint SeedOfCombinations(HashCode owner);
}
