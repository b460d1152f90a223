using ActorUdp.Cli.Processes;
using Xunit.Abstractions;

namespace ActorUdp.Specs.Hosting.Ageing;

/// <summary>
/// One node stays in a process of its own. Peers come and go, and 8 staying ones message its short-lived actors. With
/// ACTORUDP_AGEING=full, these are 200 peers and 500,000 actors.
/// </summary>
[Trait("Category", "Slow")]
public sealed class AgeingSpec(ITestOutputHelper output)
{
    private const int Rounds = 4;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(10);
    private static readonly bool _isFull = Environment.GetEnvironmentVariable("ACTORUDP_AGEING") == "full";

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task The_heap_and_the_series_of_a_node_stop_growing()
    {
        var runs = await Task.WhenAll(
            Age("ActorUdp", "ActorUdp.Remote.UdpRemoteActorRefProvider, ActorUdp.Remote"), Age("DotNetty", "remote"));

        var middle = runs[0][(Rounds / 2) - 1];
        var end = runs[0][^1];
        Assert.InRange(end.MiB, 0, middle.MiB + 3);
        Assert.InRange(end.MiB, 0, runs[1][^1].MiB + 30);
        Assert.InRange(middle.Series, 100, int.MaxValue);
        Assert.Equal(middle.Series, end.Series);
    }

    private async Task<List<(double MiB, int Series)>> Age(string name, string provider)
    {
        var program = typeof(AgeingProgram).Assembly.Location;
        using var home = NodeProcess.Start($"the node with {name}", NodeProcess.Dotnet(program, provider));
        using var peers = NodeProcess.Start($"the peers with {name}", NodeProcess.Dotnet(program, provider));
        var address = (string)(await home.AskAsync("stay", _limit, default))["address"]!;
        var visitors = (_isFull ? 200 : 24) / Rounds;
        var actors = (_isFull ? 500_000 : 48_000) / Rounds;
        await peers.AskAsync("visit", _limit, default, ("home", address), ("peers", 2));
        var alone = (double)(await home.AskAsync("measure", _limit, default))["bytes"]! / (1 << 20);
        List<(double MiB, int Series)> figures = [];
        while (figures.Count < Rounds)
        {
            await peers.AskAsync("visit", _limit, default, ("home", address), ("peers", visitors));
            await peers.AskAsync("work", _limit, default, ("home", address), ("actors", actors));
            var measured = await home.AskAsync("measure", _limit, default);
            figures.Add(((double)measured["bytes"]! / (1 << 20), (int)measured["series"]!));
            output.WriteLine($"{name}, round {figures.Count}: {figures[^1].MiB:0.0} MiB, {figures[^1].Series} series");
        }
        output.WriteLine($"{name}: {(figures[^1].MiB - alone) / AgeingProgram.Staying:0.0} MiB for each peer that stays");
        return figures;
    }
}
