using ActorUdp.TestKit;
using ActorUdp.TestKit.Outcomes;

namespace ActorUdp.Judge.Runs;

/// <summary>The requests of a run, and how long their callers wait.</summary>
internal sealed class Callers(SimulatedNetwork network, Recorder recorder, TimeSpan timeout)
{
    // For each recipient, when the requests were sent that neither got an answer nor were followed by one that did.
    private readonly Dictionary<string, Queue<TimeSpan>> _unanswered = [];
    private readonly Waits _waits = new();

    public int Open { get; private set; }

    /// <summary>Call it in the caller's process.</summary>
    /// <param name="name">Names the recipient.</param>
    /// <param name="recipient">Gets the job.</param>
    /// <param name="job">The request.</param>
    /// <param name="ended">Learns whether there was an answer.</param>
    public void Ask(string name, ICanTell recipient, Job job, Action<bool>? ended = null)
    {
        var sentAt = OnSent(name);
        Open++;
        recipient.Ask<Job>(job, timeout).ContinueWith(OnEnded, TaskScheduler.Default);

        void OnEnded(Task<Job> answer)
        {
            Open--;
            var isAnswered = answer.Exception is null && !answer.IsCanceled;
            if (isAnswered)
            {
                OnAnswered(name, sentAt);
            }
            else
            {
                recorder.Count(Outcome.Timeouts, $"no answer from {name}");
                recorder.GiveUp(job);
            }
            ended?.Invoke(isAnswered);
        }
    }

    /// <summary>Returns the time of the request, for <see cref="OnAnswered"/>.</summary>
    public TimeSpan OnSent(string name)
    {
        if (!_unanswered.TryGetValue(name, out var waiting))
            _unanswered[name] = waiting = [];
        waiting.Enqueue(network.Elapsed);
        return network.Elapsed;
    }

    public void OnAnswered(string name, TimeSpan sentAt)
    {
        var waiting = _unanswered[name];
        while (waiting.TryPeek(out var earliest) && earliest <= sentAt)
            _waits.Add(waiting.Dequeue(), network.Elapsed);
    }

    /// <summary>Whether some recipients have answered, or were followed by an answer, up to the last second.</summary>
    public bool AreAnswered(Func<string, bool> includes) => _unanswered
        .Where(recipient => includes(recipient.Key) && recipient.Value.Count > 0)
        .All(recipient => network.Elapsed - recipient.Value.Peek() < Waits.Normal);

    /// <summary>Whoever has no answer by now has waited from the first such request to the last one's timeout.</summary>
    public void Close()
    {
        foreach (var waiting in _unanswered.Values.Where(waiting => waiting.Count > 0))
            _waits.Add(waiting.Peek(), waiting.Last() + timeout);
        var outages = _waits.Outages(pause: TimeSpan.Zero);
        recorder.Measure(Outcome.Wait, _waits.Longest.TotalSeconds);
        recorder.Measure(Outcome.Outage, TimeSpan.FromTicks(outages.Sum(outage => (outage.To - outage.From).Ticks)).TotalSeconds);
    }
}
