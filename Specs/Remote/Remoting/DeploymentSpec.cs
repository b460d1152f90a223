using System.Security.Cryptography;

namespace ActorUdp.Specs.Remote;

/// <summary>Actors that a node creates at another one.</summary>
public sealed class DeploymentSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_new_actor_can_be_introduced_to_others_at_once(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting), b = Start("b", remoting);
        var probe = a.Probe();
        List<IActorRef> others = [];
        for (var i = 0; i < 40; i++)
        {
            b.System.ActorOf(Props.Create(() => new Greeter()), $"greeter-{i}");
            others.Add(await a.Resolve(b, $"greeter-{i}"));
        }
        var remote = Props.Create(() => new RemoteNode.EchoActor()).WithDeploy(new Deploy(new RemoteScope(b.Address)));
        List<IActorRef> deployed = [];
        foreach (var other in others)
        {
            var actor = a.System.ActorOf(remote);
            deployed.Add(actor);
            other.Tell(actor, probe);
        }
        HashSet<IActorRef> greeted = [];
        foreach (var _ in others)
        {
            await probe.ExpectMsgAsync("hello", _timeout);
            greeted.Add(probe.LastSender);
        }
        Assert.True(greeted.SetEquals(deployed));
    }

    [Theory]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_deployed_actor_is_supervised_and_stopped_by_its_parent(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting), b = Start("b", remoting);
        var probe = a.Probe();
        var parent = a.System.ActorOf(Props.Create(() => new Parent(b.Address, probe)), "parent");

        parent.Tell("fail");
        Assert.Equal("supervised InvalidOperationException", await probe.ExpectMsgAsync<string>(_timeout));
        var child = await parent.Ask<IActorRef>("child", _timeout);
        Assert.Equal("hi", await child.Ask<string>("hi", _timeout));
        await probe.WatchAsync(child);
        a.System.Stop(parent);

        await probe.ExpectTerminatedAsync(child, _timeout);
    }

    [Fact]
    public async Task A_deployment_that_is_too_large_for_the_node_does_not_block_later_messages()
    {
        var firewall = new Firewall { IsClosed = true };
        var a = Start("a", Remoting.Udp, "akka.remote.dot-netty.tcp.connection-timeout = 1 m", firewall: firewall);
        var b = Start("b", Remoting.Udp, "actor-udp.maximum-message-size = 512 KiB");
        var probe = b.Probe("target");

        // The first one fills a turn of the sender, so that the second one is refused after the other lanes have had theirs.
        foreach (var size in (int[])[300 << 10, 1 << 20])
        {
            var bytes = RandomNumberGenerator.GetBytes(size);
            a.System.ActorOf(Props.Create(() => new Large(bytes)).WithDeploy(new Deploy(new RemoteScope(b.Address))));
        }
        a.Provider.ResolveActorRef($"{b.Address}/system/target").Tell("later");
        firewall.IsClosed = false;

        await probe.ExpectMsgAsync("later", _timeout);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_deployment_that_was_given_up_does_not_block_later_messages()
    {
        const Remoting remoting = Remoting.Udp;
        RemoteNode a = Start("a", remoting), b = Start("b", remoting);
        var port = b.Address.Port!.Value;
        await b.DisposeAsync();
        var deadLetters = a.Subscribe(typeof(DeadLetter));
        a.System.ActorOf(Props.Create(() => new RemoteNode.EchoActor()).WithDeploy(new Deploy(new RemoteScope(b.Address))));
        await deadLetters.FishForMessageAsync(
            message => message is DeadLetter letter && letter.Message.GetType().Name == "DaemonMsgCreate", _timeout);

        var restarted = Start("b", remoting, port: port);
        restarted.Echo("echo");
        await a.Reaches(restarted);

        Assert.Equal("hi", await (await a.Resolve(restarted, "echo")).Ask<string>("hi", _timeout));
    }

    /// <summary>A node may use a local path for an actor that it has deployed at another node.</summary>
    [Theory]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_third_node_reaches_a_deployed_actor_by_its_local_path(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting), b = Start("b", remoting), c = Start("c", remoting);
        var remote = Props.Create(() => new RemoteNode.EchoActor()).WithDeploy(new Deploy(new RemoteScope(b.Address)));
        var deployed = a.System.ActorOf(remote, "deployed");
        Assert.Equal("hi", await deployed.Ask<string>("hi", _timeout));

        var local = c.Provider.ResolveActorRef($"{a.Address}/user/deployed");

        Assert.Equal("hi", await local.Ask<string>("hi", TimeSpan.FromSeconds(20)));
    }

    /// <summary>Greets each actor in the name of the sender.</summary>
    private sealed class Greeter : UntypedActor
    {
        protected override void OnReceive(object message) => ((IActorRef)message).Tell("hello", Sender);
    }

    private sealed class Parent(Address node, IActorRef observer) : UntypedActor
    {
        private IActorRef _child = ActorRefs.Nobody;

        protected override void PreStart() =>
            _child = Context.ActorOf(Props.Create(() => new Failing()).WithDeploy(new Deploy(new RemoteScope(node))), "child");

        protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(problem =>
        {
            observer.Tell($"supervised {problem.GetType().Name}");
            return Directive.Resume;
        });

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case "child":
                    Sender.Tell(_child);
                    break;
                default:
                    _child.Tell(message);
                    break;
            }
        }
    }

    private sealed class Failing : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is "fail")
                throw new InvalidOperationException("This actor fails.");
            Sender.Tell(message);
        }
    }

    private sealed class Large(byte[] bytes) : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(bytes);
    }
}
