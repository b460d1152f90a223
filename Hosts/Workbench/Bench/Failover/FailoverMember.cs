using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Remote;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Workbench.Bench.Failover;

/// <summary>Controls the process of a <see cref="FailoverNode"/>, or of a similar node. Disposing kills it.</summary>
/// <param name="cancelled">Cancels all waiting.</param>
/// <param name="networkNamespace">Where it runs; null: beside this process.</param>
/// <param name="verb">The hidden verb that runs the node.</param>
internal sealed class FailoverMember(
    CancellationToken cancelled, string? networkNamespace = null, string verb = FailoverNode.VerbName) : IDisposable
{
    public static readonly string WithActorUdp =
        $"akka.actor.provider = \"{typeof(UdpClusterActorRefProvider).FullName}, ActorUdp.Remote\"\n";

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(3);

    public NodeProcess Process { get; } = NodeProcess.Start("a member", networkNamespace is null
        ? NodeProcess.ProgramOf<FailoverNode>(verb)
        : LabNetwork.ProgramOn(networkNamespace, verb));

    /// <summary>In Akka's format.</summary>
    public string Address { get; private set; } = "";

    /// <summary>Whether it starts a shard region.</summary>
    public bool HasEntities { get; init; } = true;

    /// <summary>Starts the actor system.</summary>
    /// <param name="settings">HOCON.</param>
    /// <param name="seed">The member to join; null: it begins a cluster.</param>
    /// <param name="host">Its IP address.</param>
    /// <param name="port">Its port; 0: any.</param>
    public async Task StartAsync(string settings, FailoverMember? seed, string host = "127.0.0.1", int port = 0)
    {
        var whole = $"akka.remote.dot-netty.tcp {{ hostname = \"{host}\", port = {port} }}\n{settings}";
        var started = await DoAsync("start", ("settings", whole), ("seed", seed?.Address ?? ""), ("entities", HasEntities))
            .ConfigureAwait(false);
        Address = (string)started["address"]!;
    }

    public Task<JsonObject> DoAsync(string command, params (string Key, JsonNode Value)[] arguments) =>
        Process.AskAsync(command, _limit, cancelled, arguments);

    /// <summary>Waits for an event whose text contains another one.</summary>
    public Task<ProcessEvent> SeesAsync(string happened, string text = "", int mark = 0) => Process.WaitAsync(
        mark, e => e.Is(happened) && e.Text("text").Contains(text, StringComparison.Ordinal),
        _limit, $"has seen {happened} {text}", cancelled);

    public void Dispose() => Process.Dispose();
}
