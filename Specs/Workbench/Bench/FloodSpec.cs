using ActorUdp.Cli.Node;
using ActorUdp.Workbench;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Flood;

namespace ActorUdp.Specs.Workbench.Bench;

[Collection(BenchProcesses.Collection)]
public sealed class FloodSpec(BenchProcesses processes) : IDisposable
{
    private readonly RunCertificates _certificates = new();

    public void Dispose() => _certificates.Dispose();

    [Fact]
    public async Task The_attacker_begins_handshakes_that_fail_for_each_reason()
    {
        await using var node = await HostSystem.StartAsync(new HostOptions
        {
            DefaultName = "node",
            Listen = PeerAddress.Parse("127.0.0.1:0"),
            TlsFolder = _certificates.NodeFolder,
            Settings = "actor-udp.handshake-timeout = 2 s\n",
        });
        await using var attacker = new HandshakeAttacker(node.Transport.LocalAddress.ToString());
        using var end = new CancellationTokenSource();

        // Few enough that the node can answer all.
        var flood = attacker.FloodAsync(TimeSpan.FromMinutes(2), rate: 20, end.Token);

        SecureExchangeProblem[] problems =
            [SecureExchangeProblem.Incomplete, SecureExchangeProblem.NoAgreement, SecureExchangeProblem.Untrusted];
        await Eventually.Holds(
            () => problems.All(problem => node.Transport.Counters.Of(problem) > 0),
            () => string.Join(", ", problems.Select(problem => $"{problem}: {node.Transport.Counters.Of(problem)}")));
        await end.CancelAsync();
        Assert.True(await flood >= problems.Length);
    }

    [Fact]
    public async Task Pings_are_measured_with_and_without_a_flood()
    {
        var options = new BenchOptions
        {
            Kind = BenchKind.Latency,
            Interval = TimeSpan.FromMilliseconds(5),
            Runs = 1,
            Time = TimeSpan.FromMilliseconds(200),
            WarmUp = TimeSpan.FromMilliseconds(100),
            TlsFolder = _certificates.NodeFolder,
        };

        var json = (await FloodBench.RunAsync(processes.Run, options, 100)).ToJson();

        Assert.True((long)json["handshakes"]! > 0);
        Assert.True((double)json["attackerCpuPercent"]! > 0);
        foreach (var phase in (string[])["calm", "flooded"])
        {
            Assert.True((double)json[phase]!["p99"]! > 0);
            Assert.True((long)json[phase]!["resident"]! > 0);
        }
    }
}
