using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Nodes;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Faults;

/// <summary>Injects faults at random times. The scenario sets their frequency and the weight of each kind.</summary>
internal sealed class FaultInjector
{
    private readonly World _world;
    private readonly Random _random;
    private readonly double _totalWeight;
    private readonly Action _injectNext;
    private readonly HashSet<Address> _formerAddresses = [];
    private bool _isOver;

    public FaultInjector(World world, Random random)
    {
        _world = world;
        _random = random;
        _totalWeight = world.Scenario.Weights.Sum();
        _injectNext = InjectNext;
    }

    public void Start()
    {
        foreach (var (from, to) in Directions())
        {
            _world.Network.SetConditions(from, to, _world.Scenario.ConditionRanges.DrawConditions(_random));
            if (_random.Next(3) == 0)
                _world.Network.SetPathMtu(from, to, DrawPathMtu());
        }
        if (_world.Scenario.FaultsPerSecond > 0 && _totalWeight > 0)
            ScheduleNext();
    }

    /// <summary>Ends all faults, restarts stopped nodes and injects no more.</summary>
    public void Heal()
    {
        _isOver = true;
        _world.Network.Heal(() => new() { Latency = TimeSpan.FromMilliseconds(0.05 + 0.5 * _random.NextDouble()) });
        foreach (var place in _world.Places)
        {
            if (place.Node is { } leaving
                && (leaving.IsShuttingDown || _world.RunningNodes.Any(node => node.Refuses(leaving.Uid))))
            {
                StopNode(place, leaving);
            }
            if (place.Node is { } node)
            {
                node.Heal();
                ReopenListener(node);
            }
            else
            {
                place.Start(_world.Network.IsOpen(place.Address) ? NewAddress(place) : place.Address);
            }
        }
    }

    private static void ReopenListener(SimulatedNode node)
    {
        if (!node.IsDead && !node.World.Network.IsOpen(node.Listener.Address))
            node.Listener.Open();
    }

    private void ScheduleNext()
    {
        var gap = -Math.Log(1 - _random.NextDouble()) / _world.Scenario.FaultsPerSecond;
        After((long)(gap * MonotonicNanos.PerSecond), _injectNext);
    }

    private void InjectNext()
    {
        if (_isOver)
            return;
        var kind = Draw();
        if (Inject(kind))
            _world.Counters.CountFault(kind);
        ScheduleNext();
    }

    private FaultKind Draw()
    {
        var at = _random.NextDouble() * _totalWeight;
        var weights = _world.Scenario.Weights;
        for (var i = 0; i < weights.Length; i++)
        {
            at -= weights[i];
            if (at < 0 && weights[i] > 0)
                return (FaultKind)i;
        }
        return FaultKind.LinkChange;
    }

    /// <summary>Returns false if there is no target for the fault.</summary>
    private bool Inject(FaultKind kind) => kind switch
    {
        FaultKind.LinkChange => ChangeConditions(),
        FaultKind.Partition => Partition(bothWays: true),
        FaultKind.OneWayPartition => Partition(bothWays: false),
        FaultKind.Flapping => Flap(),
        FaultKind.Isolation => Isolate(),
        FaultKind.MtuDrop => DropMtu(),
        FaultKind.PathChange => ChangePath(),
        FaultKind.Replay => Replay(),
        FaultKind.Refusal => Refuse(),
        FaultKind.Firewall => CloseFirewall(),
        FaultKind.AddressChange or FaultKind.ForgedSource or FaultKind.SenderRestart or FaultKind.LinkClose =>
            DisturbSender(kind),
        FaultKind.ReceiverRestart or FaultKind.ReceiverLoss => DisturbReceiver(kind),
        _ => DisturbNode(kind),
    };

    private bool ChangeConditions()
    {
        var everywhere = _random.Next(3) == 0;
        var (a, b) = Pair();
        foreach (var (from, to) in Directions())
        {
            if (everywhere || (from == a && to == b))
                _world.Network.SetConditions(from, to, _world.Scenario.ConditionRanges.DrawConditions(_random));
        }
        _world.Log(
            $"conditions change {(everywhere ? "on all links" : $"from m{a} to m{b}: {_world.Network.ConditionsOf(a, b)}")}");
        return true;
    }

    private bool Partition(bool bothWays)
    {
        var (a, b) = Pair();
        var time = Duration();
        _world.Log($"partition {(bothWays ? "between" : "from")} m{a} {(bothWays ? "and" : "to")} m{b} for {time / 1e6:f1} ms");
        Cut(a, b, bothWays, time);
        return true;
    }

    private bool Flap()
    {
        var (a, b) = Pair();
        var times = _random.Next(2, 12);
        var bothWays = _random.Next(2) == 0;
        var period = Duration() / times;
        _world.Log($"the link between m{a} and m{b} fails {times} times, every {period / 1e6:f1} ms");
        for (var i = 0; i < times; i++)
        {
            After(i * period, () =>
            {
                if (!_isOver)
                    Cut(a, b, bothWays, 1 + _random.NextInt64(period));
            });
        }
        return true;
    }

    private bool Isolate()
    {
        var machine = _random.Next(_world.Places.Length);
        var time = Duration();
        _world.Log($"m{machine} is isolated for {time / 1e6:f1} ms");
        for (var other = 0; other < _world.Places.Length; other++)
        {
            if (other != machine)
                Cut(machine, other, bothWays: true, time);
        }
        return true;
    }

    private bool DropMtu()
    {
        var (a, b) = Pair();
        var size = _world.Places[a].Plan.Settings.LargestDatagram;
        var mtu = _random.Next(4) switch
        {
            0 => 100,
            1 => Datagram.HelloMinimumSize,
            2 => size - 1,
            _ => _random.Next(60, size),
        };
        var time = Duration();
        _world.Log($"datagrams above {mtu} bytes from m{a} to m{b} are lost for {time / 1e6:f1} ms");
        _world.Network.SetMtu(a, b, mtu);
        After(time, () => _world.Network.SetMtu(a, b, int.MaxValue));
        return true;
    }

    private bool ChangePath()
    {
        var (a, b) = Pair();
        var mtu = DrawPathMtu();
        _world.Log($"the path MTU from m{a} to m{b} changes to {mtu} bytes");
        _world.Network.SetPathMtu(a, b, mtu);
        return true;
    }

    // Never below the size that the protocol requires.
    private int DrawPathMtu() => _random.Next(6) switch
    {
        0 => Datagram.HelloMinimumSize,
        1 => 1_472,
        2 => 8_972,
        3 => Datagram.MaximumSize,
        _ => (int)(Datagram.HelloMinimumSize * Math.Pow(Datagram.MaximumSize / Datagram.HelloMinimumSize, _random.NextDouble())),
    };

    private bool Replay()
    {
        if (_world.Network.Recorder.Count == 0)
            return false;
        var count = 1 << _random.Next(6);
        var isForged = _random.Next(4) == 0;
        _world.Log($"{count} recorded datagrams are sent again{(isForged ? " with forged sources" : "")}");
        for (var i = 0; i < count; i++)
        {
            var recording = _world.Network.Recorder.Pick();
            var source = isForged ? AnyAddress() : recording.Source;
            var target = _random.Next(4) == 0 ? _world.Places[_random.Next(_world.Places.Length)].Address : recording.Target;
            After(_random.NextInt64(3 * Duration()), () =>
            {
                if (_isOver)
                    return;
                _world.Counters.DatagramsReplayed++;
                _world.Network.Replay(source, target, recording.Datagram);
            });
        }
        return true;
    }

    private bool Refuse()
    {
        var (a, b) = Pair();
        if (_world.Places[a].Node is not { } node || _world.Places[b].Node is not { IsShuttingDown: false } refused)
            return false;
        var time = Duration();
        _world.Log($"{node} refuses {refused}, which crashes after {time / 1e6:f1} ms");
        foreach (var link in node.Refuse(refused.Uid))
            Reopen(node, link);
        After(time, () =>
        {
            if (!_isOver && refused is { IsDead: false, IsShuttingDown: false })
                Crash(refused, FaultKind.Crash, Duration());
        });
        return true;
    }

    private bool CloseFirewall()
    {
        var (a, b) = Pair();
        // Some firewalls stay closed for long enough that the second path is used.
        var time = Duration() + _random.Next(2) * 3 * MonotonicNanos.PerSecond;
        _world.Log($"a firewall drops UDP from m{a} to m{b} for {time / 1e6:f1} ms");
        _world.Network.SetFirewall(a, b, true);
        After(time, () =>
        {
            if (!_isOver)
                _world.Network.SetFirewall(a, b, false);
        });
        return true;
    }

    private bool DisturbSender(FaultKind kind)
    {
        if (PickNode() is not { Senders.Count: > 0 } node)
            return false;
        var link = node.Senders.ElementAt(_random.Next(node.Senders.Count));
        switch (kind)
        {
            case FaultKind.AddressChange:
                _world.Log($"a NAT changes the address of {link}");
                link.Rebind();
                break;
            case FaultKind.ForgedSource:
                var source = AnyAddress();
                _world.Log($"datagrams of {link} carry the forged source {source}");
                link.ForgeSource(source);
                After(Duration(), () => link.ForgeSource(null));
                break;
            case FaultKind.SenderRestart:
                var downtime = Duration() / 4;
                _world.Log($"the sender {link} fails and restarts after {downtime / 1e6:f1} ms");
                link.RestartActor(downtime);
                break;
            default:
                _world.Log($"{link} is closed");
                link.Request(turn => turn.Close(CloseReason.Requested));
                Reopen(node, link);
                break;
        }
        return true;
    }

    private void Reopen(SimulatedNode node, SenderLink link)
    {
        After(Duration(), () =>
        {
            if (node.IsDead)
                return;
            if (!link.IsOver)
                Reopen(node, link);
            else
                node.LinkTo(_world.Places[link.TargetPlace].Address, link.TargetPlace);
        });
    }

    private bool DisturbReceiver(FaultKind kind)
    {
        if (PickNode() is not { Receivers.Count: > 0 } node)
            return false;
        var link = node.Receivers.ElementAt(_random.Next(node.Receivers.Count));
        if (kind == FaultKind.ReceiverRestart)
        {
            var downtime = Duration() / 4;
            _world.Log($"the receiver {link} fails and restarts after {downtime / 1e6:f1} ms");
            link.RestartActor(downtime);
        }
        else
        {
            _world.Log($"the receiver {link} is dropped");
            link.End();
        }
        return true;
    }

    private bool DisturbNode(FaultKind kind)
    {
        if (PickNode() is not { IsShuttingDown: false } node)
            return false;
        var time = Duration();
        switch (kind)
        {
            case FaultKind.ClockJump:
                var jump = (long)(Math.Pow(10, 1 + 3.8 * _random.NextDouble()) * MonotonicNanos.PerMillisecond);
                _world.Log($"the clock of {node} jumps ahead by {jump / 1e6:f1} ms");
                node.JumpClock(jump);
                break;
            case FaultKind.Stall:
                _world.Log($"{node} is suspended for {time / 1e6:f1} ms");
                node.Stall(time);
                break;
            case FaultKind.SlowConsumer:
                _world.Log($"{node} consumes no messages for {time / 1e6:f1} ms");
                node.PauseConsuming(time);
                break;
            case FaultKind.ListenerRestart:
                _world.Log($"the listener of {node} is closed for {time / 4e6:f1} ms");
                node.Listener.Close();
                After(time / 4, () => ReopenListener(node));
                break;
            case FaultKind.Flood:
                var (victim, claimed) = Pair();
                var count = _random.Next(4, 40);
                _world.Log(
                    $"an attacker on m{node.Place.Index} opens {count} connections to m{victim} and advertises m{claimed}");
                node.Flood(_world.Places[victim].Address, _world.Places[claimed].Address.ToString(), count);
                After(time, node.EndFlood);
                break;
            case FaultKind.KeyRotation:
                _world.Log($"{node} generates a new cookie key");
                node.Endpoint.RotateCookieKey();
                break;
            case FaultKind.OrderlyRestart:
                _world.Log($"{node} shuts down gracefully");
                node.ShutDown();
                AwaitShutdown(node, MonotonicNanos.ToNanos(node.Settings.ShutdownFlushTimeout) * 2);
                break;
            default:
                Crash(node, kind, time);
                break;
        }
        return true;
    }

    private void Crash(SimulatedNode node, FaultKind kind, long downtime)
    {
        var place = node.Place;
        _world.Log(
            $"{node} crashes and restarts after {downtime / 1e6:f1} ms{(kind == FaultKind.Move ? " at another address" : "")}");
        _formerAddresses.Add(place.Address);
        place.Kill();
        After(downtime, () => Restart(place, isMove: kind == FaultKind.Move));
    }

    private void Restart(Place place, bool isMove)
    {
        if (place.Node is not null || _isOver)
            return;
        if (!isMove && !_world.Network.IsOpen(place.Address))
        {
            place.Start(place.Address);
            return;
        }
        var free = _formerAddresses.Where(a => a != place.Address && !_world.Network.IsOpen(a) && IsUnassigned(a)).ToArray();
        place.Start(free.Length > 0 && _random.Next(2) == 0 ? free[_random.Next(free.Length)] : NewAddress(place));
    }

    // Crashed nodes count too: they restart at their address.
    private bool IsUnassigned(Address address) => !_world.Places.Any(p => p.Address == address);

    private Address NewAddress(Place place) => new((ushort)place.Index, _world.NewPort());

    private void AwaitShutdown(SimulatedNode node, long timeLimit)
    {
        const long Step = 5 * MonotonicNanos.PerMillisecond;
        After(Step, () =>
        {
            if (node.IsDead)
                return;
            if (node.Senders.Count > 0 && timeLimit > 0)
            {
                AwaitShutdown(node, timeLimit - Step);
                return;
            }
            var place = node.Place;
            StopNode(place, node);
            After(Duration(), () => Restart(place, isMove: _random.Next(4) == 0));
        });
    }

    private void StopNode(Place place, SimulatedNode node)
    {
        _formerAddresses.Add(place.Address);
        node.CloseReceivers();
        place.Kill();
    }

    private void Cut(int a, int b, bool bothWays, long time)
    {
        _world.Network.Cut(a, b, true);
        if (bothWays)
            _world.Network.Cut(b, a, true);
        After(time, () =>
        {
            if (_isOver)
                return;
            _world.Network.Cut(a, b, false);
            if (bothWays)
                _world.Network.Cut(b, a, false);
        });
    }

    private Address AnyAddress() => new((ushort)_random.Next(_world.Places.Length), (ushort)_random.Next(1, 1_010));

    private SimulatedNode? PickNode() => _world.Places[_random.Next(_world.Places.Length)].Node;

    private (int A, int B) Pair()
    {
        var a = _random.Next(_world.Places.Length);
        var b = _random.Next(_world.Places.Length - 1);
        return (a, b < a ? b : b + 1);
    }

    private IEnumerable<(int From, int To)> Directions()
    {
        for (var from = 0; from < _world.Places.Length; from++)
        {
            for (var to = 0; to < _world.Places.Length; to++)
            {
                if (from != to)
                    yield return (from, to);
            }
        }
    }

    // 2 ms to 4 s, distributed logarithmically.
    private long Duration() => (long)(Math.Pow(10, 0.3 + 3.3 * _random.NextDouble()) * MonotonicNanos.PerMillisecond);

    private void After(long nanos, Action action) => _world.Clock.At(_world.Clock.NowNanos + nanos, action);
}
