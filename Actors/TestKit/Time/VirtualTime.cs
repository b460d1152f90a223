using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using ActorUdp.Protocol;
using ActorUdp.TestKit.Limits;
using ActorUdp.TestKit.Network;
using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Rewritten;
using ActorUdp.TestKit.Search;
using Akka.Remote;
using static ActorUdp.TestKit.ConfigSections;

namespace ActorUdp.TestKit.Time;

/// <summary>
/// Virtual time. It advances from one event to the next: the arrival of datagrams on one link, or a timer. After each event, all
/// actors handle their messages.
/// </summary>
internal sealed class VirtualTime : NetworkTime
{
    private const string Key = "actor-udp-testkit.network";
    private const string DispatcherKey = "akka.actor.default-dispatcher.executor";

    // More events than this at the same time mean an endless loop.
    private const int MaximumStepsAtOneInstant = 1_000_000;

    // The speed of virtual time relative to real time, while a task is awaited. If it were higher, timeouts could expire only
    // because other threads of the task are slow.
    private const long Pace = 100;

    private static readonly ConcurrentDictionary<string, VirtualTime> _known = new();
    private static int _made;

    private readonly string _id = Interlocked.Increment(ref _made).ToString(CultureInfo.InvariantCulture);
    private readonly TimeSpan _realTimeLimit;
    private readonly int _seed;
    private readonly ConcurrentDictionary<string, int> _randoms = new();
    private readonly SemaphoreSlim _pump = new(1);
    private volatile Task _work = Task.CompletedTask;
    private ImmutableArray<AskTimeouts> _asksOutside = [];
    private int _busy;
    private int _steps;

    // The test's open calls that run actors or advance the time by themselves, and when the last one has ended.
    private int _calls;
    private long _calledAt;

    /// <param name="realTimeLimit">The maximum real time that an actor may take for one message.</param>
    /// <param name="seed">Determines Akka's random numbers.</param>
    public VirtualTime(TimeSpan realTimeLimit, int seed)
    {
        (_realTimeLimit, _seed) = (realTimeLimit, seed);
        if (Rewriting.IsOn && !TaskInternals.IsSupported)
            throw new NotSupportedException($"The virtual clock doesn't work with .NET {Environment.Version}. Upgrade ActorUdp.");
        Limits = new(this);
        Spec = new(this);
        Turns = new Turns(realTimeLimit, CreateRandom("network"))
        {
            Clock = new(Clock),
            ApplicationRandom = CreateRandom("application"),
            Limits = Limits,
        };
        _known[_id] = this;
    }

    /// <summary>How often a wait for other threads looks at them.</summary>
    public static TimeSpan PollInterval { get; } = TimeSpan.FromMilliseconds(1);

    public SimulatedClock Clock { get; } = new();

    public RealLimits Limits { get; }

    public SpecClock Spec { get; }

    public required Warnings Warnings { get; init; }

    public TimeSpan RealTimeLimit => _realTimeLimit;

    /// <summary>The real time that other threads get, before a virtual limit counts against them.</summary>
    public TimeSpan Grace => _realTimeLimit / 10;

    public TestCalls Calls { get; } = new();

    public bool IsDisposed => !_known.ContainsKey(_id);

    /// <summary>The tasks of the calls of <c>Ask</c> that wait for an answer, on all nodes.</summary>
    public IEnumerable<Task> OpenAsks =>
        Processes.Values.Select(process => process.Asks).Concat(_asksOutside).SelectMany(asks => asks?.Open ?? []);

    public Turns Turns { get; }

    public Course Course { get; } = new();

    /// <summary>Whether the seed draws the order of actors.</summary>
    public bool HasRandomOrder { get; private set; }

    /// <summary>The processes of all nodes that have one, also those that have ended.</summary>
    public ConcurrentDictionary<ActorSystem, NodeProcess> Processes { get; } = [];

    public override TimeProvider Provider => Clock;

    public override MonotonicNanos Now => new(Clock.Now);

    // At the exit of the process, the time doesn't advance, so no shutdown must wait for it there.
    public override Config Config => ConfigurationFactory.ParseString($$"""
        {{Key}} = "{{_id}}"
        akka {
          scheduler.implementation = "{{NameOf<VirtualScheduler>()}}"
          actor {
            default-dispatcher.executor = "{{NameOf<TurnsExecutorConfigurator>()}}"
            internal-dispatcher.executor = "{{NameOf<TurnsExecutorConfigurator>()}}"
            default-blocking-io-dispatcher.executor = "{{NameOf<TurnsExecutorConfigurator>()}}"
          }
          coordinated-shutdown.run-by-clr-shutdown-hook = off
        }
        {{(HasRandomOrder ? "akka.actor.default-dispatcher.throughput = 1" : "")}}
        """);

    public override Config RemotingConfig => ConfigurationFactory.ParseString($$"""
        akka.remote {
          default-remote-dispatcher.executor = "{{NameOf<TurnsExecutorConfigurator>()}}"
          backoff-remote-dispatcher.executor = "{{NameOf<TurnsExecutorConfigurator>()}}"
        }
        {{(Rewriting.IsOn ? "" : Substitutes)}}
        """);

    // Unless it is rewritten, Akka measures all this in real time. With 0 ms, it repeats a join at its next tick on any machine.
    private string Substitutes => $$"""
        akka.remote.watch-failure-detector { {{Key}} = "{{_id}}", implementation-class = "{{NameOf<VirtualFailureDetector>()}}" }
        akka.cluster {
          failure-detector { {{Key}} = "{{_id}}", implementation-class = "{{NameOf<VirtualFailureDetector>()}}" }
          downing-provider-class = "{{NameOf<VirtualDowningProvider>()}}"
          retry-unsuccessful-join-after = 0 ms
          split-brain-resolver.down-all-when-unstable = off
        }
        """;

    private bool IsFree => Volatile.Read(ref _calls) == 0;

    private long? NextEvent => (Fabric.NextArrival?.Value, Clock.NextDue) switch
    {
        ({ } arrival, { } due) => Math.Min(arrival, due),
        var (arrival, due) => arrival ?? due,
    };

    /// <summary>Returns the time that the configuration of a system or of a failure detector refers to.</summary>
    /// <exception cref="ConfigurationException">There is none, or its network has been disposed.</exception>
    public static VirtualTime Of(Config config) => Find(config)
        ?? throw new ConfigurationException("The simulated network of this configuration has been disposed. "
            + "Use SimulatedNetwork.ConfigFor of the network that the system belongs to.");

    /// <summary>Like <see cref="Of"/>, but returns null if there is none.</summary>
    public static VirtualTime? Find(Config config) => _known.GetValueOrDefault(config.GetString(Key, "") ?? "");

    public override Task Moving => _work;

    public override void Arriving(MonotonicNanos at)
    {
        // Run gets the next arrival from the fabric.
    }

    public override string? Objection(ActorSystem system) =>
        system.Settings.SchedulerClass == NameOf<VirtualScheduler>()
        && Find(system.Settings.Config) == this
        && system.Settings.Config.GetString(DispatcherKey, "") == NameOf<TurnsExecutorConfigurator>()
            ? null
            : $"{system.Name} doesn't use this network's virtual time. Create it with network.ConfigFor(\"{system.Name}\"), "
                + $"and don't change akka.scheduler.implementation or {DispatcherKey}";

    public override Task Advance(TimeSpan by) => Advance(by, unless: () => false);

    /// <summary>Like <see cref="Until(Func{bool}, TimeSpan)"/>, but reaching the limit is no error.</summary>
    public Task Advance(TimeSpan by, Func<bool> unless) =>
        Call(() => Exclusively(() => Run(Clock.Now + MonotonicNanos.ToNanos(by), unless)));

    /// <summary>Lets the seed draw the next actor after each message. Call it before the first node starts.</summary>
    public void DrawOrder()
    {
        HasRandomOrder = true;
        Turns.DrawOrder(CreateRandom("order"));
    }

    public override Task Until(Func<bool> condition, TimeSpan atMost) => Call(() => Exclusively(() =>
    {
        if (!Run(Clock.Now + MonotonicNanos.ToNanos(atMost), condition))
            throw new TimeoutException($"The condition did not become true within {atMost} of virtual time.");
    }));

    public override Task Until(Task task, TimeSpan atMost)
    {
        var methods = new AwaitedMethods(this, task);
        return Call(() => Paced(task, atMost, mayAdvance: () => true, AdvanceTo));

        async Task AdvanceTo(long limit)
        {
            await methods.SettleAsync().ConfigureAwait(false);
            await Exclusively(() => Run(limit, () => task.IsCompleted || methods.Continue, task)).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Like <see cref="Until(Task, TimeSpan)"/>, but the test may make other calls meanwhile. So that those happen at the same
    /// time in each run, this one only advances the time when the test waits for it.
    /// </summary>
    /// <param name="task">The task.</param>
    /// <param name="atMost">The maximum virtual time.</param>
    /// <param name="ofTest">Returns the task that the test has got. Null: it has none yet.</param>
    public async Task Follow(Task task, TimeSpan atMost, Func<Task?> ofTest)
    {
        var call = Spec.Begin(isWait: true);
        using (call)
            await Paced(task, atMost, MayAdvance, limit => AdvanceIfFree(limit, () => task.IsCompleted)).ConfigureAwait(false);
        call.ThrowIfOutrun();

        bool MayAdvance()
        {
            ObjectDisposedException.ThrowIf(IsDisposed, typeof(SimulatedNetwork));
            var isAwaited = ofTest() is { } awaited && Continuations.Of(awaited).Any();

            // The test may also wait for something that follows from the task.
            var isIdle = Stopwatch.GetElapsedTime(Volatile.Read(ref _calledAt)) > Grace;
            return IsFree && (isAwaited || isIdle);
        }
    }

    /// <summary>Advances up to a limit or until a condition holds, but only while no call of the test wants to.</summary>
    public Task AdvanceIfFree(long limit, Func<bool> condition) =>
        IsFree ? Pump(() => Run(limit, () => !IsFree || condition()), ended: () => { }) : Task.CompletedTask;

    public override Task AtOnce(Action action)
    {
        Alone(action);
        return Advance(TimeSpan.Zero);
    }

    public override void Alone(Action action)
    {
        using var call = Spec.Begin();
        Interlocked.Increment(ref _calls);
        try
        {
            Turns.Alone(action);
        }
        finally
        {
            EndCall();
        }
    }

    /// <summary>Looks for new calls before each event, for a system whose actors run outside of its process.</summary>
    public void Watch(AskTimeouts asks) => ImmutableInterlocked.Update(ref _asksOutside, all => all.Add(asks));

    /// <summary>Returns numbers that only depend on the seed, the name, and how often the name was used.</summary>
    public AkkaRandom CreateRandom(string name) =>
        new(Clock, Chance.Of(_seed, $"akka/{name}#{_randoms.AddOrUpdate(name, 1, (_, count) => count + 1)}"));

    public override void Dispose()
    {
        _known.TryRemove(_id, out _);
        Turns.Dispose();
    }

    /// <summary>Runs a call of the test that advances the time.</summary>
    private Task Call(Func<Task> advance)
    {
        return RunAsync(Spec.Begin());

        async Task RunAsync(SpecClock.Call call)
        {
            Interlocked.Increment(ref _calls);
            try
            {
                using (call)
                    await advance().ConfigureAwait(false);
            }
            finally
            {
                Limits.Release();
                EndCall();
            }
            call.ThrowIfOutrun();
        }
    }

    private void EndCall()
    {
        Volatile.Write(ref _calledAt, Stopwatch.GetTimestamp());
        Interlocked.Decrement(ref _calls);
    }

    /// <summary>Waits for a task that may also work outside the simulation, so virtual time must not run away from it.</summary>
    private async Task Paced(Task task, TimeSpan atMost, Func<bool> mayAdvance, Func<long, Task> advanceTo)
    {
        var limit = Clock.Now + MonotonicNanos.ToNanos(atMost);
        var allowed = Clock.Now;
        var pacedAt = Stopwatch.GetTimestamp();
        while (!task.IsCompleted)
        {
            var now = Stopwatch.GetTimestamp();
            var realTime = Stopwatch.GetElapsedTime(pacedAt, now);
            pacedAt = now;
            if (mayAdvance())
            {
                var pace = allowed < limit ? Math.Min(Pace, Limits.MaximumPace) : Pace;
                allowed = Math.Max(allowed, Clock.Now) + (long)(pace * realTime.TotalNanoseconds);
                var target = Math.Min(limit, allowed);
                await advanceTo(target).ConfigureAwait(false);

                // The clock has waited for the test, and must not make up for that.
                if (Clock.Now < target)
                {
                    allowed = Clock.Now;
                    pacedAt = Stopwatch.GetTimestamp();
                }
            }
            if (task.IsCompleted)
                break;

            // At the limit, the task may still need some real time to complete.
            if (allowed > limit + (Pace * MonotonicNanos.ToNanos(Grace)))
                throw new TimeoutException($"The task did not complete within {atMost} of virtual time.");
            await Task.WhenAny(task, Task.Delay(PollInterval)).ConfigureAwait(false);
        }
        await task.ConfigureAwait(false);
    }

    private async Task Exclusively(Action action)
    {
        if (Interlocked.Exchange(ref _busy, 1) == 1)
        {
            throw new InvalidOperationException(
                "Another call is advancing the time; await it before the next one, and don't call from an actor.");
        }
        await Pump(action, ended: () => Volatile.Write(ref _busy, 0)).ConfigureAwait(false);
    }

    // Runs on the thread pool, because actors must not use the caller's synchronization context.
    private async Task Pump(Action action, Action ended)
    {
        var work = _work = Task.Run(async () =>
        {
            await _pump.WaitAsync().ConfigureAwait(false);
            try
            {
                Turns.Pump(action);
            }
            finally
            {
                _pump.Release();
                ended();
            }
        });
        if (await Task.WhenAny(work, Turns.WhenStuck()).ConfigureAwait(false) != work)
        {
            throw new TimeoutException(
                $"An actor has handled one message for {_realTimeLimit}, or a task of a host has run that long. "
                    + "Check whether it blocks, or waits for the time to advance.");
        }
        await work.ConfigureAwait(false);
    }

    /// <summary>
    /// Advances from event to event, up to a limit or until the condition holds. It is checked when all actors have handled their
    /// messages.
    /// </summary>
    /// <returns>Whether the condition holds.</returns>
    private bool Run(long limit, Func<bool> condition, Task? awaited = null)
    {
        Limits.Search(awaited);

        // The test itself may have called Ask.
        foreach (var process in Processes.Values)
            process.Asks?.Adopt();
        while (true)
        {
            Turns.RunAll();
            Limits.ThrowIfOutrun();
            if (Turns.Ask(condition))
                return true;
            if (AdoptAsksOutside())
                continue;

            // What happens at the very end of a limit is still in time.
            var next = NextEvent ?? long.MaxValue;
            if (Limits.TryExpire(upTo: Math.Min(limit, next - 1)))
                continue;
            if (next > limit)
            {
                Clock.MoveTo(limit);
                return false;
            }
            Step(next);
        }
    }

    private bool AdoptAsksOutside()
    {
        var hasFound = false;
        foreach (var asks in _asksOutside)
            hasFound |= asks.Adopt();
        return hasFound;
    }

    private void Step(long at)
    {
        _steps = at > Clock.Now ? 0 : _steps + 1;
        if (_steps > MaximumStepsAtOneInstant)
        {
            throw new InvalidOperationException(
                $"After {_steps} events, the time is still {TimeSpan.FromMilliseconds(at / 1e6)}. "
                    + "Look for an endless loop without a delay.");
        }
        Clock.MoveTo(at);
        Course.Add(at, Turns.Taken);
        ApplicationClock.ForgetRead();
        if (!Fabric.DeliverNext())
            Clock.FireNext();
    }
}

/// <summary>
/// The executor of actor systems in virtual time. It runs the actors of all systems of a network one at a time
/// (<see cref="Turns"/>). Akka creates it, because the configuration names it.
/// </summary>
internal sealed class TurnsExecutorConfigurator : ExecutorServiceConfigurator
{
    /// <param name="config">The configuration of the dispatcher.</param>
    /// <param name="prerequisites">Contains the settings of the actor system.</param>
    public TurnsExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) => NodeProcess.Current?.OnDispatcher(prerequisites.Settings.System);

    /// <inheritdoc/>
    public override ExecutorService Produce(string id) =>
        new TurnsExecutor(id, VirtualTime.Of(Prerequisites.Settings.Config), Prerequisites.Settings.System);
}

/// <summary>Passes the work of actors to <see cref="Turns"/>.</summary>
internal sealed class TurnsExecutor(string id, VirtualTime time, ActorSystem system) : ExecutorService(id)
{
    private readonly NodeProcess? _process = time.Processes.GetValueOrDefault(system);
    private readonly AkkaRandom _random =
        time.CreateRandom($"{system.Settings.Config.GetString("akka.remote.actor-udp.hostname", "")}/{system.Name}/{id}");

    public override void Execute(IRunnable run)
    {
        Escapes.Check();
        time.Turns.Execute(new(run, _random, system, Id, _process));
    }

    public override void Shutdown()
    {
        // The network disposes the turns.
    }
}

/// <summary>Akka's failure detector for clusters and remote death watch, with the network's clock.</summary>
internal sealed class VirtualFailureDetector : PhiAccrualFailureDetector
{
    /// <summary>Called by Akka for each node that it observes.</summary>
    public VirtualFailureDetector(Config config, EventStream events)
        : base(
            config.GetDouble("threshold"),
            config.GetInt("max-sample-size"),
            config.GetTimeSpan("min-std-deviation"),
            config.GetTimeSpan("acceptable-heartbeat-pause"),
            config.GetTimeSpan("heartbeat-interval"),
            ClockOf(config)) => _ = events;

    private static Clock ClockOf(Config config)
    {
        var clock = VirtualTime.Of(config).Clock;
        return () => clock.Now / 1_000_000;
    }
}
