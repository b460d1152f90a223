using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Harness;
using ActorUdp.Workbench.Lab.Topology;
using ActorUdp.Workbench.Parity.Nodes;
using ActorUdp.Workbench.Parity.Scenarios;

namespace ActorUdp.Specs.MultiProcess.Lab;

/// <summary>Clients behind Linux's masquerading, between network namespaces.</summary>
[Collection(nameof(LabNetwork))]
public sealed class NatSpec
{
    private const int Clients = 20;

    // TCP doesn't pass, so the server needs path = udp. With so few ports, a client often gets the old one of another.
    private const string Rules = $$"""
        add table ip nat; add chain ip nat out { type nat hook postrouting priority 100; }
        add rule ip nat out oifname {{LabPlan.Wan}} meta l4proto udp masquerade to :40000-40199 random
        add chain ip nat pass { type filter hook forward priority 0; }; add rule ip nat pass meta l4proto tcp drop
        add rule ip nat pass iifname {{LabPlan.Wan}} ct state new drop
        """;

    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(120);

    [LabFact]
    [Trait("Runs", "Audit")]
    public async Task Clients_with_one_address_get_all_answers_over_UDP_while_the_NAT_forgets_its_flows()
    {
        await using var network = await LabNetwork.BuildAsync(new LabPlan(new(), Environment.ProcessId), CancellationToken.None);
        var plan = network.Plan;
        new ToolCall("nft", Rules).In(plan.LeftRouter).Run();
        using NodeProcess server = On(plan.HostB), clients = On(plan.HostA);
        var address = await StartAsync(server, "server", $"hostname = {LabPlan.ServerAddress}", "actor-udp.path = udp");
        string[] names = [.. Enumerable.Range(0, Clients).Select(n => $"client-{n}")];
        foreach (var name in names)
        {
            await StartAsync(
                clients, name, $"hostname = {LabPlan.ClientAddress}, public-hostname = localhost, public-port = 8081");
        }

        for (var round = 0; round < 3; round++)
        {
            var told = Task.WhenAll(names.Select(name => clients.AskAsync(
                "act", _limit, default, ("node", name), ("act", $"{Act.Tell}"),
                ("to", address), ("detail", "1000"), ("seconds", 60))));
            if (round > 0)
                Flush(plan.LeftRouter);
            Assert.All(await told, AssertBest);
        }
    }

    private static NodeProcess On(string host) => NodeProcess.Start(host, LabNetwork.ProgramOn(host, ParityNode.VerbName));

    private static async Task<string> StartAsync(NodeProcess process, string node, string address, string settings = "")
    {
        var config = $$"""
            akka { actor.provider = "ActorUdp.Remote.UdpRemoteActorRefProvider, ActorUdp.Remote", stdout-loglevel = OFF, loglevel = OFF }
            akka.remote.dot-netty.tcp { port = 0, {{address}} }
            {{Workers.Settings}}
            {{settings}}
            """;
        var started = await process.AskAsync(
            "start", _limit, default, ("node", node), ("system", "shop"), ("config", config), ("original", ""), ("join", ""),
            ("filter", false));
        AssertBest(started);
        return (string)started["address"]!;
    }

    private static void AssertBest(JsonObject outcome) => Assert.True((bool)outcome["IsBest"]!, outcome.ToJsonString());

    // Linux forgets the masqueraded flows of a device that goes down. The device also loses its routes.
    private static void Flush(string router)
    {
        var routes = NetworkNamespaces.Ip($"-n {router} route show dev {LabPlan.Wan} scope global").Run().Trim();
        foreach (var step in (string[])
        [
            $"link set dev {LabPlan.Wan} down",
            $"link set dev {LabPlan.Wan} up",
            $"route add {routes} dev {LabPlan.Wan}",
        ])
        {
            NetworkNamespaces.Ip($"-n {router} {step}").Run();
        }
    }
}
