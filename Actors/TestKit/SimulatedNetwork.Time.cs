using ActorUdp.TestKit.Limits;
using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Search;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit;

public sealed partial class SimulatedNetwork
{
    /// <summary>The time since the network was created, by its own clock.</summary>
    public TimeSpan Elapsed => _time.Now - _beginning;

    /// <summary>
    /// Advances virtual time. Datagrams arrive and timers fire in order. After each of them, all actors handle their messages
    /// before time continues. The task completes when everything that is due has happened.
    /// </summary>
    /// <param name="by">The duration. Zero: actors only handle their messages.</param>
    /// <exception cref="ArgumentOutOfRangeException">The duration is negative.</exception>
    /// <exception cref="InvalidOperationException">The network uses real time, or another call is advancing the time.</exception>
    /// <exception cref="TimeoutException">An actor takes too long to handle a message (from the task).</exception>
    public Task Advance(TimeSpan by)
    {
        ThrowIfDisposed();
        ArgumentOutOfRangeException.ThrowIfLessThan(by, TimeSpan.Zero);
        return _time.Advance(by);
    }

    /// <summary>
    /// Advances virtual time until a condition is true. It is checked whenever all actors have handled their messages.
    /// </summary>
    /// <param name="condition">Called on a thread of the thread pool, while no actor runs.</param>
    /// <param name="atMost">The maximum virtual time.</param>
    /// <exception cref="TimeoutException">The condition is still false after that time (from the task).</exception>
    /// <exception cref="InvalidOperationException">The network uses real time, or another call is advancing the time.</exception>
    public Task Until(Func<bool> condition, TimeSpan atMost)
    {
        ThrowIfDisposed();
        ArgumentNullException.ThrowIfNull(condition);
        ArgumentOutOfRangeException.ThrowIfLessThan(atMost, TimeSpan.Zero);
        return Explain(_time.Until(condition, atMost), awaited: null);
    }

    /// <summary>
    /// Waits until a task completes, such as an Ask or the end of an actor system. Virtual time advances meanwhile, at most 100
    /// times as fast as real time, because the task may also work outside of actors. The clock stands still while an async method
    /// of the test runs that the task waits for. If other threads or real timers take part, the time can differ between runs.
    /// </summary>
    /// <param name="task">
    /// The task. If it fails, the returned task fails with the same exception. An <see cref="AskTimeoutException"/> is replaced
    /// by one that also describes the nodes.
    /// </param>
    /// <param name="atMost">The maximum time on the network's clock.</param>
    /// <exception cref="TimeoutException">The task has not completed after that time (from the task).</exception>
    public Task Until(Task task, TimeSpan atMost)
    {
        ThrowIfDisposed();
        ArgumentNullException.ThrowIfNull(task);
        ArgumentOutOfRangeException.ThrowIfLessThan(atMost, TimeSpan.Zero);
        return Explain(_time.Until(task, atMost), task);
    }

    /// <inheritdoc cref="Until(Task, TimeSpan)"/>
    /// <returns>The task's result.</returns>
    public async Task<T> Until<T>(Task<T> task, TimeSpan atMost)
    {
        await Until((Task)task, atMost).ConfigureAwait(false);
        return await task.ConfigureAwait(false);
    }

    /// <summary>
    /// Runs an action while no actor runs, for example to send many messages at once. Otherwise, actors would handle the first
    /// messages while the spec still sends others, and datagrams could contain different messages in each run. Needs virtual
    /// time.
    /// </summary>
    /// <param name="action">
    /// The action. It runs on the caller's thread. If it blocks to wait for a task, as <c>ClusterSharding.Start</c> does, actors
    /// run until that task is complete. They also run if it blocks otherwise for 2 s. No virtual time passes.
    /// </param>
    /// <returns>A task that completes when all actors have handled their messages.</returns>
    /// <exception cref="InvalidOperationException">The network uses real time, or another call is advancing the time.</exception>
    public Task AtOnce(Action action)
    {
        ThrowIfDisposed();
        ArgumentNullException.ThrowIfNull(action);
        return _time.AtOnce(action);
    }

    /// <summary>
    /// Starts code inside the simulation, but outside all nodes, like a user with an HTTP client. It sees virtual time, and no
    /// fault hits it.
    /// </summary>
    /// <param name="code">The code. It must not advance the time or cause faults.</param>
    /// <returns>
    /// The code's task, for <c>Until</c>. If the test misses its exception, the end of the network fails.
    /// </returns>
    /// <exception cref="InvalidOperationException">The network uses real time.</exception>
    public Task RunClient(Func<Task> code)
    {
        ArgumentNullException.ThrowIfNull(code);
        var client = new HostedNode(this, Virtual(nameof(RunClient)), "client");
        _hosts.Enqueue(client);
        return client.Process.Call(client.Name, code);
    }

    /// <summary>
    /// Stops a node until <see cref="Resume"/>, like SIGSTOP or a long garbage collection. Its actors and its transport stand
    /// still, and so do the tasks and timers of its host.
    /// </summary>
    /// <param name="name">The node's name.</param>
    /// <exception cref="InvalidOperationException">The network uses real time, or the node is not running.</exception>
    public void Pause(string name) => Hold(Virtual(nameof(Pause)), Running(name), except: null, $"{name} is paused");

    /// <summary>Like <see cref="Pause"/>, but the transport continues, as if the thread pool were blocked.</summary>
    /// <inheritdoc cref="Pause"/>
    public void Block(string name)
    {
        var time = Virtual(nameof(Block));
        var node = Running(name);
        var withOwnThreads = node.IsAkkaAlone ? "akka.remote.default-remote-dispatcher" : UdpTransport.Dispatcher;
        Hold(time, node, withOwnThreads, $"the thread pool of {name} is blocked");
    }

    /// <summary>Ends <see cref="Pause"/> and <see cref="Block"/>. For other nodes, it does nothing.</summary>
    /// <param name="name">The node's name.</param>
    /// <exception cref="InvalidOperationException">The network uses real time.</exception>
    public void Resume(string name) => Virtual(nameof(Resume)).Alone(() => Continue(this[name]));

    /// <summary>Like <see cref="AtOnce"/>, but blocks until the actors have handled their messages.</summary>
    internal void Alone(Action action) => _time.Alone(action);

    internal VirtualTime Virtual(string caller)
    {
        ThrowIfDisposed();
        return _time as VirtualTime ?? throw RealTime.NotVirtual(caller);
    }

    private void WatchLimits(VirtualTime time)
    {
        time.Spec.Begin().Dispose();
        NodeAdded += node => Probes.Watch(node.System);
        if (!RealTimer.IsSupported)
            Noted.Add($"With .NET {Environment.Version}, limits on the real clock ignore virtual time. Upgrade ActorUdp.");
    }

    /// <summary>Begins a shutdown, during which the test may make other calls.</summary>
    private Task Leave(SimulatedNode node)
    {
        if (_time is not VirtualTime time)
            return End([node]);
        Task? left = null;
        left = End([node], ended => time.Follow(ended, _longestShutdown, () => left));
        return left;
    }

    /// <summary>Adds what is known about the nodes to a timeout: that of a wait, or that of an awaited <c>Ask</c>.</summary>
    private async Task Explain(Task wait, Task? awaited)
    {
        try
        {
            await wait.ConfigureAwait(false);
        }
        catch (TimeoutException e) when (awaited?.IsCompleted != true)
        {
            throw new TimeoutException(Diagnosis.Of(this, e.Message), FindFailure() ?? (Exception)e);
        }
        catch (AskTimeoutException e)
        {
            throw new AskTimeoutException(Diagnosis.Of(this, e.Message));
        }
        catch (ActorNotFoundException e)
        {
            OwnAddresses.CheckPeers();
            if (FindFailure() is null)
                throw;
            throw new ActorNotFoundException(Diagnosis.Of(this, e.Message), e);
        }
    }

    private void Hold(VirtualTime time, SimulatedNode node, string? except, string story) => time.Alone(() =>
    {
        time.Turns.Pause(node.System, except);
        node.IsPaused = true;
        Story.Add(story);
        Lives.OnPauseChanged();
    });

    private void Continue(SimulatedNode node)
    {
        // A host that has crashed stands still for good.
        if (!node.IsPaused || node is { Host: not null, IsAlive: false })
            return;
        node.IsPaused = false;
        if (node.IsAlive)
        {
            node.HasOverslept |= node.HasCluster && Membership.IsGivenUp(this, node);
            Story.Add($"{node.Name} continues");
        }
        Lives.OnPauseChanged();
        ((VirtualTime)_time).Turns.Resume(node.System);
    }
}
