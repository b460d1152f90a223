using System.Diagnostics;
using ActorUdp.Cli.Clusters;
using ActorUdp.Specs.MultiProcess.Support;
using Rule = ActorUdp.Specs.MultiProcess.Support.Seccomp.Rule;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>A member whose system refuses calls or options, or only pretends to set an option, as gVisor does.</summary>
public sealed class RefusedCallsSpec
{
    private const string Line = "doesn't work in this process";
    private const uint Ignored = 0, NotPermitted = 1, AccessDenied = 13, NotImplemented = 38;

    // The numbers are those of x64.
    private static readonly Dictionary<string, Rule> _faults = new()
    {
        ["ppoll"] = new(271, NotPermitted),
        ["eventfd"] = new(290, NotImplemented),
        ["timerfd_create"] = new(283, NotPermitted),
        ["timerfd_settime"] = new(286, NotPermitted),
        ["recvmmsg"] = new(299, AccessDenied),
        ["sched_setattr"] = new(314, NotPermitted),
        ["sched_getattr"] = new(315, NotImplemented),
        ["PR_SET_TIMERSLACK"] = new(157, NotPermitted, (0, 29)),
        ["IP_MTU_DISCOVER"] = Option(0, 10, Ignored),
        ["UDP_SEGMENT"] = Option(17, 103, NotPermitted),
        ["UDP_GRO"] = Option(17, 104, Ignored),
        ["SO_RXQ_OVFL"] = Option(1, 40, Ignored),
        ["SO_LINGER"] = Option(1, 13, Ignored),
    };

    [SeccompTheory]
    [InlineData("ppoll timerfd_settime recvmmsg sched_setattr UDP_GRO SO_RXQ_OVFL IP_MTU_DISCOVER")]
    public Task A_member_works_rests_and_logs_each_fault_once(string faults) => Check(faults.Split(' '));

    [SeccompTheory]
    [Trait("Runs", "Audit")]
    [InlineData("ppoll")]
    [InlineData("eventfd")]
    [InlineData("timerfd_create sched_getattr PR_SET_TIMERSLACK UDP_SEGMENT SO_LINGER")]
    public Task So_it_does_with_other_faults(string faults) => Check(faults.Split(' '));

    private static Rule Option(uint level, uint name, uint error) => new(54, error, (1, level), (2, name));

    private static async Task Check(string[] faults)
    {
        const string Settings = """
            akka { loglevel = INFO, cluster.failure-detector.acceptable-heartbeat-pause = 30 s }
            actor-udp.fast-failover = on
            """;
        using var cluster = new ProcessCluster(
            new(Settings: Settings) { Limit = ControlledNode.TimeLimit }, CancellationToken.None);
        var log = $"{cluster.FolderFor("confined")}/log";
        var other = cluster.Add();
        var confined = cluster.Add(program: Seccomp.Apply(MemberNode.Program(), faults.Select(fault => _faults[fault]), log));
        await cluster.StartAsync(other, confined);
        await cluster.AllDoAsync("monitors");

        // A share is measured over a time.
        var clock = Stopwatch.StartNew();
        var before = TimeOfTransport(confined);
        await Task.Delay(TimeSpan.FromSeconds(2));
        var share = (TimeOfTransport(confined) - before) / clock.Elapsed;

        Assert.True(share < 0.03, $"The transport's thread uses {share:P0} of a core.");
        Assert.Equal(faults.Order(), FaultsIn(log).Order());
    }

    private static IEnumerable<string> FaultsIn(string log) =>
        from line in File.ReadLines(log)
        where line.Contains(Line, StringComparison.Ordinal)
        select line.Split(' ')[1];

    private static TimeSpan TimeOfTransport(Member member)
    {
        using var process = Process.GetProcessById(member.Process.Id);
        return process.Threads.Cast<ProcessThread>().Single(IsOfTransport).TotalProcessorTime;

        bool IsOfTransport(ProcessThread thread)
        {
            try
            {
                return File.ReadAllText($"/proc/{process.Id}/task/{thread.Id}/comm") == "actor-udp\n";
            }
            catch (IOException)
            {
                // Another thread has ended.
                return false;
            }
        }
    }
}
