using System.Diagnostics;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Processes;
using ActorUdp.Security;

namespace ActorUdp.Platforms;

/// <summary>Connects a node of another system with one of this system over ActorUdp's TCP transport.</summary>
internal static class SecureCluster
{
    /// <param name="platform">The runtime identifier of the other system.</param>
    /// <param name="command">Starts this program there.</param>
    public static async Task<int> RunAsync(string platform, string[] command)
    {
        if (platform == "win-x64")
        {
            Console.WriteLine($"{platform}: the TCP transport is left out, because Wine can't use the keys of certificates");
            return 0;
        }
        var folder = Directory.CreateTempSubdirectory("actorudp-platforms-").FullName;
        var (file, old, next) = (Path.Combine(folder, "secret"), Secret.Create(), Secret.Create());
        await File.WriteAllLinesAsync(file, [old, next]);
        var options = new MemberOptions(Settings: $$"""
            akka { loglevel = INFO, extensions = ["ActorUdp.Platforms.ClusterNode, ActorUdp.Platforms"] }
            akka { logger-startup-timeout = 60 s, remote { startup-timeout = 60 s, dot-netty.tcp.connection-timeout = 60 s } }
            akka.cluster.failure-detector.acceptable-heartbeat-pause = 60 s
            actor-udp { path = tcp, handshake-timeout = 30 s, tls { refresh-interval = 500 ms, secret-file = "{{file}}" } }
            """);
        using var cluster = new ProcessCluster(options, CancellationToken.None);
        var own = new Member("the Linux node", options) { Program = NodeProcess.ProgramOf<ClusterNode>("node") };
        var other = new Member(platform, options) { Program = new ProcessStartInfo(command[0], [.. command[1..], "node"]) };
        cluster.Members.AddRange(own, other);
        try
        {
            await cluster.StartAsync(own, other);
            await File.WriteAllLinesAsync(file, [next, old]);
            await own.SeesAsync("Log", $"All connections now have TLS ({Secret.Read(next, file).Item2.Names[0]})");
            var sent = await other.DoAsync("send-large", ("to", own.Address), ("seconds", 0));
            ProcessCluster.Require((int)sent["damaged"]! == 0, "a large message has changed");
            await other.Process.EndAsync();
            Console.WriteLine($"{platform}: the TCP transport works while the secret changes");
            return 0;
        }
        catch (NodeProcessException e)
        {
            Console.WriteLine($"{platform}: the TCP transport has failed: {e.Message}");
            return 1;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
