using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Report;

namespace ActorUdp.Specs.Workbench.Bench;

/// <summary>
/// Tiny runs of the comparisons, with real processes. The figures aren't checked. <see cref="RemoteBenchSpec"/> runs Akka's
/// actors.
/// </summary>
[Collection(BenchProcesses.Collection)]
public class BenchSpec(BenchProcesses processes)
{
    private static readonly BenchOptions _tiny = new()
    {
        Kind = BenchKind.Throughput,
        Rivals = [Subject.Raw, Subject.Tcp],
        PingSize = 100,
        Runs = 2,
        Time = TimeSpan.FromMilliseconds(100),
        WarmUp = TimeSpan.FromMilliseconds(50),
    };

    public static TheoryData<int> Sizes => [1, 100, 5_000];

    [Theory]
    [MemberData(nameof(Sizes))]
    public async Task Throughput_counts_what_arrives(int size)
    {
        var json = await Run(_tiny with { Size = size });

        Assert.Equal("throughput", (string?)json["bench"]);
        Assert.Equal(size, (int)json["size"]!);
        Assert.Equal("bytes", (string?)json["path"]);
        AssertRates(json, "msg/s");
        Assert.True((double)json["subjects"]!["actorudp"]!["wireOverhead"]! > 0);
        Assert.InRange((double)json["subjects"]!["raw"]!["lost"]!, 0, 1);
        AssertRatio(json, "actorudp/raw");
        AssertRatio(json, "actorudp/tcp");
    }

    [Fact]
    public async Task Batches_lose_nothing() => AssertRates(await Run(_tiny with { Rivals = [], InBatches = true }), "msg/s");

    [Fact]
    public async Task Throughput_from_actor_to_actor_loses_nothing()
    {
        var json = await Run(_tiny with { Rivals = [], Tells = true });

        Assert.Equal("tell", (string?)json["path"]);
        AssertRates(json, "msg/s");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public async Task Latency_gives_percentiles(int intervalMilliseconds)
    {
        var json = await Run(_tiny with
        {
            Kind = BenchKind.Latency,
            Rivals = [Subject.Raw, Subject.Tcp],
            Interval = TimeSpan.FromMilliseconds(intervalMilliseconds),
        });

        AssertPercentiles(json);
        AssertRatio(json, "actorudp/raw");
        Assert.NotNull(json["ratiosP99"]!["actorudp/tcp"]);
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(100, true)]
    [InlineData(300_000, false)]
    public async Task Messages_between_replicas_arrive_once_and_in_order(int size, bool inBatches)
    {
        var json = await Run(
            _tiny with { Kind = BenchKind.Replicas, Rivals = [Subject.Tcp], Size = size, InBatches = inBatches });

        AssertRates(json, "msg/s");
        AssertRatio(json, "actorudp/tcp");
    }

    [Fact]
    public async Task Round_trips_are_measured_beside_large_messages()
    {
        var json = await Run(_tiny with
        {
            Kind = BenchKind.Hol,
            Rivals = [Subject.Tcp],
            Size = 2_000_000,
            Interval = TimeSpan.FromMilliseconds(5),
        });

        AssertPercentiles(json);
        foreach ((_, var subject) in (JsonObject)json["subjects"]!)
            Assert.True((double)subject!["bulk"]!["median"]! > 0, json.ToString());
    }

    [Fact]
    public async Task Bulk_gives_megabytes_in_a_second() =>
        AssertRates(await Run(_tiny with { Kind = BenchKind.Bulk, Size = 300_000 }), "MB/s");

    [Fact]
    public async Task Connected_and_unconnected_sockets_are_compared()
    {
        var json = (await ConnectedBench.RunAsync(processes.Run, _tiny with { WarmUp = TimeSpan.Zero }, 1_000)).ToJson();

        Assert.Equal("connected", (string?)json["bench"]);
        Assert.Equal(6, json["subjects"]!.AsObject().Count);
        Assert.All(json["subjects"]!.AsObject(), s => Assert.Equal(_tiny.Runs, s.Value!["runs"]!.AsArray().Count));
        foreach (var way in (string[])["datagram", "train", "actorudp"])
            Assert.True((double)json["ratios"]![$"{way}-connected/{way}-unconnected"]! > 0, json.ToString());
    }

    [Fact]
    public async Task Subjects_are_compared_with_TLS()
    {
        using var certificates = new RunCertificates();

        var json = await Run(_tiny with
        {
            Rivals = [Subject.Plain, Subject.TcpTls, Subject.Akka],
            Tells = true,
            Window = 1_024,
            TlsFolder = certificates.NodeFolder,
        });

        Assert.True((bool)json["tls"]!);
        Assert.Equal(4, json["subjects"]!.AsObject().Count);
        AssertRates(json, "msg/s");
    }

    [Theory]
    [InlineData("ActorUdp")]
    [InlineData("TcpTls")]
    [InlineData("Akka")]
    public async Task No_subject_does_without_the_certificate(string subject)
    {
        var failed = await Assert.ThrowsAsync<NodeProcessException>(
            () => Run(_tiny with { Main = Enum.Parse<Subject>(subject), Rivals = [], TlsFolder = "no-such-folder" }));

        Assert.Contains("no-such-folder", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_subject_obeys_its_configuration_and_says_what_is_wrong_with_it()
    {
        var refused = await Assert.ThrowsAsync<NodeProcessException>(
            () => Run(_tiny with { Settings = "actor-udp.datagram-size = 12" }));

        Assert.Contains("datagram-size", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_bench_can_be_ended_at_any_time()
    {
        using var ended = new CancellationTokenSource(TimeSpan.FromMilliseconds(1_500));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => BenchRun.RunAsync(
                run => run.MeasureAsync(_tiny with { Time = TimeSpan.FromMinutes(5) }), SilentProgress.Instance, ended.Token));
    }

    private async Task<JsonObject> Run(BenchOptions options)
    {
        var report = await processes.Run.MeasureAsync(options);
        Assert.Contains("</svg>", BenchPlot.Draw(report).ToSvg(), StringComparison.Ordinal);
        return report.ToJson();
    }

    private static void AssertRates(JsonObject json, string unit)
    {
        foreach ((_, var subject) in (JsonObject)json["subjects"]!)
        {
            Assert.Equal(unit, (string?)subject!["unit"]);
            Assert.Equal(_tiny.Runs, subject["runs"]!.AsArray().Count);
            Assert.All(subject["runs"]!.AsArray(), run => Assert.True((double)run! > 0, json.ToString()));
            Assert.True((double)subject["median"]! > 0);
            Assert.True((double)subject["cpu"]!["median"]! > 0);
        }
    }

    private static void AssertPercentiles(JsonObject json)
    {
        foreach ((_, var subject) in (JsonObject)json["subjects"]!)
        {
            Assert.Equal("us", (string?)subject!["unit"]);
            double[] ascending = [.. new[] { "p50", "p90", "p99", "p999", "max" }.Select(key => (double)subject[key]!)];
            Assert.True(ascending[0] > 0);
            Assert.Equal(ascending.Order(), ascending);
            Assert.Equal((double)subject["median"]!, ascending[0]);
        }
    }

    private static void AssertRatio(JsonObject json, string key)
    {
        var names = key.Split('/');
        var expected = (double)json["subjects"]![names[0]]!["median"]! / (double)json["subjects"]![names[1]]!["median"]!;
        Assert.Equal(expected, (double)json["ratios"]![key]!, Math.Max(0.001, expected / 100));
    }
}
