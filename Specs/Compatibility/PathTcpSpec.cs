using System.Net.NetworkInformation;

namespace ActorUdp.Specs.Compatibility;

/// <summary>Members of 0.4.0 don't know that a node can run with its UDP port closed.</summary>
public class PathTcpSpec
{
    [Fact]
    public async Task They_reach_a_node_with_path_tcp_and_keep_it_while_its_proxy_restarts()
    {
        NodesProcess release = NodesProcess.Of(await Builds.Release("0.4.0")), today = NodesProcess.Of(await Builds.Today);
        using var proxy = new TcpProxy();
        using var idle = new TcpProxy();
        var first = await StartAsync(release, "first");
        var second = await StartAsync(release, "second", $"seed={first.Address}");
        var behind = await StartAsync(
            today, "behind", $"seed={first.Address}", "path-tcp", $"port={proxy.NodePort}", $"public-port={proxy.Port}",
            $"failover-port={idle.NodePort}");
        await UseEachOtherAsync();

        // A proof begins with the end of an idle connection, which a transparent proxy can cause.
        Assert.DoesNotContain(
            IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners(),
            port => port.Port == idle.NodePort);
        proxy.Stop();
        await Task.WhenAll(first.DoAsync("miss", behind.Address), second.DoAsync("miss", behind.Address));
        proxy.Start();

        await UseEachOtherAsync();
        foreach (var member in (Member[])[behind, second, first])
            await member.DoAsync("stop");

        async Task UseEachOtherAsync()
        {
            foreach (var topic in (string[])["asks", "sharding", "large messages"])
            {
                await first.DoAsync("use", topic, behind.Address);
                await behind.DoAsync("use", topic, second.Address);
            }
        }
    }

    private static async Task<Member> StartAsync(NodesProcess process, string node, params string[] options)
    {
        var name = $"{node} with a proxy";
        return new(process, name, await process.DoAsync("start cluster", name, ["failover", "fast", "proxied", .. options]));
    }
}
