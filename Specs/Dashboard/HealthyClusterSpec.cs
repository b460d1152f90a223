using System.Diagnostics;
using System.Globalization;
using Xunit.Abstractions;

namespace ActorUdp.Specs.Dashboard;

/// <summary>The page of a cluster on real sockets. <c>ACTORUDP_GREEN_SECONDS</c> sets how long a browser watches it.</summary>
[Trait("Category", "Slow")]
[Trait("Runs", "Audit")]
public sealed class HealthyClusterSpec(Chromium chromium, ITestOutputHelper output) : IClassFixture<Chromium>
{
    private const int StepsPerSecond = 10;

    private static readonly TimeSpan _length = TimeSpan.FromSeconds(
        int.Parse(Environment.GetEnvironmentVariable("ACTORUDP_GREEN_SECONDS") ?? "30", CultureInfo.InvariantCulture));

    private readonly Random _random = new((int)SpecSeed.Value);

    [BrowserFact]
    public async Task A_healthy_cluster_under_changing_load_stays_green()
    {
        int[] ports = [Ports.Reserve(), Ports.Reserve(), Ports.Reserve()];
        var systems = Array.ConvertAll(ports, port => ActorSystem.Create("shop", $$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.actor.provider = "ActorUdp.Remote.UdpClusterActorRefProvider, ActorUdp.Remote"
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{port}} }
            akka.cluster { seed-nodes = ["akka.tcp://shop@127.0.0.1:{{ports[0]}}"], min-nr-of-members = 3 }
            {{Shop.Sharding}}
            """));
        try
        {
            await Eventually.Holds(() => systems.All(system => Shop.CountUp(system) == 3), () => "The cluster isn't up.");
            var regions = await Task.WhenAll(systems.Select(system => Shop.StartRegion(system, "orders")));
            await Task.WhenAll(Enumerable.Range(0, 100).Select(number => Shop.Ask(regions[0], new PlaceOrder($"{number}"))));
            var node = await WebNode.Start(system: systems[0]);
            await using var server = node.Server;
            await using var page = await chromium.Open(node.Page);
            await page.UntilGreen();
            await page.RecordHeadlines();

            var sent = await Load(regions);

            output.WriteLine($"{sent} requests in {_length}");
            Assert.All(await page.Headlines(), headline => Assert.True(headline.Level == "good", $"{headline}"));
            Assert.Contains("orders", await page.Texts("#requests td"));
            Assert.Empty(page.Errors);
        }
        finally
        {
            await Task.WhenAll(systems.Select(system => system.Terminate()));
        }
    }

    private async Task<int> Load(IActorRef[] regions)
    {
        List<Task> answers = [];
        using var steps = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / StepsPerSecond));
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < _length;)
        {
            // Each phase has its own rate, number of entities, and mix of types.
            var perSecond = _random.GetItems([0, 2, 20, 100, 400], 1)[0];
            var entities = _random.GetItems([20, 100, 1_000], 1)[0];
            var payments = _random.NextDouble();
            for (var left = StepsPerSecond * _random.Next(1, 15); left > 0 && await steps.WaitForNextTickAsync(); left--)
            {
                var count = (int)(((double)perSecond / StepsPerSecond) + _random.NextDouble());
                for (var number = 0; number < count; number++)
                    answers.Add(Shop.Ask(regions[_random.Next(regions.Length)], NewRequest(entities, payments)));
            }
        }
        await Task.WhenAll(answers).WaitAsync(TimeSpan.FromMinutes(1));
        return answers.Count;
    }

    // Some entities are more popular than others, and the application always refuses some requests.
    private Request NewRequest(int entities, double payments)
    {
        var entity = $"{(int)(entities * Math.Pow(_random.NextDouble(), 2))}";
        var luck = _random.NextDouble();
        return _random.NextDouble() < payments ? new Pay(entity, Fails: luck < 0.3) : new PlaceOrder(entity, Fails: luck < 0.01);
    }
}
