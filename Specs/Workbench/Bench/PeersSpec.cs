using System.Net;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Subjects.Actors;

namespace ActorUdp.Specs.Workbench.Bench;

public class PeersSpec
{
    private static readonly BenchOptions _tiny = new()
    {
        Kind = BenchKind.Peers,
        Runs = 1,
        Time = TimeSpan.FromMilliseconds(100),
        WarmUp = TimeSpan.Zero,
    };

    [Fact]
    public void All_names_are_different_and_mean_the_loopback_address()
    {
        var names = LoopbackNames.All;

        Assert.Equal("127.0.0.1", names[0]);
        Assert.Equal(names.Length, names.Distinct().Count());
        Assert.True(names.Length >= 1_000);
        Assert.All(names, name => Assert.Equal(IPAddress.Loopback, IPAddress.Parse(name)));
    }

    [Fact]
    public async Task Both_sides_tell_what_idle_peers_cost()
    {
        var json = (await PeersBench.RunAsync(_tiny, 20, 2, CancellationToken.None)).ToJson();

        Assert.Equal("peers", (string?)json["bench"]);
        Assert.Equal(20, (int)json["count"]!);
        foreach (var side in (string[])["dialer", "listener"])
        {
            var figures = json["subjects"]!["actorudp"]![side]!;
            Assert.True((double)figures["heapPerPeer"]! > 0, json.ToString());
            Assert.True((double)figures["cpuPercent"]! >= 0);
            Assert.NotNull(figures["datagramBytesPerSecond"]);
            Assert.True((int)figures["threads"]! > 0);
            Assert.True((int)figures["threadsWithOne"]! > 0);
        }
    }

    [Fact]
    public async Task A_file_is_copied_with_a_stream_and_over_TCP()
    {
        var options = _tiny with { Kind = BenchKind.Replicas, Interval = TimeSpan.FromMilliseconds(5) };

        var json =
            (await StreamBench.RunAsync(options, 1, files: 300, 0, SilentProgress.Instance, CancellationToken.None)).ToJson();

        Assert.All(json["subjects"]!.AsArray(), subject => Assert.True((double)subject!["megabytesPerSecond"]! > 0));
        Assert.All(json["subjects"]!.AsArray(), subject => Assert.True((double)subject!["megabytesPerSecondOfManyFiles"]! > 0));
        Assert.True((double)json["pingBesideStream"]!["p99"]! > 0);
    }
}
