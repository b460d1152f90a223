using System.Net;
using System.Net.Sockets;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary><c>compare --listen</c>: receives the messages of one peer, and ends.</summary>
internal static class CompareListener
{
    /// <param name="local">The control port. ActorUdp and DotNetty get the next two. Port 0: any free ports.</param>
    /// <param name="listens">Gets the control port when the peer can connect.</param>
    /// <param name="cancelled">Ends the listener early.</param>
    /// <exception cref="CommandException">A port can't be opened, or the peer has stopped before the end.</exception>
    public static async Task RunAsync(IPEndPoint local, Action<IPEndPoint> listens, CancellationToken cancelled)
    {
        using var port = LocalPorts.Bind(local, ProtocolType.Tcp);
        using var nodes = new NodeProcesses(cancelled);
        var isFixed = local.Port != 0;
        var ports = await nodes.StartAsync(local.Address, isFixed ? [local.Port + 1, local.Port + 2] : [0, 0], isListener: true);
        var control = (IPEndPoint)port.LocalEndPoint!;
        Output.Note($"""
            Listening at {local.Address} for one run, without authentication. A firewall must let the other machine reach:
              TCP {control.Port} (control), UDP and TCP {ports[0]} (ActorUdp), TCP {ports[1]} (DotNetty)
            The other machine must let this one reach UDP and TCP {ports[0]}. Run there:
              ./actorudp compare --peer {CompareAddress.ForShell(control)}
            """);
        if (IPAddress.IsLoopback(local.Address))
            Output.Note($"{local.Address} is a loopback address, so only this machine can reach it.");
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancelled);
        try
        {
            listens(control);
            using var peer = await new Admission(port, $"{local.Address} {ports[0]} {ports[1]}").WaitAsync(ended.Token);
            Output.Note($"{peer.Remote} measures; leave this machine idle …");
            await ServeAsync(peer, nodes, cancelled);
            Output.Note("The run is complete. The other machine prints the result.");
        }
        finally
        {
            await ended.CancelAsync();
        }
    }

    private static async Task ServeAsync(ControlConnection peer, NodeProcesses nodes, CancellationToken cancelled)
    {
        try
        {
            for (var request = ""; request != ControlConnection.Done;)
            {
                request = await peer.ReadAsync(cancelled);
                var index = Array.FindIndex(NodeProcesses.Transports, transport => SubjectNames.NameOf(transport) == request);
                var answer = index >= 0 ? $"{await nodes.StatusAsync(NodeProcesses.Transports[index])}"
                    : request is ControlConnection.Alive or ControlConnection.Done ? request
                    : throw new ControlException($"it has sent the unknown request '{request}'");
                await peer.WriteAsync(answer, cancelled);
            }
        }
        catch (ControlException e)
        {
            throw new CommandException($"the peer {peer.Remote} didn't complete the run: {e.Message}; start both sides again");
        }
    }
}
