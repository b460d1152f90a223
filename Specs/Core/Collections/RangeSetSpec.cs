using ActorUdp.Protocol;
using FsCheck;
using FsCheck.Fluent;

namespace ActorUdp.Specs.Core.Collections;

public class RangeSetSpec
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Random_operations_match_a_sorted_set()
    {
        Check.One(
            Config.QuickThrowOnFailure.WithReplay(SpecSeed.Value, SpecSeed.Gamma),
            Prop.ForAll<(byte Operation, byte Start, byte Length)[]>(MatchesModel));
    }

    [Fact]
    public void Adjacent_ranges_are_merged()
    {
        var set = new RangeSet();
        set.Add(10, 20);
        set.Add(30, 40);
        Assert.Equal(10, set.Add(20, 30));
        Assert.Equal(1, set.Count);
        Assert.Equal(new NumberRange(10, 40), set.First);
    }

    [Fact]
    public void Removal_can_split_a_range()
    {
        var set = new RangeSet();
        set.Add(0, 100);
        set.Remove(40, 60);
        Assert.Equal([new NumberRange(0, 40), new NumberRange(60, 100)], Ranges(set));
        Assert.Equal(80, set.Total);
    }

    [Fact]
    public void AddExcept_skips_numbers_of_the_other_set()
    {
        var except = new RangeSet();
        except.Add(10, 20);
        except.Add(30, 40);
        var set = new RangeSet();
        set.AddExcept(15, 50, except);
        Assert.Equal([new NumberRange(20, 30), new NumberRange(40, 50)], Ranges(set));
    }

    [Fact]
    public void A_set_of_stable_size_does_not_allocate()
    {
        var set = new RangeSet();
        void Cycle(int count)
        {
            for (var i = 0; i < count; i++)
            {
                set.Add(i * 10L, i * 10L + 5);
                if (set.Count > 5)
                    set.RemoveFirst();
            }
        }
        Cycle(1_000);
        set.Clear();
        var before = GC.GetAllocatedBytesForCurrentThread();
        Cycle(100_000);
        // Recompilation of the loop may allocate a little.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000);
    }

    private static bool MatchesModel((byte Operation, byte Start, byte Length)[] operations)
    {
        var set = new RangeSet();
        var other = new RangeSet();
        var model = new SortedSet<long>();
        var otherModel = new HashSet<long>();
        foreach (var (operation, start, length) in operations)
        {
            var numbers = Enumerable.Range(start, length % 40).Select(n => (long)n).ToArray();
            var end = start + numbers.Length;
            switch (operation % 4)
            {
                case 0:
                    var added = numbers.Count(n => !model.Contains(n));
                    if (set.Add(start, end) != added)
                        return false;
                    model.UnionWith(numbers);
                    break;
                case 1:
                    set.Remove(start, end);
                    model.ExceptWith(numbers);
                    break;
                case 2:
                    other.Add(start, end);
                    otherModel.UnionWith(numbers);
                    break;
                default:
                    set.AddExcept(start, end, other);
                    model.UnionWith(numbers.Where(n => !otherModel.Contains(n)));
                    break;
            }
            if (!AreEqual(set, model))
                return false;
        }
        return true;
    }

    private static bool AreEqual(RangeSet set, SortedSet<long> model)
    {
        var ranges = Ranges(set);
        var sorted = ranges.Zip(ranges.Skip(1)).All(pair => pair.First.End < pair.Second.Start);
        var numbers = ranges.SelectMany(range => Enumerable.Range((int)range.Start, (int)range.Length).Select(n => (long)n));
        return sorted && numbers.SequenceEqual(model) && set.Total == model.Count
            && Enumerable.Range(0, 300).All(n => set.Contains(n) == model.Contains(n));
    }

    private static NumberRange[] Ranges(RangeSet set) => [.. Enumerable.Range(0, set.Count).Select(i => set[i])];
}
