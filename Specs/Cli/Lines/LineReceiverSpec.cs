using System.Text;
using ActorUdp.Cli.Lines;
using ActorUdp.Specs.Cli.Support;

namespace ActorUdp.Specs.Cli.Lines;

public sealed class LineReceiverSpec : TestKit
{
    private const ulong Stream = 77;

    private readonly MemoryStream _printed = new();
    private readonly ReplyChannel _replies;

    public LineReceiverSpec()
        : base(ReplyChannel.Configuration) => _replies = new ReplyChannel(Sys, TestActor);

    [Fact]
    public async Task Lines_are_printed_unchanged_and_then_confirmed()
    {
        var receiver = Receiver();

        Tell(receiver, LineFrameKind.Begin, 0);
        await Confirmed(0);
        Tell(receiver, LineFrameKind.Line, 1, "one\r");
        Tell(receiver, LineFrameKind.Line, 2, "");
        Tell(receiver, LineFrameKind.Line, 3, "three");

        await Confirmed(3);
        Assert.Equal("one\r\n\nthree\n", Encoding.UTF8.GetString(_printed.ToArray()));
    }

    [Fact]
    public async Task A_stream_that_another_incarnation_began_is_not_continued()
    {
        var receiver = Receiver();

        Tell(receiver, LineFrameKind.Line, 5, "five");
        Tell(receiver, LineFrameKind.Line, 6, "six");
        Tell(receiver, LineFrameKind.Query, 0);

        Assert.Equal(LineFrameKind.Unknown, (await Answer()).Kind);
        Assert.Equal(LineFrameKind.Unknown, (await Answer()).Kind);
        Assert.Empty(_printed.ToArray());
    }

    [Fact]
    public async Task After_a_gap_nothing_more_is_printed()
    {
        var receiver = Receiver();
        Tell(receiver, LineFrameKind.Begin, 0);
        Tell(receiver, LineFrameKind.Line, 1, "one");
        await Confirmed(1);

        Tell(receiver, LineFrameKind.Line, 3, "three");
        var refused = await Answer();
        Tell(receiver, LineFrameKind.Line, 2, "two");

        Assert.Equal((LineFrameKind.Refuse, 1ul), (refused.Kind, refused.Number));
        Assert.Contains("line 2", Encoding.UTF8.GetString(refused.Bytes.Span), StringComparison.Ordinal);
        Assert.Equal(LineFrameKind.Unknown, (await Answer()).Kind);
        Assert.Equal("one\n", Encoding.UTF8.GetString(_printed.ToArray()));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_repeated_line_is_printed_once()
    {
        var receiver = Receiver();
        Tell(receiver, LineFrameKind.Begin, 0);
        Tell(receiver, LineFrameKind.Line, 1, "one");
        Tell(receiver, LineFrameKind.Line, 1, "one");
        Tell(receiver, LineFrameKind.Line, 2, "two");

        await Confirmed(2);
        Assert.Equal("one\ntwo\n", Encoding.UTF8.GetString(_printed.ToArray()));
    }

    [Fact]
    public async Task Without_an_output_lines_are_refused()
    {
        var receiver = Receiver(output: null);

        Tell(receiver, LineFrameKind.Begin, 0);

        Assert.Equal(LineFrameKind.Refuse, (await Answer()).Kind);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task After_an_error_of_the_output_no_line_is_confirmed()
    {
        var gone = new TaskCompletionSource<Exception>();
        var receiver = Receiver(new Broken(), gone.SetResult);
        Tell(receiver, LineFrameKind.Begin, 0);
        await Confirmed(0);

        Tell(receiver, LineFrameKind.Line, 1, "one");
        await gone.Task;
        Tell(receiver, LineFrameKind.Query, 0);

        var refused = await Answer();
        Assert.Equal((LineFrameKind.Refuse, 0ul), (refused.Kind, refused.Number));
    }

    protected override void AfterAll()
    {
        _replies.Dispose();
        base.AfterAll();
    }

    private IActorRef Receiver() => Receiver(_printed);

    private IActorRef Receiver(Stream? output, Action<Exception>? failed = null)
    {
        var outputFailed = failed ?? (_ => { });
        return Sys.ActorOf(Props.Create<LineReceiver>(output, outputFailed));
    }

    private void Tell(IActorRef receiver, LineFrameKind kind, ulong number, string line = "") =>
        receiver.Tell(_replies.Message(LineFrame.Encode(kind, Stream, number, Encoding.UTF8.GetBytes(line))));

    private async Task<LineFrame> Answer()
    {
        Assert.True(LineFrame.TryDecode((await ExpectMsgAsync<PeerMessage>()).Payload, out var frame));
        Assert.Equal(Stream, frame.Stream);
        return frame;
    }

    private async Task Confirmed(ulong number)
    {
        LineFrame frame;
        do
        {
            frame = await Answer();
            Assert.Equal(LineFrameKind.Confirm, frame.Kind);
        }
        while (frame.Number < number);
        Assert.Equal(number, frame.Number);
    }

    private sealed class Broken : MemoryStream
    {
        public override void Write(ReadOnlySpan<byte> buffer) => throw new IOException("Broken pipe");

        public override void Write(byte[] buffer, int offset, int count) => throw new IOException("Broken pipe");
    }
}
