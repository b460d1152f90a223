using ActorUdp.Simulation.Network;

namespace ActorUdp.Simulation.Scoring;

/// <summary>What the flows of a <see cref="DrawnPath"/> have got. Rates are shares of the path's capacity.</summary>
/// <param name="Senders">The rate of all senders.</param>
/// <param name="Neighbours">The rate of their TCP neighbours.</param>
/// <param name="Evenness">The rate of the slowest sender, divided by that of the fastest.</param>
/// <param name="Dropped">The percentage of all packets that the path has dropped.</param>
internal sealed record Shares(double Senders, double Neighbours, double Evenness, double Dropped)
{
    public override string ToString() => $"senders {Senders:0.00}, neighbours {Neighbours:0.00}, slowest/fastest {Evenness:0.00}";
}

/// <summary>A path that nobody has chosen, with a number of senders and TCP neighbours. The seed draws all of it.</summary>
internal sealed class DrawnPath
{
    private readonly Trial _trial;
    private readonly SharedPath _path;
    private string _oddity = "";
    private int _senders;
    private int _neighbours;
    private int _reversed;

    // A fast link is watched for a shorter time.
    private double _timeScale = 1;

    /// <summary>Draws tail drop, RED, fq_codel or a policer, 0.3 to 100 ms, 2.5 to 15 MB/s, and up to 16 senders.</summary>
    public DrawnPath(Trial trial)
    {
        _trial = trial;
        _path = trial.Path;
        var rtt = trial.Draw(0.3, 100);
        var rate = trial.Draw(2.5e6, 15e6);
        _senders = (int)trial.Draw(1, 17);
        var queue = Math.Max(30e3, rate * trial.Draw(0.003, 0.1));
        var kind = trial.Seed % 4;
        if (kind == 3)
            _path.Policer = new Policer(rate, rate * trial.Draw(0.01, 1));
        trial.Link(kind switch { 3 => 4e6, 2 => 8e6, _ => queue }, rtt, kind == 3 ? 250e6 : rate);
        _path.Discipline = kind switch { 1 => Discipline.Red, 2 => Discipline.FqCodel, _ => Discipline.DropTail };
        _neighbours = (int)trial.Draw(1, 5);
    }

    /// <summary>The time between the starts of two senders, in seconds.</summary>
    public double Stagger { get; set; } = 0.05;

    /// <summary>Adds one of seven rarer conditions.</summary>
    public DrawnPath Harder()
    {
        switch (_trial.Seed % 7)
        {
            case 0:
                UseQueue(Discipline.Pie, _path.Capacity);
                break;
            case 1:
                UseQueue(Discipline.CoDel, _path.Capacity);
                break;
            case 2:
                var loss = _trial.Draw(0.0005, 0.05);
                _path.Loss = LossModel.Random(loss);
                _oddity = $", {loss:0.##%} loss";
                break;
            case 3:
                _path.IsTwoWay = true;
                _reversed = (int)_trial.Draw(1, 5);
                _oddity = $", {_reversed} on the way back";
                break;
            case 4:
                _trial.Starved().Link(_path.Queue, _path.Rtt / 1e6, _path.Rate);
                _oddity = ", busy hosts";
                break;
            case 5:
                _path.Policer = null;
                _trial.Link(_trial.Draw(256e3, 4e6), _trial.Draw(0.05, 1), 1.25e9);
                _timeScale = 0.04;
                break;
            default:
                _senders = 100;
                break;
        }
        return this;
    }

    /// <summary>Runs the path with the trial's senders.</summary>
    public Shares Play() => Play(AddSender, AddNeighbour, _path.Run);

    /// <summary>Starts the senders one by one, and then the neighbours. It measures for 16 s, after 8 s.</summary>
    /// <param name="addSender">Adds a flow to the path.</param>
    /// <param name="addNeighbour">The same for a neighbour.</param>
    /// <param name="run">Lets so many seconds pass.</param>
    public Shares Play(Action addSender, Action addNeighbour, Action<double> run)
    {
        for (var i = 0; i < _senders; i++)
        {
            addSender();
            run(Stagger * _timeScale);
        }
        for (var i = 0; i < _neighbours; i++)
            addNeighbour();
        for (var i = 0; i < _reversed; i++)
            _path.Flows.Add(new KernelFlow(_path) { IsReversed = true });
        run(8 * _timeScale);
        _path.Flows.ForEach(flow => flow.ResetCounters());
        var seconds = 16 * _timeScale;
        run(seconds);
        var rates = _path.Flows.ConvertAll(flow => flow.Delivered / seconds / _path.Capacity);
        var senders = rates[.._senders];
        var dropped = 100.0 * _path.Flows.Sum(flow => flow.Dropped) / _path.Flows.Sum(flow => flow.Offered);
        var evenness = senders.Min() / Math.Max(senders.Max(), double.Epsilon);
        return new(senders.Sum(), rates.Slice(_senders, _neighbours).Sum(), evenness, dropped);
    }

    public override string ToString()
    {
        var limit = _path.Policer is { } policer
            ? $"policer of {policer.Bucket / 1e3:0} kB"
            : $"{_path.Discipline} of {_path.Queue / 1e3:0} kB";
        return $"{limit}, {_path.Rtt / 1e6:0.0#} ms, {_path.Capacity / 1e6:0.0} MB/s, {_senders} + {_neighbours} flows{_oddity}";
    }

    private void AddSender() => _trial.AddOwn().AskInterval = SharedPath.Ms(500);

    private void AddNeighbour() => _path.Flows.Add(new KernelFlow(_path));

    private void UseQueue(Discipline discipline, double rate)
    {
        _path.Policer = null;
        _path.Discipline = discipline;
        _path.Rate = rate;
        _path.Queue = 1_000 * Packet.FullSize;
    }
}
