using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Programs;

/// <summary>Where applications note their work. A process has one run at a time.</summary>
internal static class Jobs
{
    public static Recorder Recorder { get; set; } = null!;

    /// <summary>Returns a job that counts as lost unless it begins.</summary>
    public static Job Open(string key) => Recorder.Open(key);

    /// <summary>The job has had its first effect. It counts as half done unless it finishes.</summary>
    public static void Begin(Job job) => Recorder.Begin(job);

    public static void Finish(Job job) => Recorder.Finish(job);

    /// <summary>A job with a single step is done.</summary>
    public static void Do(Job job)
    {
        Begin(job);
        Finish(job);
    }

    /// <summary>Something was done after its user had cancelled it.</summary>
    public static void Unwanted() => Recorder.Count(Outcome.Unwanted, "work is done after its cancellation");
}
