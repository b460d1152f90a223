using ActorUdp.Simulation.Network;
using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>
/// One run of a scenario. Any 12 seeds in a row cover three round trips (about 0.1, 2 and 20 ms), quiet and busy hosts, and few
/// or many flows. The path and the pauses depend on the seed alone, so all controllers meet the same ones.
/// </summary>
/// <param name="control">The congestion control of the senders; null: they use TCP.</param>
/// <param name="seed">Chooses the path.</param>
internal sealed class Trial(CongestionControl? control, int seed)
{
    private const int SmallSocket = 208 << 10;

    private readonly Random _draw = new((int)(seed * 2_654_435_761L % 1_000_003 * seed % int.MaxValue));
    private readonly List<Sender> _own = [];
    private double _starved;

    public int Seed => seed;

    public bool IsTcp => control is null;

    /// <summary>What a reader should know about this seed.</summary>
    public string? Remark { get; set; }

    public SharedPath Path { get; } = new(seed);

    public List<(Figure Figure, double Value)> Figures { get; } = [];

    private bool IsBusy => seed / 3 % 2 == 1;

    private bool IsMany => seed / 6 % 2 == 1;

    public double Draw(double least, double most) => least * Math.Pow(most / least, _draw.NextDouble());

    public bool OneIn(int cases) => _draw.Next(cases) == 0;

    /// <summary>A new run with the same draws, and with TCP in place of the senders.</summary>
    public Trial WithTcp() => new(null, seed);

    public Trial With(Action<SharedPath> change)
    {
        change(Path);
        return this;
    }

    /// <summary>All processes run for 1 ms on average, and then wait 0.5 to 3 ms on average for a processor.</summary>
    public Trial Starved() => With(_ => _starved = Draw(0.5, 3));

    /// <summary>A round trip between those that the seeds usually cover.</summary>
    public Trial InDataCenter() => With(path => path.Rtt = Ms(Draw(0.25, 1.25)));

    public Trial Far() => Link(Draw(256e3, 1e6), 50, Draw(6e6, 18e6));

    /// <summary>A link with a queue in bytes, a round trip in milliseconds, and a rate in bytes per second.</summary>
    public Trial Link(double queue, double? rtt = null, double? rate = null)
    {
        Path.Rtt = Ms(rtt ?? (seed % 3) switch { 0 => 0.1, 1 => 2, _ => 20 } * Draw(0.8, 1.25));
        (Path.Rate, Path.Queue, Path.Receiver) = (rate ?? Draw(12e6, 32e6), queue, NewHost());
        Path.ShaperBurst = IsBusy && rate is null ? Ms(1) : 0;
        return this;
    }

    public Trial Policed(double bucketSeconds, double leastRate = 5e6, double mostRate = 30e6)
    {
        var (rate, countsPackets) = (Draw(leastRate, mostRate), _draw.Next(3) == 0);
        rate /= countsPackets ? Packet.FullSize : 1;
        Path.Policer = new Policer(rate, rate * bucketSeconds, countsPackets);
        return Link(4e6, rate: 250e6);
    }

    public void Alone(double warmUp = 2, double seconds = 4)
    {
        AddOwn();
        Report(Measure(warmUp, seconds));
    }

    /// <summary>A transfer on a path that is too slow for many requests.</summary>
    public void Trickle()
    {
        AddOwn().AskInterval = Ms(500);
        var period = Measure(3, 30);
        Figures.AddRange((Figure.Rate, period.Own[0]), (Figure.Dropped, Dropped()));
    }

    public void BesideTcp(bool afterwards = false, double seconds = 10)
    {
        var (count, isFirst) = (IsMany && Path.Policer is null ? 4 : 1, _draw.Next(2) == 0);
        if (isFirst)
        {
            AddOwn();
            Path.Run(seconds / 10);
        }
        var flows = Enumerable.Range(0, count).Select(_ => new KernelFlow(Path)).ToList();
        Path.Flows.AddRange(flows);
        if (!isFirst)
        {
            Path.Run(seconds / 10);
            AddOwn();
        }
        var period = Measure(0.3 * seconds, seconds);
        Figures.AddRange((Figure.Share, period.Own[0] * (count + 1)), (Figure.TcpShare, period.Others / count * (count + 1)));
        if (!afterwards)
            return;
        flows.ForEach(flow => flow.IsStopped = true);
        period = Measure(5, 2);
        Figures.AddRange((Figure.RateAfterwards, period.Own[0]), (Figure.WaitAfterwards, period.Wait));
    }

    /// <summary>Four TCP connections use the path for 150 ms during a transfer. The measurement begins when they end.</summary>
    public void AfterTcpBurst()
    {
        AddOwn();
        Path.Run(2);
        var flows = Enumerable.Range(0, 4).Select(_ => new KernelFlow(Path)).ToList();
        Path.Flows.AddRange(flows);
        Path.Run(0.15);
        flows.ForEach(flow => flow.IsStopped = true);
        Figures.Add((Figure.RateAfterwards, Measure(0, 1.5).Own[0]));
    }

    public void Senders()
    {
        Path.Receiver.Buffer = SmallSocket;
        var apart = _draw.Next(2) == 0 ? 0 : Draw(0.01, 0.3);
        for (var i = 0; i < (IsMany ? 8 : 2); i++, Path.Run(apart))
            AddOwn();
        var period = Measure(3, 8);
        Report(period);
        Figures.Add((Figure.Slowest, period.Own.Min() / period.Own.Max()));
    }

    /// <summary>Many transfers, and four TCP connections beside them.</summary>
    public void Crowd(int senders)
    {
        const int Neighbours = 4;
        for (var i = 0; i < senders; i++)
            AddOwn().AskInterval = Ms(500);
        for (var i = 0; i < Neighbours; i++)
            Path.Flows.Add(new KernelFlow(Path));
        var client = new ThinFlow(Path);
        Path.Flows.Add(client);
        var period = Measure(8, 12);
        Figures.Add((Figure.ClientDropped, 100.0 * client.Dropped / client.Offered));
        Figures.Add((Figure.Rate, period.Own.Sum() + period.Others));
        Figures.Add((Figure.Dropped, Dropped()));
        Figures.Add((Figure.TcpShare, period.Others / Neighbours * (senders + Neighbours)));
        Figures.Add((Figure.Slowest, (double)_own.Min(flow => flow.Offered) / _own.Max(flow => flow.Offered)));
    }

    /// <summary>After a pause in seconds, all senders send their large messages at once. That happens six times.</summary>
    public void Bursts(int senders, int messages, double pause)
    {
        for (var i = 0; i < senders; i++)
            AddOwn();
        _own.ForEach(flow => flow.Wanted = 0);
        var ideal = 1e9 * senders * messages * Sender.Large / ConnectionFlow.Payload / Path.Rate + Path.Rtt / 2;
        var times = new long[6];
        for (var i = 0; i < times.Length; i++)
            times[i] = TimeOfBurst(messages, pause);
        Figures.AddRange(
            (Figure.First, ideal / times[0]), (Figure.Later, ideal / times.Skip(1).Average()), (Figure.Dropped, Dropped()));
    }

    /// <summary>
    /// All senders answer at once, again and again. The receiver has a small socket, and little processor time.
    /// </summary>
    public void Gather(int senders)
    {
        Path.Receiver = new Host(() => (0.2, 0.8)) { Buffer = 2 * SmallSocket };
        for (var i = 0; i < senders; i++)
        {
            var flow = AddOwn();
            flow.Wanted = 0;
            flow.AskInterval = Ms(500);
        }
        const int Times = 20;
        TimeOfBursts(Times);
        Path.Flows.ForEach(flow => flow.ResetCounters());
        Figures.Add((Figure.Wait, TimeOfBursts(Times) / 1e6));
        Figures.Add((Figure.Dropped, Dropped()));

        double TimeOfBursts(int count) => Enumerable.Range(0, count).Average(_ => TimeOfBurst(messages: 1, pause: 0.02));
    }

    /// <summary>The receiver pauses for so many of each 100 ms, as in a container with a processor limit.</summary>
    public void Throttled(double pause) => Paused(_ => (100 - pause, pause));

    /// <summary>The rate refers to the time in which the receiver runs, so a large buffer can make it exceed 1.</summary>
    public void Paused(Func<Random, (double Run, double Pause)> pauses)
    {
        var random = new Random(_draw.Next());
        Path.Receiver = new Host(() => pauses(random)) { Buffer = IsMany ? SmallSocket : 4 << 20 };
        AddOwn();
        Path.Run(2);
        var before = Path.Receiver.Paused;
        var rate = Measure(0, 6).Own[0] / (1 - (Path.Receiver.Paused - before) / 6e9);
        Figures.AddRange((Figure.Rate, rate), (Figure.Dropped, Dropped()));
    }

    /// <summary>The path changes during a transfer. The measurement begins 3 s later.</summary>
    public void Changed(Action<SharedPath> change)
    {
        AddOwn();
        Path.Run(Draw(2, 3));
        change(Path);
        Report(Measure(3, 3));
    }

    /// <summary>Adds a sender. The first one also sends requests.</summary>
    public Sender AddOwn()
    {
        Sender sender = control is { } own
            ? new ConnectionFlow(Path, own, NewHost())
            : new KernelFlow(Path, NewHost(), Path.Receiver);
        Path.Flows.Add(sender);
        _own.Add(sender);
        if (_own.Count == 1)
            sender.Ask();
        return sender;
    }

    private long TimeOfBurst(int messages, double pause)
    {
        Path.Run(pause);
        var start = Path.Now;
        _own.ForEach(flow => flow.Add(messages));
        while (_own.Exists(flow => flow.Arrived < flow.Wanted) && Path.Now - start < Ms(20_000))
            Path.Run(0.0002);
        return Path.Now - start;
    }

    // A busy host waits for a processor every 20 ms on average: for up to 2 ms, and one time in ten for up to 12 ms.
    private Host NewHost()
    {
        var random = new Random(_draw.Next());
        if (_starved > 0)
            return new Host(() => (Exponential(1), Exponential(_starved)));
        return new Host(IsBusy ? () => (Exponential(20), random.NextDouble() * (random.Next(10) == 0 ? 12 : 2)) : null);

        double Exponential(double mean) => -mean * Math.Log(1 - random.NextDouble());
    }

    private Period Measure(double warmUp, double seconds)
    {
        Path.Run(warmUp);
        Path.Flows.ForEach(flow => flow.ResetCounters());
        _own[0].Latencies.Clear();
        Path.Run(seconds);
        var waits = _own[0].Latencies.Concat(_own[0].Asked.Select(at => Path.Now - at)).Order().ToList();
        var wait = (waits[(int)(0.99 * waits.Count)] - Path.Rtt / 2) / 1e6;
        return new Period([.. _own.Select(Share)], Path.Flows.Except(_own).Sum(Share), wait);

        double Share(Flow flow) => flow.Delivered / seconds / Path.Capacity;
    }

    private double Dropped() => 100.0 * _own.Sum(flow => flow.Dropped) / Math.Max(1, _own.Sum(flow => flow.Offered));

    private void Report(Period period) =>
        Figures.AddRange((Figure.Rate, period.Own.Sum()), (Figure.Dropped, Dropped()), (Figure.Wait, period.Wait));

    private sealed record Period(double[] Own, double Others, double Wait);
}
