using ActorUdp.TestKit.Network;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Search;

/// <summary>
/// Causes one fault after the other. Each begins when the cluster has all its members again, because no application survives the
/// loss of its majority. Like an orchestrator, it starts hosts again that have ended. On a thorough network, a second fault
/// may overlap with the first.
/// </summary>
internal sealed class RandomFaults
{
    // About the steps of a few requests.
    private const int MostTurnsBeforeHit = 12;

    private static readonly TimeSpan _longestAim = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan _longestRecovery = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan _checkInterval = TimeSpan.FromMilliseconds(250);

    // With Akka's defaults, a fault may stay unnoticed, make a node unreachable, get it downed, or outlast the failover.
    private static readonly (int From, int To)[] _seconds = [(0, 3), (3, 20), (20, 45), (45, 70)];

    private readonly SimulatedNetwork _network;
    private readonly Random _random;
    private readonly string[] _hosts;
    private readonly string[] _victims;
    private readonly FaultKinds[] _kinds;
    private bool _isOverlapping;

    public RandomFaults(SimulatedNetwork network, IEnumerable<string>? nodes, FaultKinds kinds)
    {
        (_network, _random) = (network, Chance.Of(network.Seed, $"faults/{network.Elapsed.Ticks}"));
        _hosts = [.. Running.Where(name => network[name].Host is not null)];
        _victims = [.. (nodes ?? Running).Select(name => network[name].Name).Distinct()];
        if (Victims.ProblemOf(_victims, _hosts) is { } problem)
            throw new ArgumentException(problem, nameof(nodes));
        var impossible = (network.Database is null ? FaultKinds.Database : 0) | (Running.Count() < 2 ? FaultKinds.Partition : 0);
        _kinds = [.. Enum.GetValues<FaultKinds>().Where(kind => kind != FaultKinds.All && (kinds & ~impossible).HasFlag(kind))];
        if (_kinds is [])
        {
            throw new ArgumentException(
                $"No fault of '{kinds}' is possible. Database needs CreateDatabase. Partition needs two nodes.", nameof(kinds));
        }
    }

    private IEnumerable<string> Running => _network.Nodes.Where(node => node.IsAlive).Select(node => node.Name);

    public async Task Run(int count)
    {
        await Recover().ConfigureAwait(false);
        using (var writes = new FailingWrites(_network, _kinds))
        {
            for (var fault = 0; fault < count; fault++)
            {
                writes.Draw(_random);
                await _network.Advance(Draw((0, 10))).ConfigureAwait(false);
                await Recover().ConfigureAwait(false);
                _random.Shuffle(_victims);
                var duration = Draw(Pick(_seconds));
                var isVariant = _random.Next(2) == 0;
                await Cause(Pick(_kinds), _victims[0], duration, isVariant).ConfigureAwait(false);
                await Recover().ConfigureAwait(false);
            }
        }
        _network.Story.Add("the faults are over, and all nodes are up");
    }

    private Task Cause(FaultKinds kind, string victim, TimeSpan duration, bool isVariant) => kind switch
    {
        FaultKinds.Crash => Crash(victim, duration, losesMachine: isVariant),
        FaultKinds.Restart => Restart(victim),
        FaultKinds.Deployment => Deploy(),
        FaultKinds.Pause => Pause(victim, duration, blocksPool: isVariant),
        FaultKinds.Partition => Partition(duration),
        _ => Disturb(_network.Database!, victim, duration, isSlow: isVariant),
    };

    private async Task Crash(string victim, TimeSpan duration, bool losesMachine)
    {
        await Hit(victim, () => Kill(victim, losesMachine)).ConfigureAwait(false);
        await Last(duration, victim, FaultKinds.Database).ConfigureAwait(false);
        if (losesMachine)
            _network.HealAll();
    }

    private async Task Restart(string victim)
    {
        await Hit(victim, () => Kill(victim, losesMachine: false)).ConfigureAwait(false);
        await _network.Restart(victim).ConfigureAwait(false);

        // Another fault may hit while the node joins.
        if (_network.IsThorough)
            await Last(Draw((0, 3)), victim, FaultKinds.Crash | FaultKinds.Database).ConfigureAwait(false);
    }

    private async Task Kill(string victim, bool losesMachine)
    {
        if (losesMachine)
            _network.Isolate(victim);
        if (_network[victim].IsAlive)
            await _network.Crash(victim).ConfigureAwait(false);
    }

    private async Task Deploy()
    {
        _network.Story.Add("a deployment begins");
        foreach (var victim in _victims)
        {
            if (_network.IsThorough)
            {
                _network.Alone(() => _network.BeginShutdown(_network[victim]));
                await Last(Draw((0, 3)), victim, FaultKinds.Crash | FaultKinds.Database).ConfigureAwait(false);
            }
            if (_network[victim].IsAlive)
                await _network.Stop(victim).ConfigureAwait(false);
            await _network.Advance(Draw((0, 3))).ConfigureAwait(false);
            await Recover().ConfigureAwait(false);
        }
    }

    // A paused node isn't cut off as well. It would down itself too late, and no application could prevent the duplicates.
    private async Task Pause(string victim, TimeSpan duration, bool blocksPool)
    {
        await Hit(victim, Hold).ConfigureAwait(false);
        await Last(duration, victim, FaultKinds.Crash | FaultKinds.Database).ConfigureAwait(false);
        _network.Resume(victim);

        Task Hold()
        {
            if (_network[victim].IsAlive)
                (blocksPool ? (Action<string>)_network.Block : _network.Pause)(victim);
            return Task.CompletedTask;
        }
    }

    private async Task Partition(TimeSpan duration)
    {
        string[] minority = [.. _victims.Take(1 + _random.Next((Running.Count() - 1) / 2))];
        await Hit(minority[0], Split).ConfigureAwait(false);
        await Last(duration, minority[^1], FaultKinds.Crash | FaultKinds.Database).ConfigureAwait(false);
        _network.HealAll();

        Task Split()
        {
            _network.Partition(minority, [.. Running.Except(minority)]);
            return Task.CompletedTask;
        }
    }

    private async Task Disturb(SimulatedDatabase database, string victim, TimeSpan duration, bool isSlow)
    {
        var usual = database.Delay;
        if (isSlow)
            SetDelay(usual + Draw((0, 5)));
        database.IsAvailable = isSlow;
        const FaultKinds OfOneNode = FaultKinds.Crash | FaultKinds.Restart | FaultKinds.Pause | FaultKinds.Partition;
        await Last(duration, victim, OfOneNode).ConfigureAwait(false);
        database.IsAvailable = true;
        if (isSlow)
            SetDelay(usual);

        void SetDelay(TimeSpan delay)
        {
            database.Delay = delay;
            _network.Story.Add($"calls of the database take {delay.TotalMilliseconds:0} ms");
        }
    }

    /// <summary>
    /// Begins a fault. On a thorough network, it first waits until the victim's application is between two steps.
    /// </summary>
    private async Task Hit(string victim, Func<Task> begin)
    {
        if (!_network.IsThorough)
        {
            await begin().ConfigureAwait(false);
            return;
        }
        var time = _network.Virtual(nameof(Hit));
        var trap = new Trap(_network[victim].System, turnsBefore: _random.Next(MostTurnsBeforeHit));
        time.Alone(() => time.Turns.SetTrap(trap));
        try
        {
            await time.Advance(_longestAim, unless: () => trap.Caught.Count > 0).ConfigureAwait(false);
            await begin().ConfigureAwait(false);
        }
        finally
        {
            time.Alone(() => time.Turns.SetTrap(null));
        }
    }

    /// <summary>Lets a fault last. On a thorough network, a second one may come and go meanwhile.</summary>
    /// <param name="duration">How long it lasts, without the second fault.</param>
    /// <param name="victim">The second fault hits this node, too, so that the cluster keeps its majority.</param>
    /// <param name="overlapping">The faults that can be the second one.</param>
    private async Task Last(TimeSpan duration, string victim, FaultKinds overlapping)
    {
        FaultKinds[] possible = [.. _kinds.Where(kind => overlapping.HasFlag(kind))];
        var mayOverlap = _network.IsThorough && !_isOverlapping && possible is not [];
        if (!mayOverlap || _random.Next(2) == 0)
        {
            await _network.Advance(duration).ConfigureAwait(false);
            return;
        }
        var before = duration * _random.NextDouble();
        await _network.Advance(before).ConfigureAwait(false);
        _isOverlapping = true;
        await Cause(Pick(possible), victim, Draw(Pick(_seconds[..2])), isVariant: _random.Next(2) == 0).ConfigureAwait(false);
        _isOverlapping = false;
        await _network.Advance(duration - before).ConfigureAwait(false);
    }

    private async Task Recover()
    {
        var end = _network.Elapsed + _longestRecovery;
        while (_hosts.Select(name => _network[name]).FirstOrDefault(node => !Membership.IsReady(_network, node)) is { } late)
        {
            _network.ThrowIfFailed();
            if (_network.Elapsed >= end)
            {
                var problem =
                    $"The cluster isn't complete after {_longestRecovery} without faults: {Membership.WhyNotReady(late)}";
                throw new TimeoutException(Diagnosis.Of(_network, problem));
            }
            foreach (var name in _hosts.Where(name => !_network[name].IsAlive))
                await _network.Restart(name).ConfigureAwait(false);
            await _network.Advance(_checkInterval).ConfigureAwait(false);
        }
    }

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];

    private TimeSpan Draw((int From, int To) seconds) =>
        TimeSpan.FromMilliseconds(_random.Next(seconds.From * 1000, seconds.To * 1000));
}
