using ActorUdp.TestKit;
using ActorUdp.TestKit.Processes;

namespace ActorUdp.Judge.Runs;

/// <summary>Counts what goes wrong in a run, and tells the first cases of each kind. Only one thread at a time runs.</summary>
internal sealed class Recorder(SimulatedNetwork network, TimeSpan timeout)
{
    private static readonly TimeSpan _muchLater = TimeSpan.FromSeconds(5);

    private readonly double[] _values = new double[Outcomes.All.Length];
    private readonly List<Entry> _jobs = [];

    // Of the jobs that have begun: the last number of each sender, and the last time of sending.
    private readonly Dictionary<(string Key, string? Sender), int> _latestNumbers = [];
    private readonly Dictionary<string, TimeSpan> _latestTimes = [];

    public Callers Callers => field ??= new(network, this, timeout);

    /// <summary>Whether applications may begin further work.</summary>
    public bool IsOpen { get; set; }

    /// <summary>When a job has last begun or finished.</summary>
    public TimeSpan ProgressAt { get; private set; }

    public bool IsComplete => _jobs.TrueForAll(job => job.IsFinished);

    public double this[Outcome outcome] => _values[(int)outcome];

    // The actors of a crashed node still stop.
    private static bool IsOfEndedNode => NodeProcess.Current?.HasEnded == true;

    /// <param name="key">Its entity.</param>
    /// <param name="sender">Only jobs of the same sender must keep their order.</param>
    /// <param name="isRedelivered">Whether it may arrive several times, and in any order.</param>
    public Job Open(string key, string? sender = null, bool isRedelivered = false)
    {
        var job = new Job(key, _jobs.Count);
        _jobs.Add(new(job, network.Elapsed, sender, isRedelivered));
        return job;
    }

    /// <summary>The caller no longer waits for the answer.</summary>
    public void GiveUp(Job job)
    {
        // The requests of bystanders aren't opened.
        if (_jobs.ElementAtOrDefault(job.Number) is { } entry && entry.Job.Key == job.Key)
            entry.IsGivenUp = true;
    }

    public void Begin(Job job)
    {
        if (IsOfEndedNode)
            return;
        var entry = _jobs[job.Number];
        if (entry.IsGivenUp)
            Count(Outcome.Useless, $"job {job.Number} for {job.Key} begins after its caller has given up");
        if (entry.HasBegun)
            Count(entry.IsRedelivered ? Outcome.Useless : Outcome.Repeated, $"job {job.Number} for {job.Key} begins again");
        if (!entry.IsRedelivered)
            CheckOrder(job, entry);
        entry.HasBegun = true;
        ProgressAt = network.Elapsed;
    }

    public void Finish(Job job)
    {
        if (IsOfEndedNode)
            return;
        var entry = _jobs[job.Number];
        if (entry.IsFinished && !entry.IsRedelivered)
            Count(Outcome.Repeated, $"job {job.Number} finishes again");
        entry.IsFinished = true;
        ProgressAt = network.Elapsed;
    }

    public void Count(Outcome outcome, string what)
    {
        _values[(int)outcome]++;
        network.Story.Add($"{outcome.Name()}: {what}", $"cases of {outcome.Name()}");
    }

    /// <summary>The outcome is the largest of its values.</summary>
    public void Measure(Outcome outcome, double value) => _values[(int)outcome] = Math.Max(_values[(int)outcome], value);

    /// <summary>Call once, at the end.</summary>
    public Figures Close()
    {
        foreach (var entry in _jobs.Where(entry => !entry.IsFinished))
        {
            var what = $"job {entry.Job.Number} for {entry.Job.Key}, sent at {Outcomes.Format(entry.SentAt.TotalSeconds)} s";
            Count(entry.HasBegun ? Outcome.HalfDone : Outcome.Lost, what);
        }
        Callers.Close();
        _values[(int)Outcome.Twice] = network.Lives.RanTwice;
        return Figures.Of(outcome => _values[(int)outcome]);
    }

    private void CheckOrder(Job job, Entry entry)
    {
        var latestNumber = _latestNumbers.GetValueOrDefault((job.Key, entry.Sender));
        if (job.Number >= latestNumber)
            _latestNumbers[(job.Key, entry.Sender)] = job.Number;
        else if (!entry.HasBegun)
            Count(Outcome.Overtaken, $"job {job.Number} for {job.Key} begins after job {latestNumber}");

        var latestTime = _latestTimes.GetValueOrDefault(job.Key);
        if (entry.SentAt >= latestTime)
            _latestTimes[job.Key] = entry.SentAt;
        else if (latestTime - entry.SentAt > _muchLater)
            Count(Outcome.Overwritten, $"job {job.Number} for {job.Key} begins after one that was sent much later");
    }

    private sealed record Entry(Job Job, TimeSpan SentAt, string? Sender, bool IsRedelivered)
    {
        public bool IsGivenUp { get; set; }

        public bool HasBegun { get; set; }

        public bool IsFinished { get; set; }
    }
}
