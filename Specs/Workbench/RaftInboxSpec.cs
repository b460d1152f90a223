using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Replicas;

namespace ActorUdp.Specs.Workbench;

/// <summary>The lab and the bench of replicas notice wrong messages.</summary>
public class RaftInboxSpec
{
    private static readonly BenchOptions _options = new() { Kind = BenchKind.Replicas };

    [Theory]
    [InlineData(0, 0, 0, 1, 2)]
    [InlineData(1, 0, 0, 0, 1)]
    [InlineData(0, 1, 0, 2, 3)]
    public void Duplicates_and_gaps_are_told_apart(long doubled, long disordered, params int[] indices)
    {
        var inbox = new RaftInbox(_options, new ArrivalTally());

        foreach (var index in indices)
            inbox.Add(Message((ulong)index));

        Assert.Equal((doubled, disordered, 0), (inbox.Doubled, inbox.Disordered, inbox.Damaged));
    }

    [Fact]
    public void Every_changed_byte_and_another_length_are_damage()
    {
        var inbox = new RaftInbox(_options, new ArrivalTally());

        for (var at = 0; at < _options.Size; at++)
        {
            var message = Message(0);
            message[at] ^= 1;
            inbox.Add(message);
        }
        inbox.Add(Message(0).AsSpan(..^1));

        Assert.Equal(_options.Size + 1, inbox.Damaged);
    }

    private static byte[] Message(ulong index)
    {
        var message = new byte[_options.Size];
        new RaftMessage(new RaftFields(0, 1, 2, 3, index, index), new RaftLoad(_options).Entry(0, index)).Write(message);
        return message;
    }
}
