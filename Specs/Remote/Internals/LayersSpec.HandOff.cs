namespace ActorUdp.Specs.Remote;

// The rules within the folder HandOff.
public sealed partial class LayersSpec
{
    private static readonly Lazy<FileGraph> _handOff = new(() => new("Remote/HandOff"));

    [Fact]
    public void No_cycle_in_the_hand_off_has_more_than_eight_files()
    {
        var largest = _handOff.Value.FindLargestCycle();

        // A filter and its queue know each other, so the search must find a cycle.
        Assert.True(largest.Length is > 1 and <= LargestCycle, string.Join(", ", largest));
    }

    [Fact]
    public void No_part_of_the_hand_off_gets_the_object_that_has_all_parts() =>
        Assert.DoesNotContain(_handOff.Value.Uses, use => use.Used == "LosslessHandOff.cs");
}
