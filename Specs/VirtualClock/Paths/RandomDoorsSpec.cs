using System.Collections.Concurrent;
using ActorUdp.Remote;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Event;
using static ActorUdp.Specs.VirtualClock.SearchSettings;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>
/// Draws what stands between some clients and a server's TCP port. UDP passes everywhere. Each seed also runs with Akka alone.
/// </summary>
public sealed class RandomDoorsSpec
{
    private const string Settings = "akka { actor.provider = remote, loggers = [], log-dead-letters = off }";

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range((int)SpecSeed.Value, Setting("ACTORUDP_PATH_SEEDS", usual: 6))];

    [Theory]
    [MemberData(nameof(Seeds), DisableDiscoveryEnumeration = true)]
    public async Task The_same_clients_get_through_as_with_Akka_alone(int seed)
    {
        var random = Draws.For(seed, "doors");
        var site = new Site(
            Delay: TimeSpan.FromMilliseconds(Math.Pow(200, random.NextDouble())),
            HasProxies: random.Next(3) == 0,
            ProxiesStartAt: TimeSpan.FromSeconds(random.Next(2) * random.Next(1, 10)),
            [.. Enumerable.Range(0, random.Next(1, 5)).Select(number => new Client(
                $"client{number}", IsBlocked: random.Next(3) == 0, HasNat: random.Next(3) == 0, Knocks: random.Next(4) != 0))]);

        var akka = await Run(seed, site, isAkkaAlone: true);
        var ours = await Run(seed, site, isAkkaAlone: false);

        Assert.Equal(site.Clients.Where(client => !client.IsBlocked).Select(client => client.Name), akka.Answered);
        Assert.Equal(akka.Answered, ours.Answered);
        Assert.Equal(akka.Heard, ours.Heard);
        Assert.Equal(site.HasProxies ? [] : akka.Answered, ours.OverUdp);
        Assert.Equal(site.HasProxies && akka.Answered is [_, ..] ? 1 : 0, ours.LinesAboutProxies);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(60)]
    [InlineData(250)]
    public async Task The_first_answer_takes_one_round_trip_more_than_at_an_open_port(int delay)
    {
        var open = await FirstAnswer("actor-udp.path = udp");
        var guarded = await FirstAnswer("");

        Assert.InRange(guarded - open, 0, 2.05 * delay);

        async Task<double> FirstAnswer(string settings)
        {
            await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
            network.Everywhere().Delay(TimeSpan.FromMilliseconds(delay));
            network.CreateNode("server", $"{Settings}\n{settings}").System.ActorOf(Props.Create(() => new Desk(new())), "desk");
            network.CreateNode("client", Settings);
            var began = network.Elapsed;
            var answer = await Ask(network, "client");
            await network.Until(answer, TimeSpan.FromSeconds(10));
            var time = network.Elapsed - began;

            // No connection of Akka is left.
            await network.Advance(TimeSpan.FromSeconds(10));
            var segments = 0;
            network.DropTcp(_ => ++segments < 0);
            await network.Advance(TimeSpan.FromSeconds(10));
            Assert.True(segments == 0 || settings.Length > 0, $"{segments} segments");
            return time.TotalMilliseconds;
        }
    }

    private static async Task<Task> Ask(SimulatedNetwork network, string client)
    {
        Task answer = null!;
        await network.AtOnce(() => answer = network[client].System.ActorSelection("akka.tcp://server@server:9000/user/desk")
            .Ask(client, TimeSpan.FromSeconds(20)));
        return answer;
    }

    private static async Task<Result> Run(int seed, Site site, bool isAkkaAlone)
    {
        await using var network = new SimulatedNetwork(seed, SimulatedTime.Virtual) { IsAkkaAlone = isAkkaAlone };
        network.Everywhere().Delay(site.Delay);
        Build(network, site, isAkkaAlone);
        ConcurrentQueue<string> heard = [], warnings = [];
        var server = network.CreateNode("server", Settings).System;
        server.ActorOf(Props.Create(() => new Desk(heard)), "desk");
        server.EventStream.Subscribe(server.ActorOf(Props.Create(() => new Desk(warnings))), typeof(Warning));
        Array.ForEach(site.Clients, client => network.CreateNode(client.Name, Settings));

        // Akka may drop what is sent before a proxy listens, and then waits before it dials again.
        if (site is { HasProxies: true, ProxiesStartAt.Ticks: > 0 })
        {
            foreach (var client in site.Clients)
                await Ask(network, client.Name);
            await network.Advance(site.ProxiesStartAt - network.Elapsed);
            Assert.Empty(heard);
            await network.Advance(TimeSpan.FromSeconds(40));
        }
        Dictionary<string, Task> answers = [];
        foreach (var client in site.Clients)
            answers[client.Name] = await Ask(network, client.Name);
        await network.Advance(TimeSpan.FromSeconds(30));
        return new(
            [.. answers.Keys.Where(name => answers[name].IsCompletedSuccessfully)],
            [.. heard.Distinct().Order(StringComparer.Ordinal)],
            [.. answers.Keys.Where(name => !isAkkaAlone && UsesUdp(name))],
            warnings.Count(line => line.Contains("sidecar", StringComparison.Ordinal)));

        bool UsesUdp(string client) => RemotePeerStatus.Of(network[client].System).Any(peer => peer.Path == RemotePath.Udp);
    }

    private static void Build(SimulatedNetwork network, Site site, bool isAkkaAlone)
    {
        foreach (var client in site.Clients.Where(client => client.HasNat && !site.HasProxies))
            network.CreateNat(client.Name);
        foreach (var name in site.HasProxies ? site.Clients.Select(client => client.Name).Append("server") : [])
            network.Masquerade(name, $"proxy-of-{name}", isOnlyTcp: true);
        Dictionary<string, int> firstPorts = [];
        network.DropTcp(segment =>
        {
            if (site.HasProxies && network.Elapsed <= site.ProxiesStartAt && site.ProxiesStartAt.Ticks > 0)
                return true;
            if (segment is not { To: "server", ToPort: SimulatedNetwork.DefaultPort })
                return false;

            // A node of 0.10.0 doesn't open the first of these connections.
            var client = site.Clients.Single(client => client.Name == segment.From);
            firstPorts.TryAdd(client.Name, segment.FromPort);
            return client.IsBlocked || (!client.Knocks && !isAkkaAlone && firstPorts[client.Name] == segment.FromPort);
        });
    }

    private sealed record Site(TimeSpan Delay, bool HasProxies, TimeSpan ProxiesStartAt, Client[] Clients);

    private sealed record Client(string Name, bool IsBlocked, bool HasNat, bool Knocks);

    private sealed record Result(string[] Answered, string[] Heard, string[] OverUdp, int LinesAboutProxies);

    private sealed class Desk(ConcurrentQueue<string> heard) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            heard.Enqueue($"{message}");
            if (message is string)
                Sender.Tell(message);
        }
    }
}
