using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Remote;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Samples.Shop.Tour;

/// <summary>A node in a process of its own. It leaves the cluster when its input ends, so it can't outlive the tour.</summary>
internal static class TourNode
{
    /// <summary>Runs a node in this process, and answers the process that has started it.</summary>
    public static async Task RunAsync(IHost node)
    {
        using var spans = TraceTour.Listen(span => ProcessCommands.Tell(new JsonObject { ["span"] = span }));
        await node.StartAsync();
        var system = node.Services.GetRequiredService<ActorSystem>();
        var cluster = Cluster.Get(system);
        cluster.RegisterOnMemberUp(() => ProcessCommands.Tell(new() { ["event"] = "Up", ["at"] = $"{cluster.SelfAddress}" }));
        var commands = new ProcessCommands().On("paths", _ => PathsOf(system));
        _ = commands.RunAsync();
        await node.WaitForShutdownAsync(commands.Ended);
    }

    /// <summary>Says for each address whether messages to it use UDP. Empty if the node uses DotNetty.</summary>
    public static JsonObject PathsOf(ActorSystem system) => new(RemotePeerStatus.Of(system)
        .Select(peer => KeyValuePair.Create($"{peer.Address}", (JsonNode?)(peer.Path == RemotePath.Udp))));
}
