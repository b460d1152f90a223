using ActorUdp.Specs.TestKit.Support;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ActorUdp.Specs.TestKit.Clients;

/// <summary>
/// Draws who can dial whom, and what each client claims. Whatever is drawn, each client gets all of its own messages in order,
/// and no node gets a message for another one.
/// </summary>
public sealed class RandomReachSpec
{
    private const int Rounds = 120;
    private const int Seeds = 12;

    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(100);

    public static TheoryData<int> All => [.. Enumerable.Range(
        (int)SpecSeed.Value,
        int.TryParse(Environment.GetEnvironmentVariable("ACTORUDP_REACH_SEEDS"), out var count) ? count : Seeds)];

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(All), DisableDiscoveryEnumeration = true)]
    public async Task Whoever_reaches_the_server_gets_its_own_messages(int seed)
    {
        var random = new Random(seed);
        await using var network = new SimulatedNetwork(seed, SimulatedTime.Virtual) { IsThorough = RandomOrder.Applies(seed) };
        Party server = new(network, "server"), neighbour = new(network, "neighbour");
        string[] names = [.. Enumerable.Range(0, random.Next(2, 5)).Select(n => $"c{n}")];
        var nats = DrawRouters(network, names, random);
        Party[] clients = [.. names.Select(name => DrawClient(network, name, random))];
        network.Everywhere().Delay(TimeSpan.FromMilliseconds(random.GetItems([0.1, 2, 30, 150], 1)[0]))
            .Lose(random.Next(3) * 0.02);
        var senders = new IActorRef[clients.Length];
        List<(Task<string> Answer, string Expected)> asks = [];
        for (var n = 0; n < clients.Length; n++)
        {
            senders[n] = await clients[n].Introduce(server, network);
            if (random.Next(2) == 0)
                server.Watch(senders[n]);
        }

        var healsAt = 0;
        for (var round = 0; round < Rounds; round++)
        {
            Array.ForEach(senders, sender => sender.Tell(round));
            var client = clients[random.Next(clients.Length)];
            var name = client.Node.Name;
            switch (random.Next(30))
            {
                case < 8:
                    asks.Add((client.Ask(server), $"server answers {name}"));
                    break;
                case 8 when nats.Count > 0:
                    nats[random.Next(nats.Count)].Flush();
                    break;
                case 9 or 10:
                    // The name server has an old address, which another node has got, or it is up to date again.
                    network.NameServer.Point(name, random.Next(2) == 0 ? "neighbour" : name);
                    break;
                case 11:
                    network.NameServer.Point("second-name", "server");
                    client.Select(server.Address.WithHost("second-name")).Tell("for nobody");
                    break;
                case 12 when healsAt < round:
                    network.Isolate(name);
                    healsAt = round + random.Next(1, 20);
                    break;
                case 13:
                    server.Select(client.Address).Tell("for the address");
                    break;
                case 14 when nats.Count > 0:
                    nats[random.Next(nats.Count)].FlushAndReusePorts();
                    break;
            }
            if (round == healsAt)
                network.HealAll();
            await network.Advance(_pause);
            network.ReadReports();
            Assert.NotEqual(HealthStatus.Unhealthy, server.Node.Health().Status);
        }
        network.HealAll();
        await network.Advance(TimeSpan.FromSeconds(12));

        Assert.All(clients, client => Assert.Equal(Enumerable.Range(0, Rounds), client.Got<int>()));
        Assert.All(asks, ask => Assert.Equal(ask.Expected, ask.Answer.IsCompletedSuccessfully ? ask.Answer.Result : "no answer"));
        Assert.All([server, neighbour, .. clients], party => Assert.Empty(party.Strays));
        Assert.Empty(server.Got<Terminated>());
        await network.Shutdown();
    }

    /// <summary>A client has no router, shares one of two NATs, or has a firewall of its own.</summary>
    private static List<SimulatedNat> DrawRouters(SimulatedNetwork network, string[] names, Random random)
    {
        var kinds = names.ToLookup(_ => random.GetItems(["none", "firewall", "nat 1", "nat 1", "nat 2"], 1)[0]);
        var nats = kinds.Where(kind => kind.Key.StartsWith("nat", StringComparison.Ordinal)).Select(kind =>
            network.CreateNat([.. kind]));
        return [.. nats, .. kinds["firewall"].Select(name => network.CreateFirewall(name))];
    }

    private static Party DrawClient(SimulatedNetwork network, string name, Random random) =>
        new(
            network,
            name,
            claims: random.GetItems([name, name, "localhost", "localhost", "192.168.1.7", "neighbour", "c0"], 1)[0]);
}
