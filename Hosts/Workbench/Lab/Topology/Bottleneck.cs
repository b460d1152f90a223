using System.Globalization;
using System.Text.Json.Nodes;
using ActorUdp.Harness;

namespace ActorUdp.Workbench.Lab.Topology;

/// <summary>The kernel's counts of packets from all senders to host b. The properties are keys of <c>--json</c>.</summary>
/// <param name="Offered">Packets that reached the bottleneck. Those that were lost at random don't count.</param>
/// <param name="OfferedBytes">Their size, with IP headers.</param>
/// <param name="DroppedByPath">Packets that the policer or a full queue dropped.</param>
/// <param name="DroppedBySocket">Datagrams that a full receive buffer dropped.</param>
internal sealed record PacketCounts(long Offered, long OfferedBytes, long DroppedByPath, long DroppedBySocket)
{
    public double DroppedShare => (double)(DroppedByPath + DroppedBySocket) / Math.Max(Offered, 1);

    public PacketCounts Since(PacketCounts earlier) => new(
        Offered - earlier.Offered, OfferedBytes - earlier.OfferedBytes,
        DroppedByPath - earlier.DroppedByPath, DroppedBySocket - earlier.DroppedBySocket);
}

/// <summary>Polices and counts the packets that the left router forwards to host b.</summary>
internal sealed class Bottleneck(LabPlan plan)
{
    /// <summary>Adds the counters and the policer to a network. A path with a policer must have no other rate limit.</summary>
    public IEnumerable<ToolCall> Build(Policer? policer)
    {
        const string Rule = $"add rule inet gate forward oifname {LabPlan.Wan}";
        yield return Nft("add table inet gate; add counter inet gate offered; add counter inet gate policed; "
            + $"add chain inet gate forward {{ type filter hook forward priority 10; }}; {Rule} counter name offered");
        if (policer is null)
            yield break;
        (var rate, var tokens) = (policer.PerSecond, policer.Tokens);

        // For bytes, the bucket of nftables holds a second in addition to the burst. A smaller bucket is a traffic shaper whose
        // queue holds one packet, because some kernels don't have the policer of tc.
        var shaper = $"tbf rate {8 * rate}bit burst {tokens}b limit {LabPath.PacketSize}b";
        var limit = policer.CountsPackets
            ? $"{rate}/second burst {tokens} packets"
            : $"{rate} bytes/second burst {tokens - rate} bytes";
        yield return policer.CountsPackets || tokens >= rate
            ? Nft($"{Rule} limit rate over {limit} counter name policed drop")
            : new ToolCall("tc", $"-n {plan.LeftRouter} qdisc add dev {LabPlan.Wan} root {shaper}".Split(' '));
    }

    /// <summary>Reads the counters. This starts processes, so it shouldn't happen while latency is measured.</summary>
    public PacketCounts Count()
    {
        var counters = JsonNode.Parse(new ToolCall("nft", "-j", "list", "counters").In(plan.LeftRouter).Run())!["nftables"]!
            .AsArray().Select(item => item!["counter"]).OfType<JsonNode>().ToDictionary(counter => (string)counter["name"]!);
        var queue = Show("tc", "qdisc");

        // The device drops packets if the forwarder is too slow.
        var device = Show("ip", "link")["stats64"]!["tx"]!;
        string[][] udp = [.. new ToolCall("cat", "/proc/net/snmp").In(plan.HostB).Run().Split('\n')
            .Select(line => line.Split(' ')).Where(line => line[0] == "Udp:")];
        return new PacketCounts(
            (long)counters["offered"]["packets"]!, (long)counters["offered"]["bytes"]!,
            (long)counters["policed"]["packets"]! + (long)queue["drops"]! + (long)device["dropped"]!,
            long.Parse(udp[1][Array.IndexOf(udp[0], "RcvbufErrors")], CultureInfo.InvariantCulture));
    }

    private ToolCall Nft(string commands) => new ToolCall("nft", commands).In(plan.LeftRouter);

    private JsonNode Show(string program, string kind) =>
        JsonNode.Parse(new ToolCall(program, "-n", plan.LeftRouter, "-s", "-j", kind, "show", "dev", LabPlan.Wan).Run())![0]!;
}
