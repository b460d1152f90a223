using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Records;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary>The processes of one machine: a <see cref="BenchNode"/> for each transport. Disposing ends them.</summary>
internal sealed class NodeProcesses(CancellationToken cancelled) : IDisposable
{
    /// <summary>Arrays of ports and columns of the page have this order.</summary>
    public static readonly Subject[] Transports = [Subject.AkkaUdp, Subject.Akka];

    // Processes start slowly on a busy machine.
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);

    private readonly Dictionary<Subject, NodeProcess> _processes = [];

    /// <param name="address">The only address that the nodes listen at.</param>
    /// <param name="ports">The port of each transport; 0: any.</param>
    /// <param name="isListener">Whether the nodes receive the measured messages.</param>
    /// <returns>The ports that the nodes have.</returns>
    /// <exception cref="CommandException">A port can't be opened.</exception>
    public Task<int[]> StartAsync(IPAddress address, int[] ports, bool isListener)
    {
        // ActorUdp would start without its UDP port, and use TCP.
        LocalPorts.Bind(new IPEndPoint(address, ports[0]), ProtocolType.Udp).Dispose();
        foreach (var port in ports)
            LocalPorts.Bind(new IPEndPoint(address, port), ProtocolType.Tcp).Dispose();
        foreach (var transport in Transports)
        {
            _processes[transport] = NodeProcess.Start(
                $"the process of {RecordReport.NameOf(transport)}", NodeProcess.ProgramOf<BenchNode>(BenchNode.VerbName));
        }
        return Task.WhenAll(Transports.Zip(ports, (transport, port) =>
            AskAsync<int>(transport, "compare-start", new NodeOptions(transport, $"{address}", port, isListener))));
    }

    /// <summary>Finds the actors of the listener.</summary>
    public async Task ConnectAsync(IPAddress listener, int[] ports)
    {
        await Task.WhenAll(Transports.Zip(ports, async (transport, port) =>
        {
            var node = new IPEndPoint(listener, port);
            if (await AskAsync<bool>(transport, "compare-connect", $"{node}"))
                return;
            throw new CommandException($"{RecordReport.NameOf(transport)} gets no answer from {node}; open " + (
                transport == Subject.Akka ? $"TCP port {port} on that machine" : $"UDP and TCP port {port} on both machines"));
        }));
    }

    public Task<PartFigures> MeasureAsync(Subject transport, NetworkPart part, TimeSpan time) =>
        AskAsync<PartFigures>(transport, "compare-measure", new PartRequest(part, time));

    public Task<NodeStatus> StatusAsync(Subject transport) => AskAsync<NodeStatus>(transport, "compare-status");

    /// <inheritdoc cref="WebSettings.Describe"/>
    public Task<string> DescribeSettingsAsync() => AskAsync<string>(Transports[0], "compare-runtime");

    public void Dispose()
    {
        foreach (var process in _processes.Values)
            process.Dispose();
    }

    private async Task<T> AskAsync<T>(Subject transport, string command, object? argument = null)
    {
        var value = JsonSerializer.SerializeToNode(argument) ?? new JsonObject();
        return (await _processes[transport].AskAsync(command, _limit, cancelled, ("value", value)))["value"].Deserialize<T>()!;
    }
}
