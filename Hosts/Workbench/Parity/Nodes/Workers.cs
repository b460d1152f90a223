using System.Runtime.CompilerServices;
using ActorUdp.Workbench.Parity.Scenarios;

namespace ActorUdp.Workbench.Parity.Nodes;

/// <summary>The actors of a node that occupy its threads, and those with a dispatcher or mailbox of their own.</summary>
internal static class Workers
{
    private static readonly TimeSpan _step = TimeSpan.FromMilliseconds(5);

    // How many actors get a thread in this time depends on the executor.
    private static readonly TimeSpan _spreading = TimeSpan.FromSeconds(1);

    private static readonly ConditionalWeakTable<ActorSystem, ManualResetEventSlim> _released = [];

    public static string Settings { get; } = $$"""
        pinned.type = PinnedDispatcher
        small { mailbox-type = "Akka.Dispatch.BoundedMailbox, Akka", mailbox-capacity = 10, mailbox-push-timeout-time = 2s }
        sorted.mailbox-type = "{{typeof(ByNumber).AssemblyQualifiedName}}"
        """;

    public static void Create(ActorSystem system)
    {
        var echo = Props.Create<Residents.EchoActor>();
        system.ActorOf(echo.WithDispatcher("pinned"), "pinned");
        system.ActorOf(echo.WithMailbox("small").WithDispatcher("pinned"), "bounded");
        system.ActorOf(echo.WithMailbox("sorted"), "priority");
        system.ActorOf(Props.Create<JobActor>(), "job");
    }

    /// <summary>Blocks actors on the default dispatcher until <see cref="Release"/>.</summary>
    public static async Task<Outcome> BlockAsync(ActorSystem system)
    {
        _ = InActors(system, () => _released.GetOrCreateValue(system).Wait(NodeActions.LongTimeLimit));
        await Task.Delay(_spreading).ConfigureAwait(false);
        return Outcome.Best("blocked");
    }

    /// <summary>Lets an actor work in short steps until its node calls <see cref="Release"/>.</summary>
    public static async Task<Outcome> EmployAsync(IActorRef job)
    {
        job.Tell("work");
        await Task.Delay(_spreading).ConfigureAwait(false);
        return Outcome.Best("told to work");
    }

    /// <summary>Lets actors on the default dispatcher ask, and block until they have the answer.</summary>
    public static async Task<Outcome> WaitAsync(ActorSystem system, Func<Task<Outcome>> ask) =>
        (await InActors(system, () => ask().GetAwaiter().GetResult()).ConfigureAwait(false)).MinBy(outcome => outcome.IsBest)!;

    public static Outcome Release(ActorSystem system)
    {
        _released.GetOrCreateValue(system).Set();
        return Outcome.Best("released");
    }

    // Some executors run an actor on the thread that starts it.
    private static Task<T[]> InActors<T>(ActorSystem system, Func<T> work) =>
        Task.WhenAll(Enumerable.Range(0, ThreadsDraw.Maximum).Select(_ => Task.Run(() =>
        {
            var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
            system.ActorOf(Props.Create<CallingActor>()).Tell(new Call(() => done.SetResult(work())));
            return done.Task;
        })));

    public sealed class ByNumber(Settings settings, Config config) : UnboundedPriorityMailbox(settings, config)
    {
        protected override int PriorityGenerator(object message) => (message as Numbered)?.Number ?? 0;
    }

    private sealed record Call(Action Run) : INoSerializationVerificationNeeded;

    private sealed class CallingActor : UntypedActor
    {
        protected override void OnReceive(object message) => ((Call)message).Run();
    }

    private sealed class JobActor : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (!_released.GetOrCreateValue(Context.System).Wait(_step))
                Self.Tell(message);
        }
    }
}
