using System.Diagnostics;

namespace ActorUdp.Specs.Compatibility;

/// <summary>Replaces the nodes of a cluster of the last release one at a time, while all nodes use each other.</summary>
/// <remarks>It keeps all cores busy, so no other spec runs beside it.</remarks>
[CollectionDefinition(nameof(RollingUpgradeSpec), DisableParallelization = true)]
[Collection(nameof(RollingUpgradeSpec))]
[Trait("Runs", "Audit")]
public sealed class RollingUpgradeSpec : IDisposable
{
    private const string WithoutBatches = "actor-udp { batch-io = off, maximum-datagram-size = 1472 }";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>
    /// Akka loses messages to entities that move, with every transport, so these are repeated until they are answered. Of the
    /// messages to ordinary actors, each must arrive once and in order, also the last ones of a node that shuts down.
    /// </summary>
    /// <param name="path">The path that messages must take; null: the nodes choose it during long transfers.</param>
    /// <param name="network">What all nodes get: a word of <c>NodeOptions</c>. With "tcp", no datagram reaches a node.</param>
    /// <param name="hasSecret">Whether all nodes have a secret.</param>
    [Theory]
    [InlineData("Udp", "udp", false)]
    [InlineData("Udp", "udp", true)]
    [InlineData("Tcp", "tcp", false)]
    [InlineData("Tcp", "tcp", true)]
    [InlineData("Tcp", "hocon=actor-udp.path = tcp", false)]
    [InlineData(null, $"hocon={WithoutBatches}", false)]
    public async Task No_message_is_lost_during_an_upgrade_and_back(string? path, string network, bool hasSecret)
    {
        string[] options = hasSecret ? [network, $"secret-file={await WriteSecretAsync()}"] : [network];
        var today = NodesProcess.Of(await Builds.Today);
        var release = NodesProcess.Of(await Builds.Last);
        var step = "while a cluster of the last release starts";
        try
        {
            List<Member> nodes = [];
            for (var i = 0; i < 3; i++)
            {
                var seeds = nodes.Take(1).Select(seed => $"seed={seed.Address}");
                nodes.Add(await StartAsync(release, $"node {i}", [.. options, .. seeds]));
            }

            // They stay. Each sends messages to all others.
            var clients = await Task.WhenAll(new[] { release, today }.Select(
                process =>
                    StartAsync(process, $"client of {process.Version}", [.. options, "client", $"seed={nodes[0].Address}"])));
            await Task.WhenAll(clients.SelectMany(from => Except(clients, from).Select(to => AddTargetAsync(from, to))));
            await Task.WhenAll(clients.Select(client => client.DoAsync("start load")));
            await Task.WhenAll(nodes.Select(node => ConnectAsync(node, clients)));

            foreach (var isBack in (bool[])[false, true])
            {
                foreach (var node in nodes)
                {
                    (var from, var to) = isBack ? (node with { Process = today }, node) : (node, node with { Process = today });
                    step = $"when a node of {from.Process.Version} is replaced by one of {to.Process.Version}";
                    await StopAsync(from, clients);
                    var port = node.Address.Split(':')[^1];
                    await to.DoAsync("start cluster", [.. options, $"port={port}", $"seed={clients[^1].Address}"]);
                    await ConnectAsync(to, clients);
                    await Task.WhenAll(clients.Select(client => client.DoAsync("wait for answers", node.Address)));
                    foreach (var client in clients)
                        await Task.WhenAll(UsePathAsync(client, to, path), UsePathAsync(to, client, path));
                }
            }
            step = "after an upgrade and back";
            await Task.WhenAll(clients.Select(client => client.DoAsync("stop load")));
            foreach (var from in clients)
            {
                foreach (var to in Except(clients, from))
                    await to.DoAsync("check messages", await from.DoAsync("remove target", to.Address));
            }
            foreach (var node in nodes)
                await StopAsync(node, clients);
            await Task.WhenAll(clients.Select(client => client.DoAsync("stop")));
        }
        catch (NodeException e)
        {
            Assert.Fail($"Messages are lost {step}: {e.Message}");
        }
    }

    private async Task<string> WriteSecretAsync()
    {
        await File.WriteAllTextAsync(_folder["secret"], await Builds.RunAsync("dotnet", (await Builds.Last).Command, "secret"));
        return _folder["secret"];
    }

    private static Task<string> UsePathAsync(Member from, Member to, string? path) =>
        path is null ? from.DoAsync("transfer", to.Address) : from.DoAsync("wait for path", to.Address, path);

    private static IEnumerable<Member> Except(Member[] clients, Member one) => clients.Where(client => client != one);

    private static async Task<Member> StartAsync(NodesProcess process, string name, params string[] options) =>
        new(process, name, await process.DoAsync("start cluster", name, options));

    private static Task ConnectAsync(Member node, Member[] clients) =>
        Task.WhenAll(clients.Select(client => ConnectAsync(node, client)));

    private static Task ConnectAsync(Member node, Member client) =>
        Task.WhenAll(AddTargetAsync(node, client), AddTargetAsync(client, node));

    /// <summary>A failure names both nodes. Its time tells a refused message from a lost one.</summary>
    private static async Task AddTargetAsync(Member from, Member to)
    {
        var start = Stopwatch.GetTimestamp();
        try
        {
            await from.DoAsync("add target", to.Address);
        }
        catch (NodeException e)
        {
            var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
            var problem = $"'{from.Name}' ({from.Process.Version}) didn't reach '{to.Name}' after {seconds:0.0} s: {e.Message}";
            throw new NodeException(string.Join('\n', [problem, .. LastLogLines(from, to), .. LastLogLines(to, from)]));
        }
    }

    private static IEnumerable<string> LastLogLines(Member of, Member about) => of.Process.Text.Split('\n')
        .Where(
            line => !line.StartsWith("[\"", StringComparison.Ordinal) && line.Contains(about.Address, StringComparison.Ordinal))
        .TakeLast(10)
        .Select(line => $"{of.Process.Version}: {line}");

    private static async Task StopAsync(Member node, Member[] clients)
    {
        // What reaches a node after its end is lost with every transport, so nobody sends to it any more.
        foreach (var client in clients)
            await node.DoAsync("check messages", await client.DoAsync("remove target", node.Address));
        var sent = await Task.WhenAll(clients.Select(client => node.DoAsync("remove target", client.Address)));
        await node.DoAsync("stop");
        await Task.WhenAll(clients.Zip(sent, (client, messages) => client.DoAsync("check messages", messages)));
    }
}
