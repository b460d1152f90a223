using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.Singleton;

namespace Votes;

/// <summary>A singleton that names its node, after the time in the question.</summary>
public static class Desk
{
    public const string Hocon = """
        akka { actor.provider = cluster, loggers = [] }
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 4053 }
        akka.cluster { roles = [from-text], seed-nodes = ["akka.tcp://polls@127.0.0.1:4053"] }
        """;

    public static void Start(ActorSystem system)
    {
        system.ActorOf(
            ClusterSingletonManager.Props(Props.Create<Clerk>(), ClusterSingletonManagerSettings.Create(system)), "desks");
        system.ActorOf(ClusterSingletonProxy.Props("/user/desks", ClusterSingletonProxySettings.Create(system)), "desk");
    }

    public static Task<string> AskAsync(ActorSystem system, int seconds = 0) =>
        system.ActorSelection("/user/desk").Ask<string>(seconds, TimeSpan.FromSeconds(10));

    private sealed class Clerk : ReceiveActor
    {
        public Clerk()
        {
            var node = Cluster.Get(Context.System).SelfAddress.Host!;
            ReceiveAsync<int>(async seconds =>
            {
                await Task.Delay(TimeSpan.FromSeconds(seconds));
                Sender.Tell(node);
            });
        }
    }
}
