using ActorUdp.TestKit;

namespace ActorUdp.Judge.Runs;

/// <summary>The requests of a run, and how long their callers wait.</summary>
internal sealed class Callers(SimulatedNetwork network, Recorder recorder)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(5);

    // For each recipient, when the requests were sent that neither got an answer nor were followed by one that did.
    private readonly Dictionary<string, Queue<TimeSpan>> _unanswered = [];

    public int Open { get; private set; }

    /// <summary>Call it in the caller's process.</summary>
    public void Ask(string name, ICanTell recipient, Job job)
    {
        var sentAt = network.Elapsed;
        if (!_unanswered.TryGetValue(name, out var waiting))
            _unanswered[name] = waiting = [];
        waiting.Enqueue(sentAt);
        Open++;
        recipient.Ask<Job>(job, _timeout).ContinueWith(OnEnded, TaskScheduler.Default);

        void OnEnded(Task<Job> answer)
        {
            Open--;
            if (answer.Exception is not null || answer.IsCanceled)
            {
                recorder.Count(Outcome.Timeouts, $"no answer from {name}");
                return;
            }
            while (waiting.TryPeek(out var earliest) && earliest <= sentAt)
                recorder.Measure(Outcome.Wait, network.Elapsed - waiting.Dequeue());
        }
    }

    /// <summary>Whether some recipients have answered, or were followed by an answer, up to the last second.</summary>
    public bool AreAnswered(Func<string, bool> includes) => _unanswered.All(
        recipient => !includes(recipient.Key) || !recipient.Value.TryPeek(out var since) || network.Elapsed - since < TimeSpan.FromSeconds(1));

    /// <summary>Whoever has no answer by now has waited from the first such request to the last one's timeout.</summary>
    public void Close()
    {
        foreach (var waiting in _unanswered.Values.Where(waiting => waiting.Count > 0))
            recorder.Measure(Outcome.Wait, waiting.Last() - waiting.Peek() + _timeout);
    }
}
