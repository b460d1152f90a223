using Akka.Cluster.Routing;
using Akka.Routing;

namespace ActorUdp.Judge.Applications;

/// <summary>A cluster router spreads jobs of half a second over one actor on each worker.</summary>
internal sealed class Routees : Application
{
    public override void SetUp(Node node)
    {
        string[] paths = ["/user/routee"];
        if (node.IsWorker)
        {
            node.System.ActorOf(Props.Create<Routee>(), "routee");
            return;
        }
        var group = new ClusterRouterGroup(new RoundRobinGroup(paths), new(100, paths, allowLocalRoutees: false, Node.Role));
        node["router"] = node.System.ActorOf(group.Props(), "router");
    }

    public override void Work(Node front) => front.Every(600, turn => front.Tell("router", $"job{turn}"));

    private sealed class Routee : ReceiveActor
    {
        public Routee() => ReceiveAsync<Job>(async job =>
        {
            Jobs.Begin(job);
            await Task.Delay(500);
            Jobs.Finish(job);
        });
    }
}
