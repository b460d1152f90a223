using System.Collections.Concurrent;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Numbers;

namespace ActorUdp.Specs.MultiProcess.Support;

/// <summary>
/// Processes for <see cref="NumberNode"/>s whose node has ended. Specs reuse them, because a new process costs twenty times as much
/// as a new node. A process has one node at a time, so a spec may stop or kill it. Thread-safe.
/// </summary>
internal static class IdleProcesses
{
    private static readonly ConcurrentStack<NodeProcess> _idle = new();

    static IdleProcesses() => AppDomain.CurrentDomain.ProcessExit += (_, _) =>
    {
        while (Take() is { } process)
            process.Dispose();
    };

    /// <returns>Null: no process is idle.</returns>
    public static NodeProcess? Take()
    {
        while (_idle.TryPop(out var process))
        {
            if (!process.HasEnded)
                return process;
            process.Dispose();
        }
        return null;
    }

    public static void Add(NodeProcess process) => _idle.Push(process);
}
