using System.Collections.Concurrent;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Workbench;

/// <summary>
/// Processes whose nodes have ended. They are reused, because a new process costs twenty times as much as a new node. They end
/// with their stdin, and so with this process. Thread-safe.
/// </summary>
internal sealed class IdleProcesses : ConcurrentQueue<NodeProcess>
{
    /// <returns>Null: no process is idle.</returns>
    public NodeProcess? Take()
    {
        while (TryDequeue(out var process))
        {
            if (!process.HasEnded)
                return process;
            process.Dispose();
        }
        return null;
    }
}
