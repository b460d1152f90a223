using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>
/// Libraries start their background work without the execution context. But only that context tells which program the work belongs
/// to, and so which firewall applies. Therefore it always flows in a program.
/// </summary>
[Replaces(typeof(ExecutionContext))]
internal static class ContextCalls
{
    /// <summary>Whether the caller belongs to a simulated program.</summary>
    internal static bool IsOfProgram => NodeProcess.Current?.Environment is not null;

    // Undoing the default value does nothing.
    public static AsyncFlowControl SuppressFlow() => IsOfProgram ? default : ExecutionContext.SuppressFlow();

    public static void RestoreFlow()
    {
        if (!IsOfProgram || ExecutionContext.IsFlowSuppressed())
            ExecutionContext.RestoreFlow();
    }
}
