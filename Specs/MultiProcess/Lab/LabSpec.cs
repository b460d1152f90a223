using System.Text.Json;
using ActorUdp.Harness;
using ActorUdp.Specs.MultiProcess.Support;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Specs.MultiProcess.Lab;

/// <summary>A fact that creates a network.</summary>
public sealed class LabFactAttribute : FactAttribute
{
    public LabFactAttribute()
    {
        if (LabRequirements.Missing() is { Count: > 0 } missing)
            Skip = "the lab needs what is missing here: " + string.Join(", ", missing);
    }
}

/// <summary>The verb <c>lab</c> with a real network. Times aren't checked, because the machine may be busy.</summary>
[Trait("Subject", "Tools")]
public sealed class LabSpec
{
    // Three times the rate of the shaper, because a delayed receiver reads the packets of a longer time at once. Without a
    // shaper, the rate is more than ten times as high.
    private const double SaneRate = 3 * 20_000_000;

    [LabFact]
    public async Task Both_transports_cross_the_same_path_and_nothing_stays_behind()
    {
        await using var lab = CommandProcess.Run(
            "lab", "--loss", "1", "--rtt", "10", "--rate", "20mbit", "--seconds", "2", "--cut", "0", "--hosts", "3", "--json");

        // It starts ten processes, mostly one after the other. That takes minutes on a very busy machine.
        (var exitCode, var output) = await lab.End(TimeSpan.FromMinutes(5));

        Assert.True(exitCode == 0, lab.Errors);
        var report = JsonDocument.Parse(output).RootElement;
        foreach (var transport in (string[])["actorUdp", "tcp"])
        {
            var figures = report.GetProperty(transport);
            var goodput = figures.GetProperty("goodputBitsPerSecond").GetDouble()
                + figures.GetProperty("thirdHostGoodputBitsPerSecond").GetDouble();
            Assert.InRange(goodput, 1, SaneRate);
            var delivery = figures.GetProperty("delivery");
            Assert.NotEqual(0, delivery.GetProperty("received").GetInt64());
            Assert.True(delivery.GetProperty("drained").GetBoolean());
            Assert.Equal(delivery.GetProperty("accepted").GetInt64(), delivery.GetProperty("received").GetInt64());
            foreach (var wrong in (string[])["doubled", "disordered", "damaged"])
                Assert.Equal(0, delivery.GetProperty(wrong).GetInt64());
            foreach (var pings in figures.GetProperty("pings").EnumerateArray())
                Assert.InRange(pings.GetProperty("idle").GetProperty("p50Ms").GetDouble(), 10, double.MaxValue);
        }
        Assert.InRange(report.GetProperty("probe").GetProperty("p50Ms").GetDouble(), 10, double.MaxValue);
        // The shaper sees single packets of both transports.
        Assert.InRange(report.GetProperty("probe").GetProperty("forwarder").GetProperty("largest").GetInt32(), 1200, 1500);
        Assert.Empty(Namespaces(lab.Id));
    }

    [LabFact]
    public async Task A_cut_path_answers_again_and_loses_nothing()
    {
        await using var lab = CommandProcess.Run(
            "lab", "--tls", "--loss", "0", "--rtt", "1", "--rate", "20mbit", "--seconds",
            "1", "--cut", "1", "--vs", "none", "--json");
        (var exitCode, var output) = await lab.End();

        Assert.True(exitCode == 0, lab.Errors);
        var figures = JsonDocument.Parse(output).RootElement.GetProperty("actorUdp");
        Assert.Equal(JsonValueKind.Number, figures.GetProperty("firstPingAfterCutMs").ValueKind);
        Assert.Equal(
            figures.GetProperty("delivery").GetProperty("accepted").GetInt64(),
            figures.GetProperty("delivery").GetProperty("received").GetInt64());
        Assert.Empty(Namespaces(lab.Id));
    }

    [LabFact]
    public async Task Akka_messages_of_two_senders_share_a_policer_with_a_TCP_flow_until_it_ends()
    {
        await using var lab = CommandProcess.Run(
            "lab", "akka", "--policer", "1000pps", "--bucket", "50packets", "--rtt", "2", "--senders", "2", "--flows", "1",
            "--flows-start", "together", "--after-flows", "100ms", "--warm-up", "100ms", "--seconds", "2",
            "--vs", "none", "--json");
        (var exitCode, var output) = await lab.End();

        Assert.True(exitCode == 0, lab.Errors + output);
        var figures = JsonDocument.Parse(output).RootElement.GetProperty("actorUdp");
        (var beside, var after) = (figures.GetProperty("measured"), figures.GetProperty("afterFlows"));
        Assert.Equal(2, beside.GetProperty("sendersBytesPerSecond").GetArrayLength());
        Assert.Equal(1, beside.GetProperty("flowsBytesPerSecond").GetArrayLength());
        Assert.Equal(0, after.GetProperty("flowsBytesPerSecond").GetArrayLength());
        Assert.InRange(beside.GetProperty("droppedShare").GetDouble(), double.Epsilon, 1);
        Assert.True(after.GetProperty("shareOfRate").GetDouble() > 0);
        Assert.InRange(after.GetProperty("asks").GetProperty("p50Ms").GetDouble(), 2, double.MaxValue);

        // The policer sees single packets.
        var packets = after.GetProperty("runs")[0].GetProperty("details").GetProperty("packets");
        Assert.InRange(packets.GetProperty("offeredBytes").GetInt64() / packets.GetProperty("offered").GetInt64(), 1, 1500);
        Assert.Empty(Namespaces(lab.Id));
    }

    [LabFact]
    public async Task Interrupted_it_leaves_nothing_behind()
    {
        await using var lab = CommandProcess.Run("lab", "--rtt", "1", "--loss", "0");
        await Begins(lab, "ActorUdp, run 1");
        Assert.NotEmpty(Namespaces(lab.Id));

        (var exitCode, var _) = await lab.Stop();

        Assert.Equal(130, exitCode);
        Assert.Empty(Namespaces(lab.Id));
    }

    [LabFact]
    public async Task A_lab_removes_what_a_killed_one_left_behind_and_leaves_nothing_if_it_fails()
    {
        await using var killed = CommandProcess.Run("lab", "--rtt", "1", "--loss", "0");
        await Begins(killed, "probing the path");
        var id = killed.Id;
        killed.Kill();
        Assert.NotEmpty(Namespaces(id));

        await using var next = CommandProcess.Run("lab", "--rtt", "1", "--loss", "0", "--congestion", "wishful");
        (var exitCode, _) = await next.End();

        Assert.Equal(1, exitCode);
        Assert.Contains("congestion-control", next.Errors, StringComparison.Ordinal);
        Assert.Empty(Namespaces(id).Concat(Namespaces(next.Id)));
    }

    private static Task<string> Begins(CommandProcess lab, string step) =>
        lab.Line(line => line.Contains(step, StringComparison.Ordinal));

    private static string[] Namespaces(int lab) => [.. NetworkNamespaces.OwnedBy(owner => owner == lab)];
}
