using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Fuzz;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Specs.Workbench.Fuzz;

public sealed class FuzzRunSpec : IDisposable
{
    private const string Invariant = "a length is not above what there is";

    // The shortest input that reveals the bug of a broken target, with zeros elsewhere.
    private static readonly byte[] _smallest = [0x55, 0, 0x41];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_short_run_over_every_target_is_clean()
    {
        // CorpusSpec and `actorudp fuzz` check the processor time.
        FuzzTarget[] targets = [.. FuzzTargets.All.Select(target => target with { TimeBound = TimeSpan.MaxValue })];

        var result = await Run(Fuzzing(targets) with { Seed = SpecSeed.Value, CasesEach = 1_500 });

        Assert.True(result.Failure is null, $"seed {result.Seed}: {result.Failure}");
        Assert.All(result.Targets, t => Assert.Equal(2 * 1_500, t.Cases));
        Assert.All(result.Targets, t => Assert.True(t.Outcomes.Count > 1, $"{t.Name} has one outcome only"));
    }

    [Fact]
    public async Task Each_target_gets_inputs_however_short_the_time_is()
    {
        FuzzTarget[] targets = [.. FuzzTargets.All.Select(target => target with { TimeBound = TimeSpan.MaxValue })];

        var result = await Run(Fuzzing(targets) with { Duration = TimeSpan.FromMilliseconds(1) });

        Assert.All(result.Targets, t => Assert.True(t.Cases > 0, $"{t.Name} got no input"));
    }

    [Fact]
    public async Task A_bug_is_found_minimized_and_written_to_a_file_in_the_same_way_for_a_seed()
    {
        var run = Fuzzing(Broken(() => Must.Hold(false, Invariant))) with { Workers = 1 };

        var failure = (await Run(run)).Failure!;

        Assert.Equal(("broken", Invariant), (failure.Target, failure.Invariant));
        Assert.Equal(_smallest, Assert.Single(Corpus.Read(failure.File)).Bytes);
        Assert.Equal(failure.Case, (await Run(run)).Failure!.Case);
    }

    [Fact]
    public void Exceptions_allocations_and_processor_time_are_bugs()
    {
        Assert.Equal("no exception (FormatException)", Check(() => throw new FormatException()));
        Assert.Equal("an input allocates no more than the bound", Check(() => GC.KeepAlive(new byte[16])));
        Assert.Equal("an input takes no more processor time than the bound", Check(() =>
        {
            for (var end = ThreadTime.Now + TimeSpan.FromMilliseconds(40); ThreadTime.Now < end;)
                Thread.SpinWait(100);
        }));
    }

    [Fact]
    public void Time_that_the_thread_does_not_run_counts_only_where_processor_time_is_not_known() =>
        Assert.Equal(OperatingSystem.IsLinux(), Check(() => Thread.Sleep(40)) is null);

    [Fact]
    public async Task Discoveries_are_added_to_the_corpus_and_few()
    {
        var target = FuzzTargets.All.Single(t => t.Name == "envelope");

        var result = await Run(Fuzzing(target) with { CasesEach = 2_000, CorpusFile = _folder["corpus.txt"] });

        byte[][] added = [.. Corpus.Read(_folder["corpus.txt"]).Select(input => input.Bytes)];
        Assert.InRange(added.Length, 1, 200);
        Assert.Equal(added.Length, result.Targets[0].Written);
        Assert.Empty(Corpus.ChooseNew(target, added, added));
    }

    [Fact]
    public async Task An_interrupt_ends_a_run_and_what_was_counted_stays()
    {
        using var interrupt = new CancellationTokenSource();

        var result = await Fuzzing(Broken(interrupt.Cancel) with { AllocationBound = long.MaxValue })
            .RunAsync(SilentProgress.Instance, interrupt.Token);

        Assert.Equal("Interrupted", result.Status);
        Assert.True(result.Inputs > 0);
    }

    // A decoder with a bug that only two certain bytes reveal.
    private static FuzzTarget Broken(Action bug) => new("broken", random => random.Bytes(random.Next(64)), (input, trail) =>
    {
        trail.Count(input is [0x55, _, _, ..] ? "Half" : "Other");
        if (input is [0x55, _, 0x41, ..])
            bug();
    }, AllocationBound: 0);

    private static string? Check(Action bug) => Broken(bug).Check(_smallest, new FuzzTrail())?.Invariant;

    private static Task<FuzzResult> Run(FuzzRun run) => run.RunAsync(SilentProgress.Instance, CancellationToken.None);

    private FuzzRun Fuzzing(params FuzzTarget[] targets) =>
        new(Seed: 1, TimeSpan.FromMinutes(10), targets, _folder["failures"]) { Workers = 2 };
}
