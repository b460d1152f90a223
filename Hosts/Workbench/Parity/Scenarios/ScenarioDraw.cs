using System.Globalization;

namespace ActorUdp.Workbench.Parity.Scenarios;

/// <summary>Draws a scenario from a seed: nodes start in any order, and then some episodes follow each other.</summary>
internal sealed class ScenarioDraw
{
    /// <summary>Kinds of messages that are asked and answered.</summary>
    public static readonly string[] Messages = ["text", "number", "record", "bytes", "reference"];

    private readonly ScenarioRandom _random;
    private readonly bool _isCluster;
    private readonly List<NodePlan> _plans = [];
    private readonly List<Step> _steps = [];
    private readonly List<string> _running = [];
    private int _watched;

    private ScenarioDraw(int seed)
    {
        _random = new ScenarioRandom((ulong)seed);
        _isCluster = _random.OneIn(4);
    }

    public static Scenario Draw(int seed)
    {
        var draw = new ScenarioDraw(seed);
        draw.DrawNodes();
        draw.DrawSteps();
        draw.DrawEnding();
        draw.DrawVisit(new ScenarioRandom(~(ulong)seed));
        draw._plans.ForEach(plan => draw.Add(plan.Name, Act.Log));
        return new Scenario(seed, draw._isCluster, draw._plans, draw._steps) { HasTls = draw._random.OneIn(5) };
    }

    private void DrawNodes()
    {
        var count = _isCluster ? 3 : _random.Between(2, 4);
        var haveOneName = _isCluster || _random.OneIn(2);
        var settings = SettingsDraw.Draw(_random, count, _isCluster);
        for (var i = 0; i < count; i++)
        {
            var name = ((char)('A' + i)).ToString();
            _plans.Add(new NodePlan(name, haveOneName ? "shop" : $"node-{name}", settings[i]));
        }
    }

    private void DrawSteps()
    {
        var waiting = _plans.Select(plan => plan.Name).OrderBy(_ => _random.Next()).ToList();
        var late = !_isCluster && waiting.Count > 2 && _random.OneIn(3) ? 1 : 0;
        foreach (var name in waiting.SkipLast(late))
            Start(name);
        AwaitMembers();
        var episodes = _random.Between(1, 3);
        for (var i = 0; i < episodes; i++)
        {
            DrawEpisode();
            if (i == 0 && late > 0)
                Start(waiting[^1]);
        }
    }

    private void DrawEnding()
    {
        if (!_random.OneIn(3))
        {
            for (var i = 0; i < _plans.Count && !_plans[i].IsCopy; i++)
                _plans[i] = _plans[i] with { Settings = [.. _plans[i].Settings, .. ThreadsDraw.Draw(_random)] };
            Occupy();
        }
        if (_random.OneIn(3))
            AbandonQuestions();
    }

    // It has its own random numbers, so that the earlier steps of the fixed seeds don't depend on it.
    private void DrawVisit(ScenarioRandom random)
    {
        if (!random.OneIn(3))
            return;
        _plans.Add(VisitDraw.Plan);
        _steps.AddRange(VisitDraw.Draw(random, [.. _running]));
    }

    /// <summary>The actors of a node occupy its threads, while another node needs answers from it.</summary>
    private void Occupy()
    {
        (var node, var other) = PickPair();
        var third = ThirdOf(node, other) ?? other;
        Add(other, Act.Fill, node, Pick(["pinned", "bounded", "priority"]));
        Add(third, Act.Ask, node, Pick(Messages));
        switch (_random.Below(5))
        {
            case 0:
                Add(node, Act.Wait, other);
                return;
            case 1:
                Add(node, Act.Block);
                break;
            default:
                Add(other, Act.Employ, node);
                break;
        }
        Add(third, Act.Fill, node, "pinned");
        Add(node, Act.Release);
    }

    /// <summary>A process ends with open questions. They are answered before the next one at its address asks others.</summary>
    private void AbandonQuestions()
    {
        (var node, var other) = PickPair();
        Add(node, Act.Open, other, _random.OneIn(2) ? ThirdOf(node, other) ?? "" : "");
        Add(other, Act.Collect);
        Add(node, !_isCluster && _random.OneIn(2) ? Act.Kill : Act.End);
        Add(other, Act.Answer);
        Add(node, Act.Restart);
        Add(node, Act.Quiz, other);
    }

    private string? ThirdOf(string one, string other) => _running.Find(node => node != one && node != other);

    private void DrawEpisode()
    {
        switch (_random.Below(_isCluster ? 8 : 12))
        {
            case 0 or 1 or 2:
                Talk();
                break;
            case 3 or 4:
                Watch();
                break;
            case 5:
                Leave();
                break;
            case 6 or 7 when _isCluster:
                Leave();
                break;
            case 6 or 7 or 8:
                Restart();
                break;
            case 9:
                Copy();
                break;
            case 10:
                SayFarewell();
                break;
            default:
                Talk();
                SayFarewell();
                break;
        }
    }

    private void Talk()
    {
        var exchanges = _random.Between(1, 4);
        for (var i = 0; i < exchanges; i++)
            Exchange(PickPair(), isAlongside: i > 0 && _random.OneIn(2));
    }

    private void Exchange((string From, string To) pair, bool isAlongside = false)
    {
        (var from, var to) = pair;
        (var act, var detail) = _random.Below(12) switch
        {
            0 or 1 or 2 => (Act.Ask, Pick(Messages)),
            3 => (Act.Select, Pick(Messages)),
            4 or 5 => (Act.Tell, Pick(["10", "100", "1000"])),
            6 => (Act.Identify, Pick(["echo", "missing"])),
            7 => (Act.Resolve, Pick(["echo", "missing"])),
            8 => (Act.Children, ""),
            9 => (Act.Deploy, ""),
            _ when ThirdOf(from, to) is { } third => (Act.Forward, third),
            _ => (Act.Ask, "record"),
        };
        Add(from, act, to, detail, isAlongside);
    }

    /// <summary>An actor is watched, and ends in one of several ways.</summary>
    private void Watch()
    {
        (var watcher, var other) = PickPair();
        var actor = $"actor-{++_watched}";
        Add(watcher, Act.Watch, other, actor);
        var end = _random.Below(_running.Count > 2 && !_isCluster ? 6 : 4);
        switch (end)
        {
            case 0:
                Add(watcher, Act.Poison, other, actor);
                break;
            case 4:
                Stop(other, Act.End);
                break;
            case 5:
                Stop(other, Act.Kill);
                break;
            default:
                Add(other, Act.Stop, "", actor);
                break;
        }
        Add(watcher, Act.Terminated, other, actor);
    }

    /// <summary>
    /// A process ends and starts again, some times. The first messages from and to it are the most interesting ones.
    /// </summary>
    private void Restart()
    {
        (var node, var other) = PickPair();
        var end = _random.OneIn(3) ? Act.End : Act.Kill;
        var start = _random.Below(5) switch { 0 => Act.Start, 1 when !_isCluster => Act.Rename, _ => Act.Restart };
        var asksFirst = !_random.OneIn(3);
        Exchange((node, other));
        var restarts = _random.Between(1, 3);
        for (var i = 0; i < restarts; i++)
        {
            Stop(node, end);
            if (_random.OneIn(4))
                ContactMissing(other, node);
            Add(node, start);
            _running.Add(node);
            Add(asksFirst ? node : other, Act.Ask, asksFirst ? other : node, Pick(Messages));
        }
        Exchange((other, node));
    }

    /// <summary>A process ends for good.</summary>
    private void Leave()
    {
        if (_running.Count < 3)
        {
            Restart();
            return;
        }
        (var node, var other) = PickPair();
        Exchange((other, node));
        var isKilled = _random.OneIn(2);
        Stop(node, isKilled ? Act.Kill : Act.End);
        if (_isCluster)
        {
            if (isKilled)
                Add(other, Act.Down, node);
            AwaitMembers();
        }
        else if (_random.OneIn(2))
        {
            ContactMissing(other, node);
        }
        for (var i = 0; i < _running.Count; i++)
            Add(_running[i], Act.Quiet, node, isAlongside: i > 0);
    }

    private void ContactMissing(string from, string missing)
    {
        (var act, var detail) = _random.Below(3) switch
        {
            0 => (Act.Identify, "echo"),
            1 => (Act.Resolve, "echo"),
            _ => (Act.Lose, "3"),
        };
        Add(from, act, missing, detail);
    }

    /// <summary>A second actor system in a process gets the configuration of the first.</summary>
    private void Copy()
    {
        // The port must not be set, and the process is not to be killed with both.
        if (_plans.Exists(plan => plan.IsCopy) || _running.Find(HasAnyPort) is not { } original)
        {
            Talk();
            return;
        }
        _plans.Add(new NodePlan(NodePlan.CopyName, "copy", []));
        Add(NodePlan.CopyName, Act.Copy, original);
        Add(NodePlan.CopyName, Act.Ask, original, Pick(Messages));
        Add(original, Act.Ask, NodePlan.CopyName, Pick(Messages));
        Add(NodePlan.CopyName, Act.End);
    }

    private void SayFarewell()
    {
        (var node, var other) = PickPair();

        // The answer should be the first message to the asking node.
        Stop(node, _random.OneIn(2) ? Act.End : Act.Kill);
        var times = _random.Between(1, 3);
        for (var i = 0; i < times; i++)
        {
            Add(node, Act.Start);
            Add(other, Act.Farewell, node);
        }
        Add(node, Act.Start);
        _running.Add(node);
    }

    private bool HasAnyPort(string node) =>
        _steps.Last(step => step.Node == node && step.Act is Act.Start or Act.Restart or Act.Rename).Act == Act.Start;

    private void Start(string node)
    {
        Add(node, Act.Start);
        _running.Add(node);
    }

    private void Stop(string node, Act end)
    {
        Add(node, end);
        _running.Remove(node);
    }

    private void AwaitMembers()
    {
        if (_isCluster)
        {
            for (var i = 0; i < _running.Count; i++)
                Add(_running[i], Act.Members, detail: _running.Count.ToString(CultureInfo.InvariantCulture), isAlongside: i > 0);
        }
    }

    private (string One, string Other) PickPair()
    {
        int one = _random.Below(_running.Count), other = _random.Below(_running.Count - 1);
        return (_running[one], _running[other < one ? other : other + 1]);
    }

    private void Add(string node, Act act, string peer = "", string detail = "", bool isAlongside = false) =>
        _steps.Add(new Step(node, act, peer, detail, isAlongside));

    private T Pick<T>(T[] values) => _random.Pick(values);
}
