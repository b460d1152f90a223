using System.Runtime;

namespace ActorUdp.Workbench.Compare;

/// <summary>The settings of .NET that a new web project has. Hosts/Directory.Build.props gives our own programs others.</summary>
internal static class WebSettings
{
    /// <summary>Gives them to all processes that this one starts from now on.</summary>
    public static void Apply()
    {
        // Variables override a program's runtimeconfig.json. 0 is .NET's default for the last two.
        (string, string)[] variables =
            [
                ("gcServer", "1"),
                ("gcConcurrent", "1"),
                ("TieredPGO", "1"),
                ("GCConserveMemory", "0"),
                ("ThreadPool_ForceMinWorkerThreads", "0"),
            ];
        foreach ((var name, var value) in variables)
            Environment.SetEnvironmentVariable($"DOTNET_{name}", value);
    }

    /// <summary>Says which settings this process really has.</summary>
    public static string Describe()
    {
        var collector = GC.GetConfigurationVariables();
        var isAdaptive = GCSettings.IsServerGC && $"{collector.GetValueOrDefault("GCDynamicAdaptationMode")}" == "1";
        ThreadPool.GetMinThreads(out var threads, out _);
        return $"{(GCSettings.IsServerGC ? "server" : "workstation")} garbage collector"
            + $"{(GCSettings.LatencyMode == GCLatencyMode.Batch ? "" : ", concurrent")}"
            + $"{(isAdaptive ? ", with a heap that adapts its size (DATAS)" : "")}; "
            + $"the thread pool has at least {threads} threads";
    }
}
