namespace ActorUdp.Workbench.Fuzz.Engine;

/// <summary>A broken invariant.</summary>
/// <param name="Invariant">What should hold: the same text for every input that breaks the same thing.</param>
/// <param name="Detail">All that is known: message and stack.</param>
internal sealed record Finding(string Invariant, string Detail);

/// <summary>A decoder or state machine that gets bytes from the network, and its invariants. Thread-safe.</summary>
/// <param name="Name">The name on the command line and in the corpus.</param>
/// <param name="Generate">Creates an input in the right format. Most fields are valid.</param>
/// <param name="Run">Gives any bytes to the code under test. Throws if an invariant is broken.</param>
/// <param name="AllocationBound">How many bytes an input may allocate after <see cref="FuzzTrail.Ready"/>.</param>
internal sealed record FuzzTarget(string Name, Func<Random, byte[]> Generate, Action<byte[], FuzzTrail> Run, long AllocationBound)
{
    private const int MeasuredRuns = 5;

    // Runs that exceed the limit a little are repeated until their sum is this many times the limit.
    private const int TimedBounds = 25;

    /// <summary>The maximum length of an input in bytes.</summary>
    public int MaximumLength { get; init; } = 2_048;

    /// <summary>
    /// How much processor time an input may take. This is many times the time of the slowest valid input. Limits below 10 ms
    /// would need many exact measurements, because the clock that is read first is coarse.
    /// </summary>
    public TimeSpan TimeBound { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Changes the first input a little, according to its format. It may use parts of the second one.</summary>
    public Func<byte[], byte[], Random, byte[]> Mutate { get; init; } = ByteMutator.Mutate;

    /// <summary>
    /// Runs an input. Checks that there is no exception, and that memory and processor time stay within the limits.
    /// </summary>
    public Finding? Check(byte[] input, FuzzTrail trail)
    {
        try
        {
            // The fastest clock. It advances every few milliseconds.
            var started = Environment.TickCount64;
            var allocated = Allocated(input, trail);
            var isLate = Environment.TickCount64 - started >= TimeBound.TotalMilliseconds;

            // The runtime and the trail sometimes allocate memory on this thread, too.
            for (var run = 0; run < MeasuredRuns && allocated > AllocationBound; run++)
                allocated = Allocated(input, trail);
            Must.BeAtMost(allocated, AllocationBound, "an input allocates no more than the bound");
            if (isLate)
                CheckTime(input, trail);
            return null;
        }
        catch (Exception e)
        {
            return new Finding((e as InvariantBrokenException)?.Invariant ?? $"no exception ({e.GetType().Name})", e.ToString());
        }
    }

    private long Allocated(byte[] input, FuzzTrail trail)
    {
        trail.Ready();
        Run(input, trail);
        return trail.Allocated;
    }

    // One run within the limit is enough. Others may include compilation, garbage collections or waiting times.
    private void CheckTime(byte[] input, FuzzTrail trail)
    {
        var time = TimeSpan.MaxValue;
        for (var total = TimeSpan.Zero; time > TimeBound && total < TimedBounds * TimeBound; total += time)
        {
            var started = ThreadTime.Now;
            Run(input, trail);
            time = ThreadTime.Now - started;
        }
        if (time > TimeBound)
            throw new InvariantBrokenException("an input takes no more processor time than the bound", $"{time} > {TimeBound}");
    }
}
