using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using ActorUdp.TestKit;

namespace ActorUdp.Compatibility;

/// <summary>
/// Starts and uses nodes as the specs say. Each line of stdin is a JSON array: an ID, a command and its arguments. The answer is
/// an array of the ID, "ok" or "failed", and a text. The process ends with stdin, so it can't outlive the specs.
/// </summary>
internal static class Nodes
{
    private static readonly ConcurrentDictionary<string, INode> _nodes = [];
    private static readonly ConcurrentDictionary<string, Transfer> _transfers = [];
    private static readonly ConcurrentDictionary<string, UdpRelay> _relays = [];

    public static async Task<int> RunAsync()
    {
        // Stdout is for answers. Akka writes its log to the console.
        var answers = TextWriter.Synchronized(Console.Out);
        Console.SetOut(Console.Error);
        Channels.Trace();
        while (await Console.In.ReadLineAsync() is { } line)
        {
            var words = JsonSerializer.Deserialize<string[]>(line)!;
            _ = Task.Run(async () =>
            {
                string[] answer;
                try
                {
                    answer = [words[0], "ok", await DoAsync(words[1], words[2], words[3..])];
                }
                catch (Exception e)
                {
                    answer = [words[0], "failed", e is BrokenPromiseException ? e.Message : $"{e.GetType().Name}: {e.Message}"];
                }
                answers.WriteLine(JsonSerializer.Serialize(answer));
                answers.Flush();
            });
        }
        return 0;
    }

    private static async Task<string> DoAsync(string command, string name, string[] arguments)
    {
        switch (command)
        {
            case "run":
                await Programs.RunAsync(name, arguments[0]);
                return "";
            case "start transport":
                _nodes[name] = await TransportNode.StartAsync(new NodeOptions(arguments));
                return _nodes[name].Address;
            case "start cluster":
                _nodes[name] = await ClusterNode.StartAsync(new NodeOptions(arguments));
                return _nodes[name].Address;
            case "serve hidden client":
                return HiddenClient.Serve();
            case "visit hidden":
                return await HiddenClient.VisitAsync(arguments[0]);
            case "use":
                await _nodes[name].UseAsync(arguments[0], arguments[1]);
                return "";
            case "stop":
                _nodes.TryRemove(name, out var node);
                await node!.StopAsync();
                return "";

            case "check inbox":
                await Transport(name).CheckInboxAsync();
                return "";

            // Content whose receiver or sender is replaced.
            case "send":
                _transfers[name] = Transport(name).Send(arguments[0], arguments[1]);
                return "";
            case "store":
                return await _transfers[name].StoreAsync(long.Parse(arguments[0]));
            case "finish":
                var result = await _transfers[name].FinishAsync();
                return $"{result}|{Transport(name).Udp.Counters.BytesSent}";

            // A link that can be interrupted, in front of a node.
            case "start relay":
                _relays[name] = new UdpRelay(IPEndPoint.Parse(arguments[0]));
                return _relays[name].Address.ToString();
            case "interrupt relay":
                _relays[name].BothWays.Blackhole();
                return "";
            case "repair relay":
                _relays[name].BothWays.Heal();
                return "";
            case "greet":
                await Transport(name).GreetAsync(arguments[0]);
                return "";
            case "wait for restart":
                await Transport(name).WaitForRestartAsync();
                return "";

            // What nodes send while others are replaced.
            case "start load":
                Load(name).Start();
                return "";
            case "stop load":
                await Load(name).StopAsync();
                return "";
            case "wait for answers":
                await Load(name).WaitForAnswersAsync(arguments[0]);
                return "";
            case "add target":
                await Load(name).AddTargetAsync(arguments[0]);
                return "";
            case "remove target":
                return await Load(name).RemoveTargetAsync(arguments[0]);
            case "wait for path":
                await Cluster(name).WaitForPathAsync(arguments[0], Enum.Parse<Remote.RemotePath>(arguments[1]));
                return "";
            case "transfer":
                await Cluster(name).Transfers.RunAsync(arguments[0]);
                return "";
            case "check messages":
                await Load(name).CheckAsync(arguments[0]);
                return "";

            // Traces between actors, and a crash.
            case "trace":
                return string.Join('\n', await Cluster(name).Orders.TraceAsync(Akka.Actor.Address.Parse(arguments[0])));
            case "find entity":
                return $"{await Cluster(name).Orders.FindEntityAsync(arguments[0])}";
            case "reach entity":
                return await Cluster(name).Orders.ReachEntityAsync(int.Parse(arguments[0]));
            case "wait for failover":
                return string.Join('\n', await Cluster(name).Failovers.WaitAsync(arguments[0]));
            default:
                throw new ArgumentException($"unknown command '{command}'");
        }
    }

    private static TransportNode Transport(string name) => (TransportNode)_nodes[name];

    private static ClusterNode Cluster(string name) => (ClusterNode)_nodes[name];

    private static Load Load(string name) => Cluster(name).Load;
}
