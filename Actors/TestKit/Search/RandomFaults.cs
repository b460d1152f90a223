using ActorUdp.TestKit.Network;

namespace ActorUdp.TestKit.Search;

/// <summary>
/// Causes one fault after the other. Each begins when the cluster has all its members again, because no application survives the
/// loss of its majority. Like an orchestrator, it starts hosts again that have ended.
/// </summary>
internal sealed class RandomFaults
{
    private static readonly TimeSpan _longestRecovery = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan _checkInterval = TimeSpan.FromMilliseconds(250);

    // With Akka's defaults, a fault may stay unnoticed, make a node unreachable, get it downed, or outlast the failover.
    private static readonly (int From, int To)[] _seconds = [(0, 3), (3, 20), (20, 45), (45, 70)];

    private readonly SimulatedNetwork _network;
    private readonly Random _random;
    private readonly string[] _hosts;
    private readonly string[] _victims;
    private readonly FaultKinds[] _kinds;

    public RandomFaults(SimulatedNetwork network, IEnumerable<string>? nodes, FaultKinds kinds)
    {
        (_network, _random) = (network, Chance.Of(network.Seed, $"faults/{network.Elapsed.Ticks}"));
        _hosts = [.. Running.Where(name => network[name].Host is not null)];
        _victims = [.. (nodes ?? Running).Select(name => network[name].Name).Distinct()];
        if (_victims is [] || _victims.Except(_hosts).Any())
        {
            throw new ArgumentException(
                "Random faults need running nodes from CreateHost, because only these start their actors again. "
                + $"Chosen: [{string.Join(", ", _victims)}]. Running hosts: [{string.Join(", ", _hosts)}].", nameof(nodes));
        }
        var impossible = (network.Database is null ? FaultKinds.Database : 0) | (Running.Count() < 2 ? FaultKinds.Partition : 0);
        _kinds = [.. Enum.GetValues<FaultKinds>().Where(kind => kind != FaultKinds.All && (kinds & ~impossible).HasFlag(kind))];
        if (_kinds is [])
        {
            throw new ArgumentException(
                $"No fault of '{kinds}' is possible. Database needs CreateDatabase. Partition needs two nodes.", nameof(kinds));
        }
    }

    private IEnumerable<string> Running => _network.Nodes.Where(node => node.IsRunning).Select(node => node.Name);

    public async Task Run(int count)
    {
        await Recover().ConfigureAwait(false);
        for (var fault = 0; fault < count; fault++)
        {
            await _network.Advance(Draw((0, 10))).ConfigureAwait(false);
            await Recover().ConfigureAwait(false);
            _random.Shuffle(_victims);
            var (victim, duration, isVariant) = (_victims[0], Draw(Pick(_seconds)), _random.Next(2) == 0);
            await (Pick(_kinds) switch
            {
                FaultKinds.Crash => Crash(victim, duration, losesMachine: isVariant),
                FaultKinds.Restart => _network.Restart(victim),
                FaultKinds.Deployment => Deploy(),
                FaultKinds.Pause => Pause(victim, duration, blocksPool: isVariant),
                FaultKinds.Partition => Partition(duration),
                _ => Disturb(_network.Database!, duration, isSlow: isVariant),
            }).ConfigureAwait(false);
            await Recover().ConfigureAwait(false);
        }
        _network.Story.Add("the faults are over, and all nodes are up");
    }

    private async Task Crash(string victim, TimeSpan duration, bool losesMachine)
    {
        if (losesMachine)
            _network.Isolate(victim);
        await _network.Crash(victim).ConfigureAwait(false);
        await _network.Advance(duration).ConfigureAwait(false);
        if (losesMachine)
            _network.HealAll();
    }

    private async Task Deploy()
    {
        _network.Story.Add("a deployment begins");
        foreach (var victim in _victims)
        {
            await _network.Stop(victim).ConfigureAwait(false);
            await _network.Advance(Draw((0, 3))).ConfigureAwait(false);
            await Recover().ConfigureAwait(false);
        }
    }

    private async Task Pause(string victim, TimeSpan duration, bool blocksPool)
    {
        if (blocksPool)
            _network.Block(victim);
        else
            _network.Pause(victim);
        await _network.Advance(duration).ConfigureAwait(false);
        _network.Resume(victim);
    }

    private async Task Partition(TimeSpan duration)
    {
        string[] minority = [.. _victims.Take(1 + _random.Next((Running.Count() - 1) / 2))];
        _network.Partition(minority, [.. Running.Except(minority)]);
        await _network.Advance(duration).ConfigureAwait(false);
        _network.HealAll();
    }

    private async Task Disturb(SimulatedDatabase database, TimeSpan duration, bool isSlow)
    {
        var usual = database.Delay;
        if (isSlow)
            SetDelay(usual + Draw((0, 5)));
        database.IsAvailable = isSlow;
        await _network.Advance(duration).ConfigureAwait(false);
        database.IsAvailable = true;
        if (isSlow)
            SetDelay(usual);

        void SetDelay(TimeSpan delay)
        {
            database.Delay = delay;
            _network.Story.Add($"calls of the database take {delay.TotalMilliseconds:0} ms");
        }
    }

    private async Task Recover()
    {
        var end = _network.Elapsed + _longestRecovery;
        while (_hosts.Select(name => _network[name]).FirstOrDefault(node => !IsReady(node)) is { } late)
        {
            _network.ThrowIfFailed();
            if (_network.Elapsed >= end)
            {
                var isJoining = late.Started.IsCompletedSuccessfully && late.HasCluster;
                throw new TimeoutException($"The cluster isn't complete after {_longestRecovery} without faults: "
                    + (isJoining ? Membership.Describe(late) : $"{late.Name} doesn't start"));
            }
            foreach (var name in _hosts.Where(name => !_network[name].IsRunning))
                await _network.Restart(name).ConfigureAwait(false);
            await _network.Advance(_checkInterval).ConfigureAwait(false);
        }
    }

    private bool IsReady(SimulatedNode node) => node.IsRunning && node.Started.IsCompletedSuccessfully
        && (!node.HasCluster || !Membership.HasSeeds(node) || Membership.IsWhole(_network, node));

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];

    private TimeSpan Draw((int From, int To) seconds) =>
        TimeSpan.FromMilliseconds(_random.Next(seconds.From * 1000, seconds.To * 1000));
}
