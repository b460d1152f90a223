using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>
/// Libraries start their background work without the execution context. But only that context tells which node the work belongs
/// to, and so which firewall applies. Therefore it always flows in a node.
/// </summary>
[Replaces(typeof(ExecutionContext))]
internal static class ContextCalls
{
    /// <summary>Whether the caller belongs to a simulated node.</summary>
    internal static bool IsOfNode => Firewall.Current is not null;

    // Undoing the default value does nothing.
    public static AsyncFlowControl SuppressFlow() => IsOfNode ? default : ExecutionContext.SuppressFlow();

    public static void RestoreFlow()
    {
        if (!IsOfNode || ExecutionContext.IsFlowSuppressed())
            ExecutionContext.RestoreFlow();
    }
}
