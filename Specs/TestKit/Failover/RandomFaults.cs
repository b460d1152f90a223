using ActorUdp.Remote;
using ActorUdp.Specs.TestKit.Support;
using ActorUdp.TestKit.Search;
using Akka.Cluster;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary>
/// One run of a cluster under the faults of a seed: a story about one node, and then further faults. The seed determines the
/// faults, whatever the cluster does. The variant changes only the losses and Akka's gossip.
/// </summary>
internal sealed class RandomFaults
{
    /// <summary>
    /// From this seed until <see cref="FirstWithManyMembers"/>, the story is about a blocked thread pool, and some nodes lack
    /// <c>busy-node-patience</c>.
    /// </summary>
    public const int FirstWithBlockedPools = 10_000;

    /// <summary>From this seed on, the cluster has 15 members, and the story may be about several crashes at once.</summary>
    public const int FirstWithManyMembers = 20_000;

    // "j" is the node that joins.
    private const string ManyNames = "abcdefghiklmnop";

    // Seconds: between two faults, and for which actors that should stop continue.
    private static readonly int[] _longestGaps = [0, 1, 8, 25, 50];
    private static readonly int[] _longestJobs = [0, 0, 6, 6, 30];

    private readonly Random _random;
    private readonly ShopCluster _shop;
    private readonly Action<string> _log;
    private readonly List<string> _names;
    private readonly HashSet<UniqueAddress> _killed = [];
    private readonly List<(string Name, TimeSpan At)> _cuts = [];
    private readonly List<TimeSpan> _heals = [];
    private readonly TimeSpan _margin;
    private readonly bool _hasBlockedPools;
    private readonly bool _hasManyMembers;

    private RandomFaults(int seed, int variant, string settings, Action<string> log)
    {
        _random = new Random(seed);
        _log = log;
        _hasBlockedPools = seed is >= FirstWithBlockedPools and < FirstWithManyMembers;
        _hasManyMembers = seed >= FirstWithManyMembers;
        var hasOtherTimes = _random.Next(3) == 0;
        var own = (_random.Next(3) == 0 ? "akka.cluster.sharding.remember-entities = on\n" : "") + (hasOtherTimes
            ? "akka.cluster.split-brain-resolver.stable-after = 10 s\n"
                + "akka.coordinated-shutdown.phases.cluster-exiting.timeout = 60 s\n"
            : "");
        _margin = TimeSpan.FromSeconds(hasOtherTimes ? 10 : 20);
        var count = _hasManyMembers ? ManyNames.Length : _random.Next(3, 7);
        _names = [.. ManyNames[..count].Select(letter => $"{letter}")];
        _shop = new ShopCluster(seed + (variant * 1_000_000), AkkasTimes.Settings + own + settings, RandomOrder.Applies(variant));
        log($"{_names.Count} nodes, variant {variant}\n{own}{settings}".Trim());
    }

    private enum Fault { Crash, Restart, Pause, Partition, CutOff, Leave, Down, Forge, ForgeAndCutOff, Heal }

    private SimulatedNetwork Network => _shop.Network;

    public static async Task<Outcome> Run(int seed, int variant, string settings, Action<string> log)
    {
        var run = new RandomFaults(seed, variant, settings, log);
        await using (run._shop)
            return await run.Run();
    }

    private async Task<Outcome> Run()
    {
        var impatient = _hasBlockedPools && _random.Next(3) == 0 ? Pick([.. _names]) : null;
        await _shop.Start(_names.Count, name => name == impatient ? "actor-udp.busy-node-patience = off" : "", ManyNames);
        Network.Everywhere().Delay(TimeSpan.FromMilliseconds(_random.Next(1, 10))).Lose(_random.Next(3) * 0.01);
        foreach (var name in _names)
            LongJob.Of(Network[name]).Duration = Seconds(_longestJobs);
        var jobs = _names.Select(name => $"{LongJob.Of(Network[name]).Duration.TotalSeconds:0.0} s");
        _log($"long jobs: {string.Join(", ", jobs)}");
        await _shop.Pass(TimeSpan.FromSeconds(_random.NextDouble()));

        if (_hasBlockedPools)
            await TellOfBlockedPools();
        else if (_hasManyMembers && _random.Next(3) > 0)
            await TellOfManyCrashes();
        else
            await TellStory();
        for (var faults = _random.Next(4); faults > 0; faults--)
        {
            await _shop.Pass(Seconds(_longestGaps));
            await Cause(Pick(Enum.GetValues<Fault>()), Victim());
        }
        await _shop.Pass(TimeSpan.FromSeconds(Pick(_random.Next(40), 55)));
        Heal();
        await _shop.Pass(TimeSpan.FromSeconds(25));
        var since = Network.Elapsed;
        var answers = await _shop.Pass(TimeSpan.FromSeconds(90), () => _shop.HaveAnswered(since));

        foreach (var (node, state) in _shop.Running.Select(node => (node.Name, _shop[node.Name].State)))
        {
            var members = state.Members.Select(member =>
                $"{member.Address.Host} {member.Status}{(state.Unreachable.Contains(member) ? " (unreachable)" : "")}");
            _log($"{node} has {string.Join(' ', _shop.ActorsOn(node))}, and sees {string.Join(", ", members)}");
        }
        Assert.Subset(_killed, _shop.Events<MemberEnded>().Select(ended => ended.Member).ToHashSet());
        return Evaluate(answers);
    }

    private async Task TellStory()
    {
        var (node, other) = (Victim(), Victim());
        var successor = _names[(_names.IndexOf(node) + 1) % _names.Count];
        switch (_random.Next(6))
        {
            case 0 or 1:
                await Cause(Fault.Leave, node);
                await Reaches(
                    node, successor, Pick<MemberStatus?>(MemberStatus.Up, MemberStatus.Leaving, MemberStatus.Exiting, null));
                await _shop.Pass(Seconds([0, 1, 8]));
                await Cause(Pick(Fault.Crash, Fault.Crash, Fault.Restart), Pick(node, successor, "a", other));
                break;
            case 2:
                node = Pick("a", "a", node);
                await Cause(Fault.Leave, node);
                await Reaches(
                    node, node, Pick(MemberStatus.Leaving, MemberStatus.Exiting, MemberStatus.Exiting, MemberStatus.Exiting));
                await Cause(Pick(Fault.CutOff, Fault.CutOff, Fault.Pause), node);
                break;
            case 3:
                await Cause(Pick(Fault.CutOff, Fault.Partition, Fault.Pause, Fault.Down), node);
                await Reaches(node, successor, Pick<MemberStatus?>(MemberStatus.Up, MemberStatus.Down, null));
                await _shop.Pass(Seconds([0, 1, 8]));
                if (_random.Next(2) == 0)
                    await Cause(Fault.Crash, Pick(node, "a", other));
                break;
            case 4:
                // While a member is unreachable, the new one becomes WeaklyUp.
                var status = Pick(MemberStatus.Joining, MemberStatus.WeaklyUp, MemberStatus.Up);
                if (status == MemberStatus.WeaklyUp)
                    await Cause(Fault.Pause, _names[^1]);
                _shop.Join("j");
                _names.Add("j");
                await Reaches("j", "a", status);
                await _shop.Pass(Seconds([0, 1]));
                await Cause(Fault.Crash, Pick("j", "j", other));
                await Cause(Fault.Heal, node);
                break;
            default:
                await Cause(Pick(Fault.Crash, Fault.Restart), node);
                break;
        }
    }

    // Up to a third of the members crash within moments, so the votes about them share messages.
    private async Task TellOfManyCrashes()
    {
        if (_random.Next(2) == 0)
            await Cause(Pick(Fault.Leave, Fault.Pause, Fault.CutOff, Fault.Forge), Victim());
        var longestGap = Pick(0, 0.03, 0.3);
        for (var crashes = _random.Next(2, (_names.Count / 3) + 1); crashes > 0; crashes--)
        {
            await Cause(Pick(Fault.Crash, Fault.Crash, Fault.Restart), Victim());
            await _shop.Pass(TimeSpan.FromSeconds(longestGap * _random.NextDouble()));
        }
    }

    private async Task TellOfBlockedPools()
    {
        var (node, other, third) = (Victim(), Pick([.. _names]), Pick([.. _names]));
        string[] blocked = [.. Pick<IEnumerable<string>>([node], [node], [node], [node, other], _names).Distinct()];
        _log($"{Network.Elapsed.TotalSeconds:0.0} s: Block {string.Concat(blocked)}");
        Array.ForEach(blocked, Network.Block);
        await _shop.Pass(Seconds([8, 25, 70]));
        if (_random.Next(3) == 0 && other != third)
        {
            _log($"{Network.Elapsed.TotalSeconds:0.0} s: no link between {other} and {third}");
            OnCut(other, third);
            Network.Between(other, third).Blackhole();
        }
        else
        {
            await Cause(
                Pick(Fault.Partition, Fault.Partition, Fault.CutOff, Fault.Crash, Fault.Leave, Fault.Down), Pick(node, other));
        }
        await _shop.Pass(Seconds([0, 8, 25, 50, 110]));
        _log($"{Network.Elapsed.TotalSeconds:0.0} s: the pools continue");
        Array.ForEach(blocked, Network.Resume);
    }

    private async Task Cause(Fault fault, string victim)
    {
        string[] others = [.. _names.Where(name => name != victim).OrderBy(_ => _random.Next())];
        var count = _random.Next(1, others.Length + 1);
        var (runs, survivor) = (Network[victim].IsRunning, others.FirstOrDefault(name => Network[name].IsRunning));
        _log($"{Network.Elapsed.TotalSeconds:0.0} s: {fault} {victim} ({string.Concat(others[..count])})");
        if (fault is Fault.Crash or Fault.Restart && runs)
            _killed.Add(_shop[victim].SelfUniqueAddress);
        if (fault is Fault.Partition or Fault.CutOff or Fault.ForgeAndCutOff)
            OnCut(fault == Fault.Partition ? [.. _names] : [victim]);
        switch (fault)
        {
            case Fault.Crash when runs:
                await _shop.Crash(victim);
                break;
            case Fault.Restart when survivor is not null:
                await _shop.Restart(victim);
                break;
            case Fault.Pause when runs:
                Network.Pause(victim);
                break;
            case Fault.Partition:
                Network.Partition([victim, .. others[count..]], others[..count]);
                break;
            case Fault.CutOff:
                // What it has just sent still arrives.
                Array.ForEach(others, name => Network.OneWay(name, victim).Blackhole());
                await _shop.Pass(TimeSpan.FromMilliseconds(100));
                Network.Isolate(victim);
                break;
            case Fault.Leave when runs:
                _shop.Leave(victim);
                break;
            case Fault.Down when survivor is not null:
                await Network.AtOnce(() => _shop[survivor].Down(_shop[victim].SelfAddress));
                break;
            case Fault.Forge:
                // False proofs on any number of connections, at a moment without a partition. The victim is still heard.
                Heal();
                await _shop.Pass(TimeSpan.FromSeconds(3));
                await Network.AtOnce(() => Array.ForEach(others[..count], name => Network.ForgeEnd(name, victim)));
                await _shop.Pass(TimeSpan.FromSeconds(3));
                break;
            case Fault.ForgeAndCutOff:
                // A partition at the moment of a false proof, on a single connection.
                await Network.AtOnce(() =>
                {
                    Network.Isolate(victim);
                    Network.ForgeEnd(others[0], victim);
                });
                await _shop.Pass(TimeSpan.FromSeconds(31));
                break;
            case Fault.Heal:
                Heal();
                break;
        }
    }

    private Outcome Evaluate(bool answers)
    {
        var history = _shop.History.ToArray();
        var proofs = history.Where(happened => happened.Event is MemberEnded).ToArray();
        var duplicates = _shop.Overlaps.Duplicates;
        Duplicate[] early = [.. duplicates.Where(twice => !HasHadMargin(twice))];
        var outcome = new Outcome(
            duplicates.FirstOrDefault(twice => !_shop.Overlaps.WasHeld(twice) && !WasCut(twice)),
            early.FirstOrDefault(),
            duplicates.FirstOrDefault(twice => proofs.All(proof => proof.At > twice.At)),
            _shop.Overlaps.Total,
            _shop.Running.Any(node => _shop[node.Name].SelfMember.Status == MemberStatus.Up),
            answers);
        _log($"killed {_killed.Count}, proven {_shop.Events<MemberEnded>().DistinctBy(ended => ended.Member).Count()}, "
            + $"first twice: {_shop.FirstTwice ?? "never"}, {outcome}");
        return outcome;

        bool HasHadMargin(Duplicate twice) => history.Any(happened => happened.At + _margin <= twice.At
            && happened.Event is ClusterEvent.MemberRemoved removed
            && removed.Member.UniqueAddress.Equals(Cluster.Get(twice.Earlier.System).SelfUniqueAddress));
    }

    private void OnCut(params string[] names) => _cuts.AddRange(names.Select(name => (name, Network.Elapsed)));

    // After the links have healed, a node may need stable-after to learn that it was removed.
    private bool WasCut(Duplicate twice) => _cuts.Any(cut => (cut.Name == twice.Earlier.Name || cut.Name == twice.Later.Name)
        && cut.At <= twice.At && !_heals.Any(healed => cut.At < healed && healed + _margin < twice.At));

    private Task<bool> Reaches(string name, string observer, MemberStatus? status) =>
        _shop.Pass(TimeSpan.FromSeconds(35), () => _shop.StatusOf(name, observer) == status || !Network[observer].IsRunning);

    private void Heal()
    {
        _heals.Add(Network.Elapsed);
        Network.HealAll();
        foreach (var node in _shop.Running)
            Network.Resume(node.Name);
    }

    // The oldest nodes have the singletons.
    private string Victim() => _names[Math.Min(_random.Next(_names.Count), _random.Next(_names.Count))];

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private TimeSpan Seconds(int[] longest) => TimeSpan.FromSeconds(Pick(longest) * _random.NextDouble());
}

/// <summary>What a run has shown.</summary>
/// <param name="Unexplained">A duplicate although no pause, long job or cut link kept the earlier actor from stopping.</param>
/// <param name="Early">A duplicate whose earlier host hadn't had its margin.</param>
/// <param name="BeforeProof">A duplicate that began before any crash was proven.</param>
/// <param name="Overlap">See <see cref="Overlaps.Total"/>.</param>
/// <param name="Survives">Whether a cluster was left at the end.</param>
/// <param name="Answers">Whether a cluster was left at the end, and all its actors answered.</param>
internal sealed record Outcome(
    Duplicate? Unexplained, Duplicate? Early, Duplicate? BeforeProof, TimeSpan Overlap, bool Survives, bool Answers);
