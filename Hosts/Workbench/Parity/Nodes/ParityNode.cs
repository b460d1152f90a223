using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using Akka.Actor.Setup;
using Akka.Cluster;

namespace ActorUdp.Workbench.Parity.Nodes;

/// <summary>A process of a scenario. It can have several actor systems.</summary>
internal static class ParityNode
{
    /// <summary>The hidden verb that runs it.</summary>
    public const string VerbName = "parity-node";

    private static readonly ConcurrentDictionary<string, ActorSystem> _systems = [];

    public static Task RunAsync() => new ProcessCommands()
        .On("start", async command =>
        {
            var result = await OutcomeAsync(() => StartAsync(command)).ConfigureAwait(false);
            result["address"] = _systems.TryGetValue((string)command["node"]!, out var system) ? AddressOf(system) : "";
            return result;
        })
        .On("prepare", command => OutcomeAsync(() => PrepareAsync((string)command["config"]!)))
        .On("end", command => OutcomeAsync(() => EndAsync(command)))
        .On("act", command => OutcomeAsync(() => NodeActions.DoAsync(SystemOf(command), command)))
        .RunAsync();

    private static ActorSystem SystemOf(JsonObject command) => _systems[(string)command["node"]!];

    private static async Task<JsonObject> OutcomeAsync(Func<Task<Outcome>> act)
    {
        Outcome outcome;
        try
        {
            outcome = await Task.Run(act).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // Programs catch exceptions by type.
            outcome = Outcome.Other($"failed with {e.GetType().Name}", e.Message);
        }
        return (JsonObject)JsonSerializer.SerializeToNode(outcome)!;
    }

    private static async Task<Outcome> StartAsync(JsonObject command)
    {
        var node = (string)command["node"]!;
        _systems.TryRemove(node, out _);
        var filter = (bool)command["filter"]! ? new UdpFilter() : null;
        var system = Start((string)command["system"]!, (string)command["config"]!, (string)command["original"]!, filter);
        _systems[node] = system;
        return (string)command["join"]! is { Length: > 0 } seed
            ? await JoinAsync(system, seed).ConfigureAwait(false)
            : Outcome.Best("started");
    }

    private static async Task<Outcome> EndAsync(JsonObject command)
    {
        await SystemOf(command).Terminate().ConfigureAwait(false);
        return Outcome.Best("terminated");
    }

    private static string AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress.ToString();

    private static ActorSystem Start(string name, string config, string original, UdpFilter? filter = null)
    {
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(ConfigurationFactory.ParseString(config)));

        // Specs and tools start a second system like this.
        var system = original.Length > 0
            ? ActorSystem.Create(name, _systems[original].Settings.Config)
            : ActorSystem.Create(name, filter is null ? setup : setup.And(filter.Setup));
        Residents.Create(system);
        return system;
    }

    /// <summary>Compiles the code that a node needs for its first messages.</summary>
    private static async Task<Outcome> PrepareAsync(string config)
    {
        ActorSystem one = Start("one", config, ""), other = Start("other", config, "");
        var answered = await NodeActions.AskAsync(one, AddressOf(other)).ConfigureAwait(false);
        await Task.WhenAll(one.Terminate(), other.Terminate()).ConfigureAwait(false);
        return answered;
    }

    private static async Task<Outcome> JoinAsync(ActorSystem system, string seed)
    {
        var cluster = Cluster.Get(system);
        using var limit = new CancellationTokenSource(NodeActions.LongTimeLimit);
        try
        {
            await cluster.JoinAsync(seed == "self" ? cluster.SelfAddress : Address.Parse(seed), limit.Token)
                .ConfigureAwait(false);
            return Outcome.Best("joined");
        }
        catch (ClusterJoinFailedException e)
        {
            return Outcome.Other("didn't join", e.Message);
        }
    }
}
