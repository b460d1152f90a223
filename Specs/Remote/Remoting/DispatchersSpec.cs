using System.Collections.Concurrent;
using ActorUdp.Endpoints;
using ActorUdp.Remote;
using Akka.Dispatch;

namespace ActorUdp.Specs.Remote;

/// <summary>Applications choose Akka's executors and mailboxes, and block their threads.</summary>
public sealed class DispatchersSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);
    private static readonly ConcurrentBag<string> _onTransportThread = [];

    public DispatchersSpec() => _onTransportThread.Clear();

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("channel-executor", "actor.default", RemotePath.Udp)]
    [InlineData("channel-executor", "actor.default actor.internal", RemotePath.Udp)]
    [InlineData("channel-executor", "actor.default actor.internal remote.default-remote", RemotePath.Udp)]
    [InlineData("channel-executor", "actor.default actor.internal remote.default-remote", RemotePath.Tcp)]
    [InlineData("channel-executor", "actor.default actor.internal remote.default-remote", RemotePath.AkkaRemote)]
    [InlineData("fork-join-executor", "actor.default actor.internal remote.default-remote", RemotePath.Udp)]
    [InlineData("task-executor", "actor.default actor.internal remote.default-remote", RemotePath.Udp)]
    [InlineData("thread-pool-executor", "actor.default actor.internal remote.default-remote", RemotePath.Tcp)]
    public async Task Neither_actors_nor_mailboxes_run_on_the_transports_thread(
        string executor, string dispatchers, RemotePath path)
    {
        var settings = string.Concat(dispatchers.Split(' ').Select(name => $"akka.{name}-dispatcher.executor = {executor}\n"))
            + $"akka.actor.default-mailbox.mailbox-type = \"{typeof(ObservedMailbox).AssemblyQualifiedName}\"";
        var server = Start("server", Remoting.Udp, settings, firewall: path == RemotePath.Tcp ? new() { IsClosed = true } : null);
        var client = Start("client", path == RemotePath.AkkaRemote ? Remoting.DotNetty : Remoting.Udp);
        server.System.ActorOf(Props.Create(() => new Worker(_ => Observe())), "worker");
        var worker = await client.Resolve(server, "worker");

        for (var i = 0; i < 20; i++)
            Assert.Equal(i, await worker.Ask<int>(i, _timeout));
        await server.HasPath(client.Address, path);
        await server.DisposeAsync();

        Assert.True(_onTransportThread.IsEmpty, _onTransportThread.FirstOrDefault());
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("akka.actor.default-dispatcher")]
    [InlineData("akka.actor.internal-dispatcher")]
    [InlineData("akka.remote.default-remote-dispatcher")]
    public async Task A_pinned_actor_is_reached_while_all_threads_of_a_dispatcher_are_blocked(string dispatcher)
    {
        var server = Start("server", Remoting.Udp, $$"""
            {{dispatcher}} { executor = fork-join-executor, fork-join-executor { parallelism-min = 1, parallelism-max = 1 } }
            pinned.type = PinnedDispatcher
            """);
        var client = Start("client", Remoting.Udp);
        await server.System.ActorOf(Props.Create<RemoteNode.EchoActor>().WithDispatcher("pinned"), "echo").Ask(0, _timeout);
        await server.System.ActorSelection("/system/actor-udp").ResolveOne(_timeout);
        using var job = new Job();
        server.System.Dispatchers.Lookup(dispatcher).Schedule(job.Run);
        await job.Started;

        Assert.Equal(1, await client.Provider.ResolveActorRef($"{server.Address}/user/echo").Ask<int>(1, _timeout));
    }

    [Fact]
    public async Task A_long_job_for_a_channel_does_not_stop_the_connection_with_the_channel_executor()
    {
        RemoteNode server = Start("server", Remoting.Udp, "jobs.executor = channel-executor"),
            client = Start("client", Remoting.Udp);
        server.Echo("echo");
        using var job = new Job();
        Action<object> work = _ => job.Run();
        var worker = server.System.ActorOf(Props.Create(() => new Worker(work)).WithDispatcher("jobs"), "worker");
        UdpTransport.Get(server.System).Register("worker", worker);
        await client.Resolve(server, "worker");
        var echo = await client.Resolve(server, "echo");

        var address = UdpTransport.Get(server.System).LocalAddress;
        UdpTransport.Get(client.System).Open(address, ChannelKind.Ordinary, "worker").TrySend([1]);
        await job.Started;

        Assert.Equal(1, await echo.Ask<int>(1, _timeout));
    }

    private static void Observe()
    {
        if (EndpointThread.IsCurrent)
            _onTransportThread.Add(Environment.StackTrace);
    }

    public sealed class ObservedMailbox(Settings settings, Config config) : UnboundedStablePriorityMailbox(settings, config)
    {
        protected override int PriorityGenerator(object message)
        {
            Observe();
            return 0;
        }
    }

    private sealed class Worker(Action<object> work) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            work(message);
            Sender.Tell(message);
        }
    }

    /// <summary>Blocks its thread until it is disposed.</summary>
    private sealed class Job : IDisposable
    {
        private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _ended = new();

        public Task Started => _started.Task.WaitAsync(_timeout);

        public void Run()
        {
            _started.SetResult();
            _ended.Task.Wait();
        }

        public void Dispose() => _ended.SetResult();
    }
}
