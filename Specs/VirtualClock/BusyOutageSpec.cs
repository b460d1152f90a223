using System.Collections.Concurrent;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.Singleton;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>
/// The node of a busy singleton crashes. With default settings, the outage is no worse than with Akka alone. A client sends its
/// requests through the proxy of a gateway, which can't see when the client gives up.
/// </summary>
[Trait("Category", "Slow")]
public sealed class BusyOutageSpec
{
    private const int Seconds = 90, RequestsPerSecond = 20;
    private const string Settings = """
        akka { actor.provider = cluster, loggers = [], log-dead-letters = off }
        akka.cluster.seed-nodes = ["akka.tcp://cluster@a:9000"]
        """;

    private static readonly TimeSpan _work = TimeSpan.FromMilliseconds(25);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_more_old_requests_are_carried_out_and_new_ones_are_answered_as_soon(bool repeatsRequests)
    {
        var akka = await Run(isAkkaAlone: true, repeatsRequests);

        var ours = await Run(isAkkaAlone: false, repeatsRequests);

        // The two clusters may notice the crash in different seconds.
        Assert.InRange(ours.Handled, 1, akka.Handled * 1.05);
        Assert.InRange(ours.OldestHandled, 0, akka.OldestHandled + 3);
        Assert.InRange(ours.LastLateAnswer, 1, akka.LastLateAnswer + 3);
    }

    private static async Task<Outage> Run(bool isAkkaAlone, bool repeatsRequests)
    {
        await using var network =
            new SimulatedNetwork(seed: 1, SimulatedTime.Virtual, TimeSpan.FromMinutes(2)) { IsAkkaAlone = isAkkaAlone };
        ConcurrentQueue<(Request Request, double At)> handled = [];
        IActorRef proxy = null!;
        foreach (var name in (string[])["a", "b", "gateway"])
        {
            var system = network.CreateNode(name, Settings).System;
            var props = Props.Create(() => new Store(handled, network));
            await network.AtOnce(() => proxy = StartSingleton(system, props));
            await network.Until(() => Cluster.Get(system).SelfMember.Status == MemberStatus.Up, TimeSpan.FromSeconds(30));
        }
        await network.Advance(TimeSpan.FromSeconds(5));
        await network.Crash("a");

        var crashedAt = network.Elapsed.TotalSeconds;
        for (var second = 0; second < Seconds; second++)
        {
            // Like AtLeastOnceDelivery, it repeats an unconfirmed request every 5 s.
            var confirmed = handled.Select(one => one.Request.Number).ToHashSet();
            var numbers = Enumerable.Range(0, (second + 1) * RequestsPerSecond).Where(number => IsDue(number, second, confirmed));
            var now = network.Elapsed.TotalSeconds;
            await network.AtOnce(
                () => numbers.ToList().ForEach(number => proxy.Tell(new Request(number, now), ActorRefs.NoSender)));
            await network.Advance(TimeSpan.FromSeconds(1));
        }
        foreach (var name in (string[])["b", "gateway"])
            await network.Crash(name);
        var late = handled.Where(one => one.At - one.Request.SentAt > 5).ToArray();
        return new(handled.Count, late.Max(one => one.At - one.Request.SentAt), late.Max(one => one.At) - crashedAt);

        bool IsDue(int number, int second, HashSet<int> confirmed)
        {
            var age = second - (number / RequestsPerSecond);
            return age == 0 || (repeatsRequests && age % 5 == 0 && !confirmed.Contains(number));
        }
    }

    private static IActorRef StartSingleton(ActorSystem system, Props props)
    {
        system.ActorOf(ClusterSingletonManager.Props(props, ClusterSingletonManagerSettings.Create(system)), "store");
        return system.ActorOf(ClusterSingletonProxy.Props("/user/store", ClusterSingletonProxySettings.Create(system)));
    }

    private sealed record Request(int Number, double SentAt);

    /// <param name="Handled">How many requests were carried out, with repetitions.</param>
    /// <param name="OldestHandled">The age of the oldest one, in seconds.</param>
    /// <param name="LastLateAnswer">The seconds from the crash until the last one that has taken over 5 s.</param>
    private sealed record Outage(int Handled, double OldestHandled, double LastLateAnswer);

    private sealed class Store(ConcurrentQueue<(Request, double)> handled, SimulatedNetwork network) : UntypedActor
    {
        protected override void OnReceive(object message) => RunTask(async () =>
        {
            await Task.Delay(_work);
            handled.Enqueue(((Request)message, network.Elapsed.TotalSeconds));
        });
    }
}
