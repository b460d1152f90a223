using Akka.Cluster;

namespace ActorUdp.Specs.TestKit;

/// <summary>Not parallel, because it counts the threads and sockets of the process.</summary>
[CollectionDefinition(nameof(NothingLeftBehindSpec), DisableParallelization = true)]
[Collection(nameof(NothingLeftBehindSpec))]
public sealed class NothingLeftBehindSpec
{
    private static readonly TimeSpan _long = TimeSpan.FromSeconds(20);

    [LinuxFact]
    public async Task Virtual_time_needs_no_threads_and_real_time_ends_its_own()
    {
        await using (var network = new SimulatedNetwork(time: SimulatedTime.Virtual))
        {
            await Connect(network);
            Assert.Empty(OurThreads());
        }
        await using (var network = new SimulatedNetwork())
        {
            await Connect(network);

            // One thread delivers datagrams, and each of the two transports has a timer.
            Assert.Equal(3, OurThreads().Count);
        }

        // A thread that has ended may still be in the system's list for a moment.
        using var late = new CancellationTokenSource(_long);
        while (OurThreads().Count > 0)
            await Task.Delay(1, late.Token);
    }

    [LinuxTheory]
    [Trait("Category", "Slow")]
    [InlineData(SimulatedTime.Real)]
    [InlineData(SimulatedTime.Virtual)]
    public async Task A_cluster_opens_no_socket(SimulatedTime time)
    {
        var before = Sockets();
        await using var network = new SimulatedNetwork(time: time);
        const string settings = """
            akka.actor.provider = cluster
            akka.cluster.seed-nodes = ["akka.tcp://shop@a:9000"]
            """;
        network.CreateNode("a", settings);
        var b = network.CreateNode("b", settings);
        var isUp = new TaskCompletionSource();
        Cluster.Get(b.System).RegisterOnMemberUp(isUp.SetResult);
        await network.Until(isUp.Task, TimeSpan.FromMinutes(1));

        Assert.Empty(Sockets().Except(before));
    }

    private static string[] Sockets() => [.. Directory.GetFiles("/proc/self/fd")
        .Select(file => new FileInfo(file).LinkTarget ?? "")
        .Where(target => target.StartsWith("socket:", StringComparison.Ordinal))];

    private static async Task Connect(SimulatedNetwork network)
    {
        var a = network.CreateNode("a");
        var b = network.CreateNode("b");
        await network.Until(a.Udp.ConnectAsync(b.Address), _long);
    }

    private static List<string> OurThreads() => [.. Directory.GetDirectories("/proc/self/task")
        .Select(NameOf)
        .Where(
            n => n.StartsWith("actor-udp", StringComparison.Ordinal) || n.StartsWith("simulated-net", StringComparison.Ordinal))];

    private static string NameOf(string task)
    {
        try
        {
            return File.ReadAllText(Path.Combine(task, "comm")).Trim();
        }
        catch (IOException)
        {
            return ""; // It has just ended.
        }
    }

    private sealed class LinuxFactAttribute : FactAttribute
    {
        public LinuxFactAttribute() => Skip = OperatingSystem.IsLinux() ? null : "only Linux shows the names of threads";
    }

    private sealed class LinuxTheoryAttribute : TheoryAttribute
    {
        public LinuxTheoryAttribute() => Skip = OperatingSystem.IsLinux() ? null : "only Linux lists the sockets of a process";
    }
}
