using ActorUdp.TestKit;
using ActorUdp.TestKit.Processes;

namespace ActorUdp.Judge.Runs;

/// <summary>Counts what goes wrong in a run, and tells the first cases of each kind. Only one thread at a time runs.</summary>
internal sealed class Recorder(SimulatedNetwork network)
{
    private readonly double[] _values = new double[Outcomes.All.Length];
    private readonly List<Entry> _jobs = [];
    private readonly Dictionary<string, int> _latest = [];

    public Callers Callers => field ??= new(network, this);

    /// <summary>Whether applications may begin further work.</summary>
    public bool IsOpen { get; set; }

    /// <summary>When a job has last begun or finished.</summary>
    public TimeSpan ProgressAt { get; private set; }

    public bool IsComplete => _jobs.TrueForAll(job => job.IsFinished);

    public double this[Outcome outcome] => _values[(int)outcome];

    // The actors of a crashed node still stop.
    private static bool IsOfEndedNode => NodeProcess.Current?.HasEnded == true;

    public Job Open(string key)
    {
        var job = new Job(key, _jobs.Count);
        _jobs.Add(new(job, network.Elapsed));
        return job;
    }

    public void Begin(Job job)
    {
        if (IsOfEndedNode)
            return;
        var entry = _jobs[job.Number];
        var latest = _latest.GetValueOrDefault(job.Key);
        if (entry.HasBegun)
            Count(Outcome.Repeated, $"job {job.Number} for {job.Key} begins again");
        else if (job.Number < latest)
            Count(Outcome.Overtaken, $"job {job.Number} for {job.Key} begins after job {latest}");
        _latest[job.Key] = Math.Max(latest, job.Number);
        entry.HasBegun = true;
        ProgressAt = network.Elapsed;
    }

    public void Finish(Job job)
    {
        if (IsOfEndedNode)
            return;
        var entry = _jobs[job.Number];
        if (entry.IsFinished)
            Count(Outcome.Repeated, $"job {job.Number} finishes again");
        entry.IsFinished = true;
        ProgressAt = network.Elapsed;
    }

    public void Count(Outcome outcome, string what)
    {
        _values[(int)outcome]++;
        network.Story.Add($"{outcome.Name()}: {what}", $"cases of {outcome.Name()}");
    }

    public void Measure(Outcome outcome, TimeSpan time) => _values[(int)outcome] = Math.Max(_values[(int)outcome], time.TotalSeconds);

    /// <summary>Call once, at the end.</summary>
    public Figures Close()
    {
        foreach (var entry in _jobs.Where(entry => !entry.IsFinished))
        {
            var what = $"job {entry.Job.Number} for {entry.Job.Key}, sent at {Outcomes.Format(entry.SentAt.TotalSeconds)} s";
            Count(entry.HasBegun ? Outcome.HalfDone : Outcome.Lost, what);
        }
        Callers.Close();
        _values[(int)Outcome.Twice] = network.Lives.Duplicates.Count(twice => !twice.IsDueToPause);
        return Figures.Of(outcome => _values[(int)outcome]);
    }

    private sealed record Entry(Job Job, TimeSpan SentAt)
    {
        public bool HasBegun { get; set; }

        public bool IsFinished { get; set; }
    }
}
