using System.Diagnostics;
using System.Net.NetworkInformation;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Lab.Topology;
using ActorUdp.Workbench.Replicas;

namespace ActorUdp.Workbench.Lab;

/// <summary>
/// Builds the network of a path, measures each transport in turn with the processes of the bench, and removes the network. A run
/// has pings alone, then pings beside a bulk transfer, which is then interrupted. All processes of a machine have the same clock.
/// </summary>
/// <param name="path">The path.</param>
/// <param name="options">
/// The transports, the messages, and the time for which goodput is measured. Pings alone take half of it.
/// </param>
/// <param name="cut">How long the path is interrupted. Zero: never.</param>
/// <param name="cancelled">Ends the measurement early. The network is removed then, too.</param>
internal sealed class PathMeasurement(LabPath path, BenchOptions options, TimeSpan cut, CancellationToken cancelled)
{
    // Goodput has recovered when it is this share of the earlier one for a second.
    private const double RecoveredShare = 0.8;
    private const int Probes = 200;

    private static readonly TimeSpan _second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _look = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan _recoveryLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan _drainLimit = TimeSpan.FromSeconds(30);

    private readonly LabPlan _plan = new(path, Environment.ProcessId);

    /// <summary>The approximate duration.</summary>
    public TimeSpan Expected => options.Runs * options.Subjects.Count()
        * (_second + (1.5 * options.Time) + path.WarmUp + (cut > TimeSpan.Zero ? cut + _recoveryLimit : TimeSpan.Zero));

    private string Name => $"{path.LossPercent:0.##} %, {path.RttMs} ms";

    /// <summary>Measures round trips to the receiver's host with ICMP echo requests, which its kernel answers.</summary>
    public static PingFigures Probe(int timeoutMilliseconds)
    {
        using var ping = new Ping();
        var log = new PingLog([], []);
        for (var i = 0; i <= Probes; i++)
        {
            log.Sent.Add(Stopwatch.GetTimestamp());
            log.Answered.Add(
                ping.Send(LabPlan.ServerAddress, timeoutMilliseconds).Status == IPStatus.Success ? Stopwatch.GetTimestamp() : 0);
        }

        // Code is compiled for the first one.
        return log.Between(log.Sent[1], long.MaxValue);
    }

    /// <param name="say">Gets each step.</param>
    public async Task<PathReport> RunAsync(Action<string> say)
    {
        await using var network = await LabNetwork.BuildAsync(_plan, cancelled);
        say($"{Name}: probing the path");
        PingFigures probe;
        await using (var prober = new SubjectPair(Subject.Raw, cancelled, _plan))
        {
            probe = await prober.AskAsync<PingFigures>(
                prober.Sender, "probe", ("timeout", (int)(path.RttMs + (2 * path.JitterMs)) + 200));
        }
        List<TransportFigures> udp = [], tcp = [];
        for (var run = 1; run <= options.Runs; run++)
        {
            say($"{Name}: ActorUdp, run {run} of {options.Runs}");
            udp.Add(await MeasureAsync(Subject.ActorUdp, ["control channel"]));
            if (options.Rivals.Count == 0)
                continue;
            say($"{Name}: kernel TCP, run {run} of {options.Runs}");
            tcp.Add(await MeasureAsync(
                options.TlsFolder is null ? Subject.Tcp : Subject.TcpTls,
                ["connection of its own", .. options.Kind == BenchKind.Replicas ? [] : (string[])["the bulk's connection"]]));
        }
        return new PathReport(
            path, new PathProbe(probe.Answered, probe.P50Ms, probe.P99Ms, probe.MaxMs, await network.EndForwarderAsync()),
            LabConditions.Now(options.Runs, path.WarmUp, options.Time, cut),
            TransportFigures.Of(udp), tcp.Count > 0 ? TransportFigures.Of(tcp) : null);
    }

    private static double? MillisecondsBetween(long? from, long? to) => (to - from) * 1e3 / Stopwatch.Frequency;

    // The goodput of the first host, in bits per second.
    private double Goodput(Arrived from, Arrived to) =>
        BitsPerSecond(to.Messages - to.OfThirdHost - (from.Messages - from.OfThirdHost), from, to);

    private double BitsPerSecond(long messages, Arrived from, Arrived to) =>
        8.0 * messages * options.Size / Stopwatch.GetElapsedTime(from.At, to.At).TotalSeconds;

    // The first way of pings is the urgent one.
    private async Task<TransportFigures> MeasureAsync(Subject subject, string[] waysOfPings)
    {
        var queues = $"actor-udp.send-queue {{ bulk = {path.SendQueueBytes} B, replicas = {path.SendQueueBytes} B }}\n";
        var own = options with { Main = subject, WarmUp = path.WarmUp, Settings = queues + options.Settings };
        await using var pair = new SubjectPair(subject, cancelled, _plan);
        await pair.ConnectAsync(own);
        List<NodeProcess> senders = [pair.Sender];
        if (path.Hosts == 3)
            senders.Add(await pair.AddSenderAsync("third host", own with { OnlyShard = RaftLoad.ThirdHostShard }, _plan.HostC));
        await pair.AskAsync(pair.Sender, "start-pings", ("count", waysOfPings.Length));
        var idle = await LookAsync(pair, _second);
        var idleEnd = await LookAsync(pair, options.Time / 2);

        var sending = Task.WhenAll(senders.Select(sender => pair.AskAsync(sender, "send", ("seconds", int.MaxValue))));
        var loaded = await LookAsync(pair, path.WarmUp);
        var loadedEnd = await LookAsync(pair, options.Time);
        (var healed, var recovered) = cut > TimeSpan.Zero ? await CutAsync(pair, Goodput(loaded, loadedEnd)) : default;

        await Task.WhenAll(senders.Select(sender => pair.AskAsync(sender, "stop")));
        var accepted = (await sending).Sum(sent => (long)sent["messages"]!);
        var end = await LookAsync(pair, TimeSpan.Zero);
        for (var stopped = end.At; end.Messages < accepted && Stopwatch.GetElapsedTime(stopped) < _drainLimit;)
            end = await LookAsync(pair, _look);

        // The last pings are answered meanwhile.
        end = await LookAsync(pair, TimeSpan.FromMilliseconds(200 + path.RttMs));
        var pings = await pair.AskAsync<PingLog[]>(pair.Sender, "ping-logs");
        return new TransportFigures(
            [Goodput(loaded, loadedEnd)],
            path.Hosts == 2 ? null : BitsPerSecond(loadedEnd.OfThirdHost - loaded.OfThirdHost, loaded, loadedEnd),
            [.. waysOfPings.Zip(
                pings, (on, log) => new PingPair(on, log.Between(idle.At, idleEnd.At), log.Between(loaded.At, loadedEnd.At)))],
            MillisecondsBetween(healed, pings[0].FirstAnswerAfter(healed ?? long.MaxValue)),
            MillisecondsBetween(healed, recovered),
            new Delivery(
                accepted, end.Messages - end.Doubled, end.Messages >= accepted, end.Doubled, end.Disordered, end.Damaged),
            [await pair.AskAsync<JsonNode?>(pair.Sender, "statistics")]);
    }

    // Waits, and returns what has arrived by then.
    private async Task<Arrived> LookAsync(SubjectPair pair, TimeSpan time)
    {
        await Task.Delay(time, cancelled);
        return await pair.AskAsync<Arrived>(pair.Receiver, "arrived");
    }

    // Returns the end of the cut, and the start of the first second with enough goodput.
    private async Task<(long? Healed, long? Recovered)> CutAsync(SubjectPair pair, double goodput)
    {
        _plan.Cut().Run();
        await Task.Delay(cut, cancelled);
        _plan.Heal().Run();
        List<Arrived> looks = [await LookAsync(pair, TimeSpan.Zero)];
        while (Stopwatch.GetElapsedTime(looks[0].At) < _recoveryLimit)
        {
            var now = await LookAsync(pair, _look);
            if (looks.FindLast(look => Stopwatch.GetElapsedTime(look.At, now.At) >= _second) is { } start
                && Goodput(start, now) >= RecoveredShare * goodput)
            {
                return (looks[0].At, start.At);
            }
            looks.Add(now);
        }
        return (looks[0].At, null);
    }
}
