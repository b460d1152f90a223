using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Console;
using ActorUdp.Harness;
using ActorUdp.Workbench.Lab;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Workbench.Bench.Failover;

/// <summary>
/// Counts the messages to sharded entities that a failure loses. One of three nodes fails. It has a network namespace of its own,
/// if a lab is possible. Otherwise, all run on loopback, and its network isn't cut.
/// </summary>
/// <param name="options">The rivals, and the settings of ActorUdp.</param>
/// <param name="cancelled">Ends the measurement early.</param>
internal sealed class LossBench(BenchOptions options, CancellationToken cancelled) : IBenchReport
{
    private const int Rate = 2_000;
    private const int Entities = 200;

    // Code is compiled meanwhile.
    private static readonly TimeSpan _warmUp = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan _quiet = TimeSpan.FromSeconds(1);

    private readonly IReadOnlyList<string> _missing = LabRequirements.Missing();
    private readonly List<Result> _results = [];

    public int Runs => Cases.Count();

    private IEnumerable<(bool IsCut, bool IsUdp)> Cases =>
        from isCut in (bool[])[false, true]
        from isUdp in (bool[])[true, false]
        where (!isCut || _missing is []) && (isUdp || options.Rivals.Count > 0)
        select (isCut, isUdp);

    public async Task<LossBench> RunAsync(IWorkProgress progress)
    {
        if (_missing is [])
            NetworkNamespaces.RemoveLeftovers();
        foreach (var (isCut, isUdp) in Cases)
        {
            await using var lab = _missing is []
                ? await LabNetwork.BuildAsync(new(new LabPath(), Environment.ProcessId), cancelled)
                : null;
            _results.Add(await MeasureAsync(lab?.Plan, isCut, isUdp));
            progress.Report(_results.Count);
        }
        return this;
    }

    public void Print()
    {
        Output.Line(
            $"One of three nodes fails, while the others send {Rate:#,0} messages per second to {Entities} entities; "
                + "one run each");
        ResultTable.Print(
            ["failure", "transport", "sent", "lost", "the last lost one was sent after", "repeated or overtaken"],
            _results.Select(result => (string[])
            [
                result.Failure, result.Transport, $"{result.Sent:#,0}", $"{result.Lost:#,0}",
                result.LastLostSeconds is { } seconds ? $"{seconds:0.000} s" : "", $"{result.Disordered:#,0}",
            ]));
        Output.Line("ActorUdp has fast-failover = on for kill -9, and hold-messages = on for the cut.");
        if (_missing is not [])
            Output.Line($"No network was cut, because that needs {string.Join(", ", _missing)}.");
    }

    public JsonObject ToJson() => new() { ["losses"] = JsonSerializer.SerializeToNode(_results, JsonSerializerOptions.Web) };

    private static Member AddOn(ProcessCluster cluster, string? host, string address) => host is null
        ? cluster.Add()
        : cluster.Add(change: all => all with { Host = address }, program: LabNetwork.ProgramOn(host, MemberNode.VerbName));

    private async Task<Result> MeasureAsync(LabPlan? lab, bool isCut, bool isUdp)
    {
        // Fast failover can't help if the network fails.
        var feature = isCut ? "hold-messages" : "fast-failover";
        var settings = isUdp ? $"actor-udp.{feature} = on\n{options.Settings}" : "";
        var service = new ServicePlan([Traffic.Queries], Entities, Shards: 30);
        using var cluster = new ProcessCluster(new(isUdp, settings, service), cancelled, hasLedger: true);
        Member[] senders = [AddOn(cluster, lab?.HostA, LabPlan.ClientAddress), AddOn(cluster, lab?.HostA, LabPlan.ClientAddress)];
        var victim = AddOn(cluster, lab?.HostB, LabPlan.ServerAddress);
        await cluster.StartAsync([.. senders, victim]);
        await cluster.AllDoAsync("regions", ("count", cluster.Members.Count));
        if ((await senders[0].DoAsync("check"))["entities"]![victim.Name] is null)
            throw new CommandException("the node that was to fail has no entities");
        await Task.WhenAll(senders.Select(sender => sender.DoAsync("send", ("rate", Rate / senders.Length))));
        await Task.Delay(_warmUp, cancelled);

        // A program cuts the network, and needs some time to start.
        if (isCut)
            lab!.Cut().Run();
        var failedAt = Stopwatch.GetTimestamp();
        if (!isCut)
            cluster.Kill(victim);
        await Task.WhenAll(senders.Select(sender => sender.SeesAsync("MemberRemoved", victim)));
        await Task.WhenAll(senders.Select(sender => sender.DoAsync("check")));
        if (isCut)
            cluster.Kill(victim);

        var verdict = Ledger.Judge(await cluster.SettleAsync(_quiet))[Traffic.Queries];
        var lastLost = verdict.Lost.Max(entry => (double?)Stopwatch.GetElapsedTime(failedAt, entry.SentAt).TotalSeconds);
        return new(
            isCut ? "network cut" : "kill -9", isUdp ? "ActorUdp" : "DotNetty", verdict.Sent, verdict.Lost.Count, lastLost,
            verdict.Repeated.Count + verdict.Overtaken.Count);
    }

    private sealed record Result(string Failure, string Transport, long Sent, int Lost, double? LastLostSeconds, int Disordered);
}
