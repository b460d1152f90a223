using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Parity.Nodes;

namespace ActorUdp.Workbench.Parity;

/// <summary>
/// Processes that no scenario uses. A new process needs two seconds of processor time until its code is compiled. Disposing ends
/// them all. Thread-safe.
/// </summary>
internal sealed class ProcessPool : IDisposable
{
    private readonly IdleProcesses _idle = new();

    public ClosedPort ClosedPort { get; } = new();

    /// <summary>All processes trust them.</summary>
    public CertificateChain Certificates { get; } = new();

    public NodeProcess Take()
    {
        if (_idle.Take() is { } idle)
            return idle;
        var program = NodeProcess.ProgramOf<ProcessPool>(ParityNode.VerbName);

        // Many processes that mostly wait share the machine. Only code that runs a thousand times (hexadecimal 3E8) is compiled
        // again.
        program.Environment["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0";
        program.Environment["DOTNET_TC_CallCountThreshold"] = "3E8";
        Certificates.TrustIn(program);
        return NodeProcess.Start("the process", program);
    }

    /// <summary>
    /// Makes sure that a process is ready to run a node at once. Otherwise, nodes would restart slowly on a busy machine, and
    /// others would have noticed that they were gone.
    /// </summary>
    /// <param name="configuration">The configuration of an actor system.</param>
    /// <param name="limit">How long it may take.</param>
    /// <param name="cancelled">Ends the wait.</param>
    public async Task PrepareAsync(string configuration, TimeSpan limit, CancellationToken cancelled)
    {
        if (_idle.IsEmpty)
        {
            var process = Take();
            await process.AskAsync("prepare", limit, cancelled, ("config", configuration)).ConfigureAwait(false);
            Return(process);
        }
    }

    /// <summary>Returns a process whose actor systems have terminated.</summary>
    public void Return(NodeProcess process) => _idle.Enqueue(process);

    public void Dispose()
    {
        foreach (var process in _idle)
            process.Dispose();
        Certificates.Dispose();
        ClosedPort.Dispose();
    }
}
