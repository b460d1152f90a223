using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace ActorUdp.Specs.Compatibility;

/// <summary>A cluster of the last release and of today's version, with <c>fast-failover</c> and <c>traces</c>.</summary>
public class FastFailoverSpec
{
    // With Akka's times, entities continue after 48 s at the earliest. An idle machine needs a few seconds.
    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(20);

    [LinuxFact]
    public async Task Traces_cross_both_versions_and_entities_continue_soon_after_a_crash_of_either()
    {
        Build release = await Builds.Last, today = await Builds.Today;

        await Task.WhenAll(CrashAsync(release, other: today), CrashAsync(today, other: release));

        // The oldest node crashes, so the other version takes its shard coordinator over. The removal needs the votes of both.
        async Task CrashAsync(Build crashing, Build other)
        {
            var step = "while the cluster starts";
            try
            {
                // Bound, so that no other spec gets the port. It doesn't listen, so the node can.
                using var reserved = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                reserved.Bind(new IPEndPoint(IPAddress.Loopback, 0));
                var idle = (IPEndPoint)reserved.LocalEndPoint!;
                using var process = new NodesProcess(crashing);
                var oldest = await StartAsync(process, "oldest", $"failover-port={idle.Port}");
                var second = await StartAsync(NodesProcess.Of(other), "second", $"seed={oldest.Address}");
                var third = await StartAsync(NodesProcess.Of(crashing), "third", $"seed={oldest.Address}");
                (var old, var current) = crashing == release ? (third, second) : (second, third);
                await Eventually.Holds(
                    () => ConnectionsAt(idle) == 2,
                    () => $"{crashing} has {ConnectionsAt(idle)} idle connections instead of 2. The logs:\n"
                        + string.Join("\n\n", process.Errors, second.Process.Errors, third.Process.Errors));

                step = "when a trace crosses the versions";
                AssertKept(await current.DoAsync("trace", old.Address), await old.DoAsync("trace", current.Address));

                step = "before the crash";
                var order = await second.DoAsync("find entity", oldest.Address);
                await third.DoAsync("reach entity", order);

                step = "after the crash";
                var crash = Stopwatch.GetTimestamp();
                process.Kill();
                var hosts = await Task.WhenAll(old.DoAsync("reach entity", order), current.DoAsync("reach entity", order));
                var time = Stopwatch.GetElapsedTime(crash);
                Assert.True(time < _limit, $"An entity of {crashing} continued {time.TotalSeconds:0.0} s after its crash.");
                Assert.All(hosts, host => Assert.Contains(host, (string[])[old.Address, current.Address]));
                AssertKept(
                    await old.DoAsync("wait for failover", oldest.Address),
                    await current.DoAsync("wait for failover", oldest.Address));
                await Task.WhenAll(old.DoAsync("stop"), current.DoAsync("stop"));
            }
            catch (NodeException e)
            {
                Assert.Fail($"{other} in a cluster whose oldest node has {crashing}, {step}: {e.Message}");
            }

            async Task<Member> StartAsync(NodesProcess process, string node, string option)
            {
                var name = $"{node} node of {crashing} with {other}";
                return new(process, name, await process.DoAsync("start cluster", name, "failover", "traces", "fast", option));
            }
        }

        void AssertKept(string ofRelease, string ofToday)
        {
            var missing = string.Join(", ", ofRelease.Split('\n').Except(ofToday.Split('\n')));
            Assert.True(missing.Length == 0, $"Monitoring of {release} uses names that don't exist any more: {missing}");
        }
    }

    private static int ConnectionsAt(IPEndPoint port) => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections()
        .Count(connection => connection.State == TcpState.Established && connection.LocalEndPoint.Equals(port));

    private sealed class LinuxFactAttribute : FactAttribute
    {
        public LinuxFactAttribute() =>
            Skip = OperatingSystem.IsLinux() ? null : "needs Linux, which closes the connections of a killed process";
    }
}
