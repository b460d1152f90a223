using System.Collections.Concurrent;
using ActorUdp.Endpoints;
using ActorUdp.Remote;
using Akka.Dispatch;
using Akka.TestKit.TestActors;

namespace ActorUdp.Specs.Remote;

/// <summary>Messages whose own code takes long, or runs at all.</summary>
public sealed class SlowConstructorSpec : IAsyncLifetime
{
    private const int Answers = 200;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly RemoteNode _a = RemoteNode.Start("a");
    private readonly RemoteNode _b = RemoteNode.Start("b");
    private readonly RemoteNode _c = RemoteNode.Start("c");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _a.DisposeAsync();
        await _b.DisposeAsync();
        await _c.DisposeAsync();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task While_a_constructor_waits_other_nodes_get_answers()
    {
        _b.Echo("work");
        _b.Echo("other");
        var work = await _a.Resolve(_b, "work");
        var other = await _c.Resolve(_b, "other");

        // Messages of this serializer are known to be fast.
        for (var i = 0; i < 2_000; i++)
            await work.Ask<Small>(new Small(i), _timeout);

        var slow = work.Ask<Slow>(new Slow(), _timeout);
        await Slow.Begun.Task.WaitAsync(_timeout);
        for (var i = 0; i < Answers; i++)
            await other.Ask<string>("ping", _timeout);

        Assert.False(slow.IsCompleted);
        Slow.Ends.Set();
        await slow;
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_code_of_messages_runs_on_other_threads()
    {
        _b.Echo("work");
        var work = await _a.Resolve(_b, "work");
        for (var i = 0; i < 500; i++)
            await work.Ask<Observed>(new Observed(i), _timeout);

        // Messages of a sender that lasts have a shorter header, and take another way.
        var sender = _a.Probe();
        for (var i = 0; i < 500; i++)
        {
            work.Tell(new Observed(i), sender);
            await sender.ExpectMsgAsync<Observed>(_timeout);
        }

        Assert.Equal(0, Observed.OnTransportsThread);
    }

    [Fact]
    public async Task An_applications_executor_is_called_on_other_threads()
    {
        await using var node = RemoteNode.Start("d", settings: $"""
            akka.actor.default-dispatcher.executor = "{typeof(Executors).FullName}, ActorUdp.Specs.Remote"
            akka.remote.retry-gate-closed-for = 100 ms
            """);
        node.System.EventStream.Subscribe(node.System.ActorOf(BlackHoleActor.Props), typeof(RemotingLifecycleEvent));
        var deadLetters = node.Subscribe(typeof(DeadLetter));
        node.Echo("work");
        var work = await _a.Resolve(node, "work");
        for (var i = 0; i < 100; i++)
            await work.Ask<Small>(new Small(i), _timeout);

        // Log lines, events and dead letters are messages to actors, too.
        using var closed = new ClosedPorts();
        await node.Reaches(_c);
        await _c.DisposeAsync();

        // Until the node has noticed the end, messages enter the connection.
        // Those are reported as unconfirmed, not as dead letters.
        await node.HasPath(_c.Address, RemotePath.None);
        foreach (var gone in (Address[])[_c.Address, _a.Address.WithPort(closed.Next())])
        {
            node.Provider.ResolveActorRef($"{gone}/user").Tell("lost");
            await deadLetters.FishForMessageAsync(letter => letter is DeadLetter { Message: "lost" }, _timeout);
        }

        Assert.True(Executors.Stacks.Distinct().ToArray() is [""], string.Join('\n', Executors.Stacks.Distinct()));
    }

    /// <summary>Records each call, with its stack if it is on the thread of a transport.</summary>
    public sealed class Executors(Config config, IDispatcherPrerequisites prerequisites)
        : ExecutorServiceConfigurator(config, prerequisites)
    {
        public static ConcurrentQueue<string> Stacks { get; } = new();

        public override ExecutorService Produce(string id) => new Executor(id);

        private sealed class Executor(string id) : ExecutorService(id)
        {
            public override void Execute(IRunnable run)
            {
                Stacks.Enqueue(EndpointThread.IsCurrent ? Environment.StackTrace : "");
                _ = Task.Run(run.Run);
            }

            public override void Shutdown()
            {
            }
        }
    }

    public sealed record Small(int Number);

    /// <summary>Its constructor waits at the receiving node.</summary>
    public sealed class Slow
    {
        private static int _created;

        public Slow()
        {
            if (Interlocked.Increment(ref _created) == 2)
            {
                Begun.SetResult();
                Ends.Wait(_timeout);
            }
        }

        public static TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public static ManualResetEventSlim Ends { get; } = new();
    }

    /// <summary>Counts what runs on the thread of a transport.</summary>
    public sealed class Observed
    {
        private static int _onTransportsThread;

        static Observed() => Count();

        public Observed(int number)
        {
            Number = number;
            Count();
        }

        public static int OnTransportsThread => _onTransportsThread;

        public int Number
        {
            get
            {
                Count();
                return field;
            }
        }

        public override string ToString()
        {
            Count();
            return "";
        }

        private static void Count() => Interlocked.Add(ref _onTransportsThread, EndpointThread.IsCurrent ? 1 : 0);
    }
}
