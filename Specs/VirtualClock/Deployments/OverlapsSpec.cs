using Xunit.Abstractions;
using static ActorUdp.Specs.VirtualClock.Deployments.Change;

namespace ActorUdp.Specs.VirtualClock.Deployments;

/// <summary>Leaves that meet other changes, or a backlog. The first worker is the oldest one, and a is the leader.</summary>
[Trait("Category", "Slow")]
public sealed class OverlapsSpec(ITestOutputHelper output)
{
    [Theory]
    [InlineData(7)]
    [InlineData(11)]
    public async Task A_singleton_moves_at_once_if_its_host_leaves_behind_the_leader(int seed)
    {
        var overlap = new Overlap(["b", "c", "a", "d"], [new(0, Leave, "a"), new(0.5, Leave, "b")]) { SingletonStop = 5 };

        Assert.InRange((await Run(overlap, seed)).LongestGap, 0, 10);
    }

    [Fact]
    public async Task A_backlog_leaves_about_as_many_jobs_half_done_as_with_Akka_alone()
    {
        var overlap = new Overlap(["a", "b"], [new(0, Leave, "a")])
        {
            Write = 40,
            Backlog = new(Orders: 12, Await: 0, Child: 200, Lead: 50),
        };

        var ours = await Run(overlap, seed: 2);
        var akkas = await OverlapRun.Of(overlap, seed: 2, isAkkaAlone: true);

        // Each of the three entities on that node may begin one more job until its child's pace is known.
        Assert.InRange(ours.HalfDone, 0, akkas.HalfDone + 3);
    }

    [Theory]
    [InlineData(1_500, true, false, 2)]
    [InlineData(200, false, true, 4)]
    public async Task A_quick_entity_does_not_pile_up_jobs_at_slow_children(
        int child, bool hasManyChildren, bool waitsInField, int extra)
    {
        var backlog = new Backlog(Orders: 16, Await: 0, child, Lead: 50)
        {
            HasManyChildren = hasManyChildren,
            WaitsInField = waitsInField,
        };
        var overlap = new Overlap(["a", "b"], [new(0, Leave, "a")]) { Write = 20, Backlog = backlog };

        var ours = await Run(overlap, seed: 2);
        var akkas = await OverlapRun.Of(overlap, seed: 2, isAkkaAlone: true);

        // Each of the three entities on that node begins a few extra jobs until the pile shows.
        output.WriteLine($"ActorUdp: {ours}\nAkka alone: {akkas}");
        Assert.InRange(ours.HalfDone, 0, akkas.HalfDone + (3 * extra));
    }

    [Theory]
    [InlineData(8)]
    [InlineData(10)]
    public async Task Two_leaves_lose_no_request_for_remembered_entities(int seed)
    {
        var overlap = new Overlap(["a", "b", "c", "d", "e"], [new(0, Leave, "a"), new(0.5 + (seed / 16.0), Leave, "b")])
        {
            RemembersEntities = true,
        };

        Assert.Empty((await Run(overlap, seed)).Faults);
    }

    [Fact]
    public async Task A_leave_does_not_wait_for_the_singleton_of_a_crashed_host()
    {
        var overlap = new Overlap(["a", "b", "c", "d"], [new(0, Crash, "a"), new(24, Leave, "b")]);

        var ours = await Run(overlap, seed: 2);
        var akkas = await OverlapRun.Of(overlap, seed: 2, isAkkaAlone: true);

        Assert.InRange(ours.LongestStop, 0, akkas.LongestStop + 6);
    }

    private async Task<OverlapRun> Run(Overlap overlap, int seed)
    {
        var run = await OverlapRun.Of(overlap, seed);
        output.WriteLine(string.Join('\n', run.Log));
        return run;
    }
}
