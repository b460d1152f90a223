using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Harness;
using ActorUdp.Workbench.Lab.Forwarding;

namespace ActorUdp.Workbench.Lab.Topology;

/// <summary>The network of a lab. Disposing removes it completely, in whatever state it is.</summary>
internal sealed class LabNetwork(LabPlan plan) : IAsyncDisposable
{
    // The forwarder is compiled before it runs. This takes long on a busy machine.
    private static readonly TimeSpan _startLimit = TimeSpan.FromSeconds(60);

    private NodeProcess? _forwarder;

    public LabPlan Plan => plan;

    /// <exception cref="ToolException">A step failed. The parts that were built are removed again.</exception>
    public static async Task<LabNetwork> BuildAsync(LabPlan plan, CancellationToken cancellationToken)
    {
        var network = new LabNetwork(plan);
        try
        {
            plan.Build().ToList().ForEach(tool => tool.Run());
            if (plan.Path.IsDelayed)
                await network.StartForwarderAsync(cancellationToken);
            plan.Join().ToList().ForEach(tool => tool.Run());
            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns how to start this program on a host of the lab.</summary>
    public static ProcessStartInfo ProgramOn(string host, params ReadOnlySpan<string> arguments)
    {
        var program = NodeProcess.ProgramOf<LabNetwork>(arguments);
        return new ProcessStartInfo("ip", ["netns", "exec", host, program.FileName, .. program.ArgumentList]);
    }

    /// <summary>Ends the forwarder.</summary>
    /// <returns>How exact its delays were. Null: the path has no forwarder.</returns>
    public async Task<JsonObject?> EndForwarderAsync()
    {
        if (_forwarder is null)
            return null;
        await _forwarder.EndAsync();
        var said = await _forwarder.WaitAsync(0, e => e.Is("Forwarded"), _startLimit, "forwarded", CancellationToken.None);
        return said.Json["figures"]!.AsObject();
    }

    public async ValueTask DisposeAsync()
    {
        _forwarder?.Dispose();
        foreach (var tool in plan.Remove())
            _ = tool.TryRun(); // fails for namespaces that don't exist yet
    }

    private Task StartForwarderAsync(CancellationToken cancellationToken)
    {
        var start = ProgramOn(
            plan.LeftRouter, TunForwarder.VerbName, $"{plan.Path.RttMs * 500:0}", $"{plan.Path.JitterMs * 1_000:0}");

        // All code is compiled with optimizations at once, because compiling in the background would delay packets.
        start.Environment["DOTNET_TieredCompilation"] = "0";
        _forwarder = NodeProcess.Start("the forwarder", start);
        return _forwarder.WaitAsync(0, e => e.Is("Ready"), _startLimit, "is ready", cancellationToken);
    }
}
