using System.Globalization;
using ActorUdp.Harness;
using ActorUdp.Specs.MultiProcess.Support;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Specs.MultiProcess.Lab;

/// <summary>Path MTU discovery (RFC 8899) over real links: two hosts and two routers in network namespaces.</summary>
// One network at a time, because its names contain the number of the process.
[Collection(nameof(LabNetwork))]
public sealed class PathMtuSpec
{
    /// <summary>The headers of IPv4 and UDP.</summary>
    private const int Headers = 28;

    private const int Size = 10_000;
    private const string SenderAddress = "198.18.1.2";

    [LabFact]
    [Trait("Runs", "Audit")]
    public async Task Ethernet_is_filled_to_the_byte()
    {
        await using var hop = await Hop.Build(mtu: 1_500);
        await hop.Deliver(count: 500);

        await hop.Finds(1_500 - Headers, 1_500 - Headers);
        await hop.End();
    }

    [LabFact]
    [Trait("Runs", "Audit")]
    public async Task Jumbo_frames_are_filled_and_a_black_hole_is_noticed_without_being_told()
    {
        // The sender uses datagrams of this size at any rate. Shorter ones, which it chooses for slow paths, would never be
        // dropped.
        await using var hop = await Hop.Build(mtu: 9_000, "datagram-size = 4000 B");
        await hop.Deliver(count: 2_000);
        await hop.Finds(9_000 - Headers, 9_000 - Headers);

        hop.Swallow(above: 3_000);
        await hop.Deliver(count: 500);

        // The search ends when the remaining range is less than a 64th.
        await hop.Finds((3_000 - Headers) * 63 / 64, 3_000 - Headers);
        await hop.End();
        hop.AssertNobodyWasTold();
    }

    /// <summary>A sender on host a, a receiver on host b, and the routers between them.</summary>
    private sealed class Hop(Scene scene, LabNetwork network, ControlledNode sender, ControlledNode receiver) : IAsyncDisposable
    {
        private readonly List<int> _delivered = [];

        private LabPlan Plan => network.Plan;

        public static async Task<Hop> Build(int mtu, string settings = "")
        {
            var network = await LabNetwork.BuildAsync(new LabPlan(new(), Environment.ProcessId), CancellationToken.None);
            var scene = new Scene();
            try
            {
                var plan = network.Plan;
                foreach ((var host, var device) in (ReadOnlySpan<(string, string)>)
                    [
                        (plan.HostA, "eth0"), (plan.LeftRouter, "a"), (plan.LeftRouter, LabPlan.Wan),
                        (plan.RightRouter, LabPlan.Wan), (plan.RightRouter, "b"), (plan.HostB, "eth0"),
                    ])
                {
                    SetMtu(host, device, mtu).Run();
                }
                var receiver = await scene.Start(scene.Plan(2, listen: LabPlan.ServerAddress + ":0"), host: plan.HostB);
                var sender = await scene.Start(scene.Plan(1, settings, listen: SenderAddress + ":0"), host: plan.HostA);
                return new Hop(scene, network, sender, receiver);
            }
            catch
            {
                await scene.DisposeAsync();
                await network.DisposeAsync();
                throw;
            }
        }

        /// <summary>Sends this number of messages, and waits until all are acknowledged.</summary>
        public async Task Deliver(int count)
        {
            var series = (ushort)(_delivered.Count + 1);
            await sender.Send([receiver.HostAndPort], count, Size, series, ChannelKind.Bulk).End();
            await sender.Flush();
            _delivered.Add(count);
        }

        /// <summary>Drops longer packets between the routers, and also the ICMP messages that would report this.</summary>
        public void Swallow(int above)
        {
            new ToolCall(
                "nft",
                "add table inet hole; add chain inet hole output { type filter hook output priority 0; }; "
                + "add rule inet hole output ip protocol icmp counter drop").In(Plan.LeftRouter).Run();
            SetMtu(Plan.LeftRouter, LabPlan.Wan, above).Run();
        }

        /// <summary>
        /// Sends messages until the search has ended within these bounds, because it only continues while there is traffic.
        /// </summary>
        public async Task Finds(long lowest, long highest)
        {
            using var timeLimit = new CancellationTokenSource(ControlledNode.TimeLimit);
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
            long size;
            while ((size = (await sender.Report()).Peers("pathDatagramSize")) < lowest || size > highest)
            {
                Assert.False(timeLimit.IsCancellationRequested, $"datagrams have {size} bytes, not {lowest} to {highest}");
                await Deliver(count: 20);
                await pace.WaitForNextTickAsync();
            }
        }

        /// <summary>Checks that all messages arrived once and in order.</summary>
        public async Task End()
        {
            Assert.Equal(0, receiver.Ledger.Damaged);
            for (var i = 0; i < _delivered.Count; i++)
                receiver.Ledger.Of(1, (ushort)(i + 1), ChannelKind.Bulk).AssertIs(1, _delivered[i]);
            Assert.Equal(0, (await sender.Report()).Peers("undelivered"));
            await sender.End();
            await receiver.End();
        }

        /// <summary>Checks that the router reported packets that were too long, and that this did not reach the sender.</summary>
        public void AssertNobodyWasTold()
        {
            (_, var rules, _) = new ToolCall("nft", "list", "table", "inet", "hole").In(Plan.LeftRouter).TryRun();
            Assert.Matches("counter packets [1-9]", rules);
            (_, var route, _) = new ToolCall("ip", "route", "get", LabPlan.ServerAddress).In(Plan.HostA).TryRun();
            Assert.DoesNotContain("mtu", route, StringComparison.Ordinal);
        }

        public async ValueTask DisposeAsync()
        {
            await scene.DisposeAsync();
            await network.DisposeAsync();
        }

        private static ToolCall SetMtu(string host, string device, int mtu) =>
            new("ip", "-n", host, "link", "set", "dev", device, "mtu", mtu.ToString(CultureInfo.InvariantCulture));
    }
}
