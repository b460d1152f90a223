using System.Collections.Concurrent;
using System.Diagnostics;

namespace ActorUdp.Platforms;

/// <summary>Runs two nodes of another system in one cluster with a node of this one.</summary>
internal static class MixedCluster
{
    /// <param name="platform">The runtime identifier of the other system.</param>
    /// <param name="command">Starts this program there.</param>
    public static async Task<int> RunAsync(string platform, string[] command)
    {
        ConcurrentQueue<string> log = [];
        try
        {
            using var own = new Node([Environment.ProcessPath!], "none", log);
            var seed = await own.StartedAsync();
            using Node first = new(command, seed, log), second = new(command, seed, log);
            await Task.WhenAll(first.StartedAsync(), second.StartedAsync());
            Node[] nodes = [own, first, second];
            if (await first.AskAsync("system") is var system && system != platform)
                throw new InvalidOperationException($"The node runs on {system}.");
            var answers = await Task.WhenAll(nodes.Select(node => node.AskAsync("entities")));
            Report($"{answers[0]} at each of 3 nodes");
            await AllUseUdpAsync(nodes);
            Report($"{await first.AskAsync($"large {second.Address}")} between its nodes");
            Report($"{await own.AskAsync($"large {first.Address}")} from the Linux node");

            // Its closed port causes ICMP errors, which each system reports in its own way.
            second.End();
            await Task.WhenAll(own.AskAsync($"ended {second.Address}"), first.AskAsync($"ended {second.Address}"));
            await first.AskAsync($"large {own.Address}");
            await AllUseUdpAsync([own, first]);
            Report("all messages use UDP, also after a crash");
            return 0;
        }
        catch (Exception e) when (e is InvalidOperationException or TimeoutException or IOException)
        {
            Report($"the cluster has failed: {e.Message}\n{string.Join('\n', log)}");
            return 1;
        }

        void Report(string line) => Console.WriteLine($"{platform}: {line}");
    }

    private static async Task AllUseUdpAsync(Node[] nodes)
    {
        foreach (var node in nodes)
        {
            foreach (var other in nodes.Where(other => other != node))
                await node.AskAsync($"udp {other.Address}");
        }
    }

    private sealed class Node : IDisposable
    {
        private static readonly TimeSpan _limit = TimeSpan.FromMinutes(3);

        private readonly Process _process;
        private readonly ConcurrentQueue<string> _log;

        public Node(string[] command, string seed, ConcurrentQueue<string> log)
        {
            _log = log;
            _process = Process.Start(new ProcessStartInfo(command[0], [.. command[1..], "node", seed])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            })!;
        }

        public string Address { get; private set; } = "";

        public async Task<string> StartedAsync() => Address = await ReadAsync("its address");

        public async Task<string> AskAsync(string command)
        {
            await _process.StandardInput.WriteLineAsync(command);
            return await ReadAsync($"an answer to '{command}'");
        }

        public void End() => _process.StandardInput.Close();

        public void Dispose()
        {
            _process.Kill(entireProcessTree: true);
            _process.Dispose();
        }

        private async Task<string> ReadAsync(string what)
        {
            while (await _process.StandardOutput.ReadLineAsync().WaitAsync(_limit) is { } line)
            {
                if (line.StartsWith(ClusterNode.Mark, StringComparison.Ordinal))
                    return line[ClusterNode.Mark.Length..];
                _log.Enqueue($"{Address} {line}");
            }
            throw new InvalidOperationException($"The node {Address} has ended without {what}.");
        }
    }
}
