using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary><c>compare --peer</c>: connects to the listener, and watches it while <see cref="NetworkBench"/> measures.</summary>
internal static class ComparePeer
{
    private static readonly TimeSpan _connectLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan _aliveInterval = TimeSpan.FromSeconds(1);

    /// <exception cref="CommandException">The listener isn't reachable, doesn't fit, or has stopped before the end.</exception>
    public static async Task<NetworkPage> RunAsync(IPEndPoint listener, NetworkPlan plan, CancellationToken cancelled)
    {
        using var control = await ConnectAsync(listener, cancelled);
        var ports = await GreetAsync(control, listener, cancelled);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancelled);
        using var nodes = new NodeProcesses(ended.Token);
        var watching = WatchAsync(control, ended.Token);
        var measuring = MeasureAsync();
        try
        {
            await await Task.WhenAny(watching, measuring);
            var page = await measuring;

            // The listener ends after this request. The figures are complete, even if its answer is lost.
            await Task.WhenAny(control.AskAsync(ControlConnection.Done, cancelled));
            return page;
        }
        catch (ControlException e)
        {
            throw new CommandException(
                $"the listener at {listener} didn't complete the run: {e.Message}; start both sides again");
        }
        finally
        {
            await ended.CancelAsync();
            await Task.WhenAny(Task.WhenAll(watching, measuring));
        }

        async Task<NetworkPage> MeasureAsync()
        {
            // The listener connects to ActorUdp, so a firewall needs a known port. DotNetty answers on the peer's connection.
            await nodes.StartAsync(control.Local, [control.Local.Equals(listener.Address) ? 0 : ports[0], 0], isListener: false);
            await nodes.ConnectAsync(listener.Address, ports);
            var runs = await new NetworkBench(nodes, control, plan).RunAsync(ended.Token);
            return new NetworkPage(control.Local, listener.Address, await nodes.DescribeSettingsAsync(), plan, runs);
        }
    }

    private static async Task<ControlConnection> ConnectAsync(IPEndPoint listener, CancellationToken cancelled)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(listener.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(listener).WaitAsync(_connectLimit, cancelled);
            return new ControlConnection(socket);
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            socket?.Dispose();
            var problem = e is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
                ? $"nobody listens at {listener}"
                : e is TimeoutException ? $"{listener} didn't answer within {_connectLimit.TotalSeconds} s"
                : $"{listener} can't be reached ({e.Message})";
            var command = $"./actorudp compare --listen {CompareAddress.ForShell(listener)}";
            throw new CommandException($"{problem}; run `{command}` there first, and open the ports that it names");
        }
    }

    /// <returns>The listener's ports for <see cref="NodeProcesses.Transports"/>.</returns>
    private static async Task<int[]> GreetAsync(ControlConnection control, IPEndPoint listener, CancellationToken cancelled)
    {
        var own = ControlConnection.Version;
        try
        {
            return (await control.AskAsync($"{ControlConnection.Greeting} {own}", cancelled)).Split(' ') switch
            {
                [ControlConnection.Greeting, var version, ..] when version != own => throw new CommandException(
                    $"the listener at {listener} has version {version}, and this machine has {own}; both need the same"),
                [ControlConnection.Greeting, _, ControlConnection.Busy] => throw new CommandException(
                    $"the listener at {listener} already has a peer; it serves one run, so start it again after that"),
                [ControlConnection.Greeting, _, var address, _, _] when address != $"{listener.Address}" =>
                    throw new CommandException(
                        $"the listener at {listener} has the address {address}; compare needs a network without NAT"),
                [ControlConnection.Greeting, _, _, var first, var second] => [PortOf(first), PortOf(second)],
                _ => throw new ControlException("it has sent another greeting"),
            };
        }
        catch (ControlException e)
        {
            throw new CommandException($"the program at {listener} doesn't answer like `compare --listen`: {e.Message}");
        }
    }

    private static int PortOf(string text) => ushort.TryParse(text, NumberStyles.None, null, out var port) && port > 0
        ? port
        : throw new ControlException($"it has sent the invalid port '{text}'");

    /// <summary>Runs until the listener fails, or the token is cancelled.</summary>
    private static async Task WatchAsync(ControlConnection control, CancellationToken ended)
    {
        while (true)
        {
            await Task.Delay(_aliveInterval, ended);
            await control.AskAsync(ControlConnection.Alive, ended);
        }
    }
}
