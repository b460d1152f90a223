using System.Net;
using System.Net.Sockets;
using System.Text;
using ActorUdp.Cli.Console;
using ActorUdp.Specs.Workbench.Bench;
using ActorUdp.Workbench.Compare.Network;

namespace ActorUdp.Specs.Workbench.Compare;

/// <summary>Both sides of <c>compare</c> over loopback. The figures aren't checked.</summary>
[Collection(BenchProcesses.Collection)]
public sealed class TwoMachinesSpec : IDisposable
{
    private static readonly IPEndPoint _anyPort = new(IPAddress.Loopback, 0);
    private static readonly NetworkPlan _tiny = new(Runs: 1, TimeSpan.FromMilliseconds(20), WarmUps: 0);

    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(3));

    [Fact]
    public async Task The_listener_ignores_stray_connections_serves_one_run_and_ends()
    {
        (var listening, var address) = await ListenAsync();
        using var silent = new TcpClient();
        await silent.ConnectAsync(address);
        foreach (var stray in (string[])["GET / HTTP/1.1\r\n", "done\n", new('x', ControlConnection.MaximumLine)])
            (await SendAsync(address, stray)).Dispose();
        using var older = await SendAsync(address, $"{ControlConnection.Greeting} 0.0.1\n");
        Assert.Contains(ControlConnection.Version, await older.ReadAsync(_limit.Token), StringComparison.Ordinal);

        var page = await ComparePeer.RunAsync(address, _tiny, _limit.Token);

        await listening;
        Assert.Equal(8, page.Runs.Count);
        Assert.All(page.Runs, run => Assert.Equal(run.Part != NetworkPart.Ask, run.Figures.PerSecond > 0));
        Assert.All(page.Runs, run =>
            Assert.Equal(run.Part is NetworkPart.Ask or NetworkPart.AskBesideLarge, run.Figures.Latency?.Count > 0));
        Assert.Contains("| `Ask` beside messages of 100 KB, p99 |", page.ToMarkdown(), StringComparison.Ordinal);
        Assert.Contains("used UDP", PageWith(hasUsedTcp: false), StringComparison.Ordinal);
        Assert.Contains("fell back to TCP in 4 of its 4 runs", PageWith(hasUsedTcp: true), StringComparison.Ordinal);

        string PageWith(bool hasUsedTcp) =>
            (page with { Runs = [.. page.Runs.Select(run => run with { HasUsedTcp = hasUsedTcp })] }).ToMarkdown();
    }

    [Fact]
    public async Task The_listener_refuses_a_second_peer_and_ends_if_the_first_one_stops()
    {
        (var listening, var address) = await ListenAsync();
        using (var first = await SendAsync(address, $"{ControlConnection.Greeting} {ControlConnection.Version}\n"))
        {
            await first.ReadAsync(_limit.Token);
            await FailsAsync(ComparePeer.RunAsync(address, _tiny, _limit.Token), "already has a peer");
        }

        await FailsAsync(listening, "the peer 127.0.0.1 didn't complete the run");
    }

    [Theory]
    [InlineData("actorudp-compare 0.0.1 busy", "has version 0.0.1, and this machine has ")]
    [InlineData("SSH-2.0", "doesn't answer like `compare --listen`")]
    public async Task The_peer_reports_another_program_or_version(string greeting, string problem)
    {
        using var port = LocalPorts.Bind(_anyPort, ProtocolType.Tcp);
        var measuring = ComparePeer.RunAsync((IPEndPoint)port.LocalEndPoint!, _tiny, _limit.Token);
        using var other = new ControlConnection(await port.AcceptAsync(_limit.Token));
        await other.WriteAsync(greeting, _limit.Token);

        await FailsAsync(measuring, problem);
    }

    [Fact]
    public async Task The_listener_reports_a_port_that_is_in_use()
    {
        using var port = LocalPorts.Bind(_anyPort, ProtocolType.Tcp);
        var taken = (IPEndPoint)port.LocalEndPoint!;

        await FailsAsync(
            CompareListener.RunAsync(taken, _ => { }, _limit.Token), $"TCP port {taken.Port} of 127.0.0.1 is in use");
    }

    public void Dispose()
    {
        _limit.Cancel();
        _limit.Dispose();
    }

    private static async Task FailsAsync(Task running, string problem) =>
        Assert.Contains(problem, (await Assert.ThrowsAsync<CommandException>(() => running)).Message, StringComparison.Ordinal);

    private static async Task<ControlConnection> SendAsync(IPEndPoint address, string text)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(address);
        var connection = new ControlConnection(socket);
        await socket.SendAsync(Encoding.ASCII.GetBytes(text));
        return connection;
    }

    private async Task<(Task Listening, IPEndPoint Address)> ListenAsync()
    {
        var address = new TaskCompletionSource<IPEndPoint>(TaskCreationOptions.RunContinuationsAsynchronously);
        var listening = CompareListener.RunAsync(_anyPort, address.SetResult, _limit.Token);
        await await Task.WhenAny(listening, address.Task);
        return (listening, await address.Task);
    }
}
