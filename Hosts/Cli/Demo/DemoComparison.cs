using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Demo.Node;
using ActorUdp.Cli.Processes;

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

    /// <summary>The result of docs/comparison.md, which README quotes, too.</summary>
    public const string Headline = "13 to 21 times as many records per second as DotNetty on 2 cores";

    private const int Rounds = 3;

    private static readonly TimeSpan _warmUp = TimeSpan.FromSeconds(0.3);
    private static readonly TimeSpan _roundTime = TimeSpan.FromSeconds(0.7);
    private static readonly TimeSpan _largeTime = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan _checkInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan _rebalanceLimit = TimeSpan.FromSeconds(60);

    // Saturated nodes answer heartbeats late. That must not end the measurement.
    private static readonly TimeSpan _heartbeatPause = TimeSpan.FromMinutes(1);

    private readonly Pair _actorUdp = new("ActorUdp", usesActorUdp: true, cancelled);
    private readonly Pair _dotNetty = new("DotNetty", usesActorUdp: false, cancelled);

    /// <summary>
    /// The number of requests with a record that ActorUdp answers in the processor time that DotNetty needs for one. Requests per
    /// second have the same ratio, but only on an idle machine.
    /// </summary>
    public double RecordRatio { get; private set; }

    /// <summary>The same ratio for requests with a byte array.</summary>
    public double BytesRatio { get; private set; }

    public IEnumerable<DemoMember> Members =>
        [_actorUdp.Client, _actorUdp.Server, _actorUdp.Successor, _dotNetty.Client, _dotNetty.Server, _dotNetty.Successor];

    /// <summary>Starts the processes. They do nothing until they are measured.</summary>
    public Task StartAsync() => Task.WhenAll(_actorUdp.StartAsync(), _dotNetty.StartAsync());

    /// <summary>Measures how many requests with a record are answered.</summary>
    public async Task<string> MeasureRecordsAsync()
    {
        (RecordRatio, var result) = await MeasureAsync(DemoNode.OrderMessage);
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
        foreach (var member in Members)
            member.Dispose();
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
        public DemoMember Client { get; } = new($"{name} 1", cancelled, isFastAtOnce: true);

        public DemoMember Server { get; } = new($"{name} 2", cancelled, isFastAtOnce: true);

        public DemoMember Successor { get; } = new($"{name} 3", cancelled);

        public async Task StartAsync()
        {
            await Client.StartAsync(usesActorUdp, _heartbeatPause);
            await Server.StartAsync(usesActorUdp, _heartbeatPause, Client);
            await Client.SeesAsync("MemberUp", Server);
            await Client.DoAsync("check");
        }

        public async Task<Speed> MeasureAsync(string message, TimeSpan time)
        {
            var before = Client.ProcessorTime + Server.ProcessorTime;
            var measured = await Client.DoAsync("measure", ("message", message), ("seconds", time.TotalSeconds));
            var used = Client.ProcessorTime + Server.ProcessorTime - before;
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
            await Client.DoAsync("count");
            await Task.WhenAll(Server.LeaveAsync(), Successor.StartAsync(usesActorUdp, _heartbeatPause, Client));
            var started = Stopwatch.GetTimestamp();
            while ((await Client.DoAsync("check"))["entities"]![Successor.Name] is null)
            {
                if (Stopwatch.GetElapsedTime(started) > _rebalanceLimit)
                    throw new NodeProcessException($"{Successor.Name} has started, but gets no entities");
                await Task.Delay(_checkInterval, cancelled);
            }
            var counted = await Client.DoAsync("lost");
            return $"{Human.Count((long)counted["lost"]!)} of {Human.Count((long)counted["sent"]!)}";
        }
    }
}
