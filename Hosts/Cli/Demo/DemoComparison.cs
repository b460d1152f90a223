using ActorUdp.Cli.Application;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Console;

namespace ActorUdp.Cli.Demo;

/// <summary>
/// Compares ActorUdp with Akka's own transport. Each has a cluster of two nodes, which run the program of the demo. They are
/// measured in turn, so that other programs affect both equally. Disposing kills the processes.
/// </summary>
internal sealed class DemoComparison(CancellationToken cancelled) : IDisposable
{
    public const string Method = """
        How it was compared: the same program, two processes for each transport, in turn. Requests go to sharded entities
        in the other process, 1,000 at a time. They are records in Akka's default format (about 600 bytes), or arrays of
        100 bytes. ActorUdp uses UDP, DotNetty TCP. No TLS.
        """;

    /// <summary>Requests per second while a node is replaced.</summary>
    public const int Rate = 2_000;

    private const int Rounds = 3;

    private static readonly TimeSpan _warmUp = TimeSpan.FromSeconds(0.3);
    private static readonly TimeSpan _roundTime = TimeSpan.FromSeconds(0.7);
    private static readonly TimeSpan _largeTime = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan _quietTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan _rebalanceLimit = TimeSpan.FromSeconds(60);

    private readonly Pair _actorUdp = new("ActorUdp", usesActorUdp: true, cancelled);
    private readonly Pair _dotNetty = new("DotNetty", usesActorUdp: false, cancelled);

    /// <summary>
    /// The number of requests with a record that ActorUdp answers in the processor time that DotNetty needs for one. Requests per
    /// second have the same ratio, but only on an idle machine.
    /// </summary>
    public double RecordRatio { get; private set; }

    /// <summary>The same ratio for requests with a byte array.</summary>
    public double BytesRatio { get; private set; }

    public IEnumerable<Member> Members => _actorUdp.Cluster.Members.Concat(_dotNetty.Cluster.Members);

    /// <summary>Starts the processes. They do nothing until they are measured.</summary>
    public Task StartAsync() => Task.WhenAll(_actorUdp.StartAsync(), _dotNetty.StartAsync());

    /// <summary>Measures how many requests with a record are answered.</summary>
    public async Task<string> MeasureRecordsAsync()
    {
        (RecordRatio, var result) = await MeasureAsync(nameof(Order));
        return result;
    }

    /// <summary>Measures how many requests with a byte array are answered.</summary>
    public async Task<string> MeasureBytesAsync()
    {
        (BytesRatio, var result) = await MeasureAsync("bytes");
        return result;
    }

    /// <summary>Measures how long requests take beside large messages.</summary>
    public async Task<string> MeasureBesideLargeAsync()
    {
        var actorUdp = await _actorUdp.MeasureBesideLargeAsync(_largeTime);
        var dotNetty = await _dotNetty.MeasureBesideLargeAsync(_largeTime);
        return $"ActorUdp: 99 % of the small requests took at most {actorUdp}. DotNetty: {dotNetty}.";
    }

    /// <summary>The result of <see cref="MeasureReplacementAsync"/>, for the summary.</summary>
    public string Lost { get; private set; } = "";

    /// <summary>Counts the requests that are lost while a node is replaced. Both clusters do that at the same time.</summary>
    public async Task<string> MeasureReplacementAsync()
    {
        var lost = await Task.WhenAll(_actorUdp.ReplaceServerAsync(), _dotNetty.ReplaceServerAsync());
        Lost = $"{lost[0]} requests. With DotNetty, it lost {lost[1]}";
        return $"Lost requests, which never got an answer. ActorUdp: {lost[0]}. DotNetty: {lost[1]}.";
    }

    private async Task<(double Ratio, string Result)> MeasureAsync(string message)
    {
        await _actorUdp.MeasureAsync(message, _warmUp);
        await _dotNetty.MeasureAsync(message, _warmUp);
        Speed actorUdp = default, dotNetty = default;
        for (var round = 0; round < Rounds; round++)
        {
            actorUdp += await _actorUdp.MeasureAsync(message, _roundTime);
            dotNetty += await _dotNetty.MeasureAsync(message, _roundTime);
        }
        var result = $"ActorUdp: {actorUdp.PerSecond} requests per second ({actorUdp.Cost} of processor time each). "
            + $"DotNetty: {dotNetty.PerSecond} ({dotNetty.Cost} each).";
        return (dotNetty.ProcessorTimeEach / actorUdp.ProcessorTimeEach, result);
    }

    public void Dispose()
    {
        _actorUdp.Cluster.Dispose();
        _dotNetty.Cluster.Dispose();
    }

    /// <param name="Answered">The number of answered requests.</param>
    /// <param name="Time">The time in which they were answered.</param>
    /// <param name="ProcessorTime">The processor time that both processes used.</param>
    private readonly record struct Speed(long Answered, TimeSpan Time, TimeSpan ProcessorTime)
    {
        public TimeSpan ProcessorTimeEach => ProcessorTime / Answered;

        public string PerSecond => Human.Count((long)Human.PerSecond(Answered, Time));

        public string Cost => Human.Duration(ProcessorTimeEach);

        public static Speed operator +(Speed a, Speed b) =>
            new(a.Answered + b.Answered, a.Time + b.Time, a.ProcessorTime + b.ProcessorTime);
    }

    private sealed class Pair(string name, bool usesActorUdp, CancellationToken cancelled)
    {
        public ProcessCluster Cluster { get; } =
            new(DemoHost.Options() with { UsesActorUdp = usesActorUdp, IsFastAtOnce = true }, cancelled, hasLedger: true);

        private Member Client => Cluster.Members[0];

        private Member Server => Cluster.Members[1];

        public async Task StartAsync()
        {
            await Cluster.StartAsync(Cluster.Add($"{name} 1"), Cluster.Add($"{name} 2"));
            await Client.DoAsync("regions", ("count", 2));
            await Client.DoAsync("check");
        }

        public async Task<Speed> MeasureAsync(string message, TimeSpan time)
        {
            var before = Client.Process.ProcessorTime + Server.Process.ProcessorTime;
            var measured = await Client.DoAsync("measure", ("message", message), ("seconds", time.TotalSeconds));
            var used = Client.Process.ProcessorTime + Server.Process.ProcessorTime - before;
            return new Speed((long)measured["answered"]!, TimeSpan.FromSeconds((double)measured["seconds"]!), used);
        }

        public async Task<string> MeasureBesideLargeAsync(TimeSpan time)
        {
            await Client.DoAsync("request");
            await Client.DoAsync("check");
            await Client.DoAsync("send-large", ("to", Server.Address), ("seconds", time.TotalSeconds));
            var check = await Client.DoAsync("check");
            return Human.Duration(TimeSpan.FromMicroseconds((double)check["p99Microseconds"]!));
        }

        /// <summary>The server leaves, and its successor gets entities, while the client sends requests.</summary>
        public async Task<string> ReplaceServerAsync()
        {
            var successor = Cluster.Add($"{name} 3", options => options with { IsFastAtOnce = false });
            await Client.DoAsync("send", ("rate", Rate));
            await Task.WhenAll(Cluster.LeaveAsync(Server), successor.StartAsync(Client));
            await Cluster.UntilAsync(
                async () => (await Client.DoAsync("check"))["entities"]![successor.Name] is not null,
                _rebalanceLimit,
                () => $"{successor.Name} has started, but gets no entities");
            var verdict = Ledger.Judge(await Cluster.SettleAsync(_quietTime))[Traffic.Queries];
            return $"{Human.Count(verdict.Lost.Count + verdict.Unanswered.Count)} of {Human.Count(verdict.Sent)}";
        }
    }
}
