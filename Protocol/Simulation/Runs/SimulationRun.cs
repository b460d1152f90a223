using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Faults;
using ActorUdp.Simulation.Nodes;
using ActorUdp.Simulation.Tracing;
using ActorUdp.Simulation.Upgrades;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Runs;

/// <summary>
/// Runs a few nodes under random faults. The seed determines the whole run. Safety is checked at every step. Then all faults end,
/// and connections have to recover within a time limit. Runs are single-threaded and share no state.
/// </summary>
internal sealed class SimulationRun
{
    /// <summary>The most probes that one path MTU search sends: three of each size.</summary>
    private const int MaximumPathProbes = 60;

    /// <summary>A sender falls back twice at most: to the configured size, and to that of the handshake.</summary>
    private const int MaximumLostBursts = 2 * PathMtuDiscovery.BlackHoleLosses;

    private static readonly TimeSpan _turnTime = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan _reconnectLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan _pathLimit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan _streamLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan _idleTime = TimeSpan.FromSeconds(1);

    private readonly int _seed;
    private readonly World _world;
    private readonly FaultInjector _faults;
    private readonly Random _random;

    private SimulationRun(int seed, Action<string>? trace)
    {
        _seed = seed;
        _random = new Random(Mix(seed));
        var scenario = ScenarioDraw.Draw(new Random(_random.Next()));
        _world = new World(scenario, new Random(_random.Next()), trace is null ? null : new Trace(trace));
        _faults = new FaultInjector(_world, new Random(_random.Next()));
    }

    private bool IsLimited =>
        _world.Places.Any(p => Math.Min(p.Plan.MaximumInbound, p.Plan.MaximumInboundPerHost) < int.MaxValue);

    /// <summary>Runs one seed.</summary>
    /// <param name="seed">Determines the whole run.</param>
    /// <param name="trace">Called with a line for each event. Null disables the trace.</param>
    /// <returns>The result. Exceptions of the protocol are reported there.</returns>
    public static RunResult Execute(int seed, Action<string>? trace = null)
    {
        var run = new SimulationRun(seed, trace);
        Exception? failure = null;
        try
        {
            run.Run();
            new UpgradeRun(new Random(Mix(~seed)), trace).Run();
        }
        catch (Exception e)
        {
            failure = e;
        }
        var text = failure switch
        {
            null => null,
            SimulationException => failure.Message,
            _ => $"{failure.GetType().Name}: {failure.Message}",
        };
        if (text is not null)
            run._world.Trace?.Note($"FAILED: {text}");
        return new RunResult(seed, text, failure, run.Count());
    }

    // Random returns similar first numbers for adjacent seeds.
    private static int Mix(int seed)
    {
        var x = unchecked((ulong)(uint)seed * 0x9E37_79B9_7F4A_7C15 + 0xD1B5_4A32_D192_ED03);
        x = unchecked((x ^ (x >> 30)) * 0xBF58_476D_1CE4_E5B9);
        x = unchecked((x ^ (x >> 27)) * 0x94D0_49BB_1331_11EB);
        return (int)((x ^ (x >> 31)) & int.MaxValue);
    }

    private void Run()
    {
        var scenario = _world.Scenario;
        _world.Trace?.Note($"seed {_seed}: {scenario.Places.Length} nodes, {scenario.FaultTime.TotalSeconds:f1} s of faults");
        foreach (var place in _world.Places)
            _world.Trace?.Note($"m{place.Index} sends to {string.Join(' ', place.Plan.Peers)}: {place.Plan.Settings}");
        _faults.Start();
        foreach (var place in _world.Places)
            place.Start(place.Address);
        _world.Streams.Start();
        _world.Run(scenario.FaultTime);
        Heal();
        CheckUsable();
        CheckDatagramSize();
        CheckTailLoss();
        _world.Ledger.CheckSettled();
        CheckIdle();
        CheckSecondPath();
        CheckReturn();
        CheckReach();
        if (scenario.ShutsDown)
            ShutDown();
    }

    private void Heal()
    {
        _world.SendBudget.Close();
        _world.Trace?.Note("all faults end");
        _faults.Heal();
        AwaitRecovery();
        // Without faults, all content is stored soon.
        if (!_world.RunUntil(() => !_world.Streams.Open.Any(), _streamLimit))
        {
            throw new SimulationException(
                $"{_world.Streams.Open.First()} is not stored {_streamLimit.TotalSeconds} s after the "
                    + "connections have recovered");
        }
        AwaitRecovery();
    }

    private void AwaitRecovery()
    {
        var settings = _world.Places.Select(p => p.Plan.Settings).ToArray();
        var bound = TimeSpan.FromSeconds(6 + 8 * _world.Scenario.ConditionRanges.LongestRoundTrip)
            + settings.Max(s => s.GiveUpTimeout) + settings.Max(s => s.HandshakeTimeout);
        // Connections of stopped incarnations count towards the limits until their idle timeout.
        if (IsLimited)
            bound += settings.Max(s => s.IdleTimeout);
        if (_world.RunUntil(() => _world.PausedSenders == 0 && _world.RunningSenders.All(IsSettled), bound))
        {
            // Let receivers of closed connections finish too.
            _world.Run(_turnTime);
            return;
        }
        var stuck = _world.RunningSenders.First(s => !IsSettled(s));
        throw new SimulationException(
            $"{stuck} has not recovered {bound.TotalSeconds:f1} s after the last fault: {stuck.Connection.Stats}");
    }

    // If no node listens at the address any more, the sender can't connect.
    private bool IsSettled(SenderLink link) =>
        !link.Turn.IsEnding && (link.Connection.IsDrained || _world.Streams.Open.Any()) && (IsConnected(link) || link.IsInVain);

    // The sender may not have noticed yet that the peer has lost the connection.
    private static bool IsConnected(SenderLink link) =>
        link.Connection.State == OutboundState.Established && link.Account.Current is { Receiver.IsDead: false } epoch
        && epoch.Receiver.HasInbound(epoch.RemoteConnectionId);

    private void CheckUsable()
    {
        var links = _world.RunningSenders.Where(IsConnected).ToArray();
        // The path MTU may have decreased. Senders detect that after several probe timeouts, which an outage may have extended.
        var blackHoleTime =
            PathMtuDiscovery.BlackHoleLosses * links.Select(l => l.Connection.ProbeTimeout).DefaultIfEmpty().Max();
        var bound = TimeSpan.FromSeconds(2 + 8 * _world.Scenario.ConditionRanges.LongestRoundTrip)
            + TimeSpan.FromTicks(blackHoleTime / 100);
        foreach (var link in links)
        {
            for (var lane = 0; lane < link.Node.Settings.LaneCount; lane++)
            {
                var result = link.Send(lane, 1_000);
                if (result != SendResult.Accepted)
                    throw new SimulationException($"{link} is idle but doesn't accept a message: {result}");
            }
        }
        if (_world.RunUntil(() => links.All(l => l.Connection.IsDrained && IsConnected(l)), bound))
            return;
        var stuck = links.First(l => !l.Connection.IsDrained || !IsConnected(l));
        throw new SimulationException(
            $"{stuck} does not deliver a few messages in {bound.TotalSeconds:f1} s without any fault: {stuck.Connection.Stats}");
    }

    /// <summary>
    /// Data that is lost again and again gets through in small datagrams. But a sender must not need that for ever.
    /// </summary>
    private void CheckDatagramSize()
    {
        foreach (var link in _world.RunningSenders.Where(l => l.Connection.Stats.PathDatagramSize > MtuOf(l)).ToArray())
        {
            var bursts = 0;
            while (IsConnected(link) && LosesBurstBySize(link))
            {
                bursts++;
                if (bursts > MaximumLostBursts)
                {
                    throw new SimulationException(
                        $"{link} keeps sending datagrams above {MtuOf(link)} bytes: {link.Connection.Stats}");
                }
            }
        }
    }

    private int MtuOf(SenderLink link) => _world.Network.MtuOf(link.Node.Place.Address.Machine, link.Target.Machine);

    private bool LosesBurstBySize(SenderLink link)
    {
        var before = link.Connection.Stats.BytesRetransmitted;
        for (var lane = 0; lane < link.Node.Settings.LaneCount; lane++)
            link.Send(lane, 1_000);
        AwaitRecovery();
        var after = link.Connection.Stats;
        return after.BytesRetransmitted > before && after.PathDatagramSize > MtuOf(link);
    }

    /// <summary>A lost last packet is repaired by a probe timeout, because no later packet reveals the loss.</summary>
    private void CheckTailLoss()
    {
        foreach (var link in _world.RunningSenders.Where(IsConnected).ToArray())
        {
            // Earlier iterations took time, so the connection may have changed.
            if (!IsConnected(link) || !link.Connection.IsDrained || link.Send(LaneIds.Control, 100) != SendResult.Accepted)
                continue;
            link.SetBlocked(true);
            var isLost = _world.Clock.RunUntil(() => link.Connection.Stats.BytesInFlight > 0, TimeSpan.FromMilliseconds(5));
            link.SetBlocked(false);
            var bound = TimeSpan.FromTicks(4 * link.Connection.ProbeTimeout / 100) + TimeSpan.FromMilliseconds(40);
            if (isLost && !_world.RunUntil(() => link.Connection.IsDrained, bound))
            {
                throw new SimulationException(
                    $"{link} does not repair the loss of its last datagram in {bound.TotalMilliseconds:f1} ms");
            }
        }
    }

    /// <summary>Idle connections send heartbeats only.</summary>
    private void CheckIdle()
    {
        // A node repeats its part of handshakes that a flood has left.
        if (_random.Next(4) > 0 || !_world.RunningSenders.All(IsConnected) || _world.RunningNodes.Any(n => n.HasHandshakes))
            return;
        _world.Run(TimeSpan.FromSeconds(0.2 + _world.Scenario.ConditionRanges.LongestRoundTrip));
        var links = _world.RunningSenders.ToArray();
        var before = _world.Counters.DatagramsSent;
        var probesBefore = PathProbes();
        _world.Run(_idleTime);
        // A PING and its acknowledgement for each heartbeat, and a limited number of path MTU probes on new connections.
        var probes = PathProbes() - probesBefore;
        var bound = _world.RunningSenders.Sum(l => 4 + 2.2 * (_idleTime / l.Node.Settings.HeartbeatInterval))
            + 4 * Math.Min(probes, MaximumPathProbes * _world.RunningSenders.Count());
        var sent = _world.Counters.DatagramsSent - before;
        // A link that a fault has closed may have been opened again.
        if (sent > bound && _world.RunningSenders.All(IsConnected) && _world.RunningSenders.SequenceEqual(links))
            throw new SimulationException($"idle nodes sent {sent} datagrams in {_idleTime.TotalSeconds} s; limit: {bound:f0}");
    }

    /// <summary>While a firewall drops UDP, a connection uses the second path. It returns to UDP afterwards.</summary>
    private void CheckSecondPath()
    {
        var links = _world.RunningSenders.Where(l => IsConnected(l) && l.HasSecondPath && l.IsKept).ToArray();
        if (_random.Next(3) > 0 || links.Length == 0 || IsLimited)
            return;
        var link = links[_random.Next(links.Length)];
        var (from, to) = ((int)link.Node.Place.Address.Machine, (int)link.Target.Machine);
        if (_random.Next(2) == 0)
            (from, to) = (to, from);
        _world.Trace?.Note($"a firewall drops UDP from m{from} to m{to}");
        _world.Network.SetFirewall(from, to, true);
        if (!_world.RunUntil(() => link.UsesSecondPath && IsConnected(link), _pathLimit)
            || link.Send(LaneIds.Control, 100) != SendResult.Accepted
            || !_world.RunUntil(() => link.Connection.IsDrained, _reconnectLimit))
        {
            throw new SimulationException($"{link} doesn't use the second path: {link.Connection.Stats}");
        }
        _world.Network.SetFirewall(from, to, false);
        if (!_world.RunUntil(() => links.All(l => !l.UsesSecondPath && IsConnected(l)), _pathLimit))
            throw new SimulationException($"{links.First(l => l.UsesSecondPath || !IsConnected(l))} doesn't return to UDP");
    }

    /// <summary>A node crashes and restarts. Its peers reconnect within the limit, although they have nothing to send.</summary>
    private void CheckReturn()
    {
        var place = _world.Places[_random.Next(_world.Places.Length)];
        if (_random.Next(4) > 0 || IsLimited || !_world.RunningSenders.All(IsConnected))
            return;
        var isMove = place.Plan.HasHostName && _random.Next(2) == 0;
        _world.Trace?.Note($"m{place.Index} crashes and restarts{(isMove ? " at another address" : "")}");
        place.Kill();
        _world.Run(TimeSpan.FromSeconds(8 * _random.NextDouble()));
        place.Start(isMove ? new Address((ushort)place.Index, _world.NewPort()) : place.Address);
        if (_world.RunUntil(() => _world.RunningSenders.All(IsConnected), _reconnectLimit))
            return;
        var stuck = _world.RunningSenders.First(l => !IsConnected(l));
        throw new SimulationException($"{stuck} has not reconnected {_reconnectLimit.TotalSeconds} s after its peer restarted");
    }

    private void CheckReach()
    {
        var links = _world.RunningSenders.Where(l => IsConnected(l) && !l.UsesSecondPath).ToArray();
        if (_random.Next(3) > 0 || links.Length == 0 || IsLimited)
            return;
        new ReachPhase(_world, links[_random.Next(links.Length)], _random).Run();
        AwaitRecovery();
    }

    private long PathProbes() => _world.RunningSenders.Sum(l => l.Connection.Stats.PathProbes);

    private void ShutDown()
    {
        var links = _world.RunningSenders.Where(IsConnected).ToArray();
        var reported = links.Select(l => l.Account.Reported).ToArray();
        _world.Trace?.Note("all nodes shut down gracefully");
        foreach (var node in _world.RunningNodes)
            node.ShutDown();
        var bound = TimeSpan.FromSeconds(1) + _world.Places.Max(p => p.Plan.Settings.ShutdownFlushTimeout);
        if (!_world.RunUntil(() => links.All(l => l.IsOver), bound))
            throw new SimulationException($"{links.First(l => !l.IsOver)} does not close in {bound.TotalSeconds:f1} s");
        for (var i = 0; i < links.Length; i++)
        {
            if (links[i].Account.Reported != reported[i])
                throw new SimulationException($"{links[i]} reports undelivered messages in a graceful shutdown");
        }
    }

    private SimulationCounters Count()
    {
        var counters = _world.Counters;
        counters.Seeds = 1;
        counters.VirtualTime = TimeSpan.FromTicks((_world.Clock.NowNanos - MonotonicNanos.PerSecond) / 100);
        counters.Incarnations = _world.Places.Sum(p => p.Incarnations);
        foreach (var link in _world.Network.Links)
        {
            var of = link.Counters;
            counters.DatagramsArrived += of.Delivered;
            counters.DatagramsLost += of.Lost;
            counters.DatagramsOverflowed += of.Overflowed;
            counters.DatagramsCutOff += of.CutOff;
            counters.DatagramsTooLarge += of.TooLarge;
            counters.DatagramsDuplicated += of.Duplicated;
            counters.DatagramsReordered += of.Reordered;
            counters.DatagramsDamaged += of.Damaged;
        }
        foreach (var account in _world.Ledger.Accounts)
            counters.MessagesUndelivered += account.Link.Connection.Stats.MessagesUndelivered;
        return counters;
    }
}
