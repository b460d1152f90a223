using ActorUdp.Workbench.Bench.Subjects.Raw;
using FsCheck;
using FsCheck.Fluent;

namespace ActorUdp.Specs.Workbench.Bench;

public class RawLayoutSpec
{
    [Fact]
    public void What_is_packed_into_a_batch_is_counted_in_it_also_by_the_datagram() => Check.One(
        Config.QuickThrowOnFailure.WithMaxTest(300),
        Prop.ForAll(Gen.Choose(1, 1_398).ToArbitrary(), size =>
        {
            var layout = new RawLayout(size);
            var batch = new byte[layout.BatchLength];
            var perBatch = layout.Fill(batch, new byte[size]);
            return layout.BatchLength is > 0 and <= 65_507
                && layout.BatchLength % layout.DatagramLength == 0
                && RawLayout.Count(batch) == perBatch
                && RawLayout.Count(batch.AsSpan(0, layout.DatagramLength)) == layout.PerDatagram;
        }));

    [Fact]
    public void A_message_above_a_datagram_is_cut() => Assert.Equal(0, new RawLayout(1_399).PerDatagram);
}
