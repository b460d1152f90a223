using System.Runtime.CompilerServices;

namespace ActorUdp.Specs.Workbench.Bench;

/// <summary>Settings of .NET for the processes that the specs start.</summary>
internal static class ProcessEnvironment
{
    /// <summary>The figures aren't checked, so the processes needn't compile their hot code again with optimizations.</summary>
    [ModuleInitializer]
    internal static void Set() => Environment.SetEnvironmentVariable("DOTNET_TC_CallCounting", "0");
}
