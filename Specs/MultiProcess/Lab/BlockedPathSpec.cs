using ActorUdp.Harness;
using ActorUdp.Specs.MultiProcess.Support;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Specs.MultiProcess.Lab;

/// <summary>A firewall between two hosts blocks UDP or TCP. Messages take the other path.</summary>
// One network at a time, because its names contain the number of the process.
[Collection(nameof(LabNetwork))]
public sealed class BlockedPathSpec
{
    private const int Count = 500;
    private const int Size = 10_000;

    [LabFact]
    public async Task Messages_arrive_once_and_in_order_while_a_firewall_blocks_UDP_TCP_or_one_direction()
    {
        await using var network = await LabNetwork.BuildAsync(new LabPlan(new(), Environment.ProcessId), CancellationToken.None);
        await using var scene = new Scene();
        var plan = network.Plan;
        var receiver = await scene.Start(scene.Plan(2, listen: LabPlan.ServerAddress + ":0"), host: plan.HostB);
        var sender = await scene.Start(scene.Plan(1, listen: "198.18.1.2:0"), host: plan.HostA);

        // One protocol is blocked from the start, then the other one, and then single directions.
        string[] blocked =
        [
            "meta l4proto udp",
            "meta l4proto tcp",
            $"meta l4proto udp ip daddr {LabPlan.ServerAddress}",
            $"meta l4proto udp ip saddr {LabPlan.ServerAddress}",
        ];
        for (var i = 0; i < blocked.Length; i++)
        {
            new ToolCall(
                "nft",
                "add table inet blocked; add chain inet blocked forward { type filter hook forward priority 0; }; "
                    + $"add rule inet blocked forward {blocked[i]} drop")
                .In(plan.LeftRouter).Run();
            await sender.Send([receiver.HostAndPort], Count, Size, (ushort)(i + 1), ChannelKind.Bulk).End();
            await sender.Flush();
            new ToolCall("nft", "delete", "table", "inet", "blocked").In(plan.LeftRouter).Run();
        }
        for (var i = 0; i < blocked.Length; i++)
            receiver.Ledger.Of(1, (ushort)(i + 1), ChannelKind.Bulk).AssertIs(1, Count);
        Assert.Equal(0, (await sender.Report()).Peers("undelivered"));
        await sender.End();
        await receiver.End();
    }
}
