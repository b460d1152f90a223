using System.Runtime.CompilerServices;

namespace ActorUdp.Specs;

/// <summary>Settings of .NET for the processes that the specs start.</summary>
internal static class ProcessEnvironment
{
    /// <summary>They run briefly, so compiling code again with optimizations costs more than it saves.</summary>
    [ModuleInitializer]
    internal static void Set() => Environment.SetEnvironmentVariable("DOTNET_TC_CallCounting", "0");
}
