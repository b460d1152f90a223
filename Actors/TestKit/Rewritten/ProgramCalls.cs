using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>A simulated program has its own variables, working directory and end.</summary>
[Replaces(typeof(Environment))]
[Replaces(typeof(Directory))]
internal static class ProgramCalls
{
    public static string GetCurrentDirectory() => NodeProcess.Current?.Environment?.Folder ?? Environment.CurrentDirectory;

    public static string? GetEnvironmentVariable(string name) =>
        NodeProcess.Current?.Environment?.VariableOf(name) ?? Environment.GetEnvironmentVariable(name);

    public static void Exit(int code)
    {
        if (NodeProcess.Current?.Environment is { } program)
            throw program.Exit(code);
        Environment.Exit(code);
    }
}

/// <summary>Rewritten code calls these methods while it builds a host. .NET's own events only come at the end of that.</summary>
internal static class BuilderHooks
{
    /// <summary>Gets the argument of a call that creates a builder of hosts, and returns the one to use.</summary>
    public static object? BeforeBuilder(object? arguments) =>
        NodeProcess.Current?.Environment?.CompleteArguments(arguments) ?? arguments;

    /// <summary>Follows each call that returns a builder of configurations.</summary>
    public static void AfterConfiguration(object? configuration) =>
        NodeProcess.Current?.Environment?.OverrideSettings(configuration);
}
