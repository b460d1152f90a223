using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Streams;

public class IncomingStreamSpec
{
    private const uint Window = 1 << 20;

    private static readonly StreamFrame.Offer _offer =
        new(Guid.NewGuid(), 1, Guid.NewGuid(), StreamFrame.Offer.UnknownLength, "name", default);

    private readonly IncomingStream _stream = new(_offer, Window);

    [Fact]
    public void The_offer_is_answered_when_the_content_can_be_stored()
    {
        Assert.Null(_stream.PollFrame());

        _stream.OnOpened(100);

        Assert.Equal(new StreamFrame.Accept(_offer.Id, 1, 100, 100, Window), _stream.PollFrame());
        Assert.Null(_stream.PollFrame());
    }

    [Fact]
    public void Only_new_bytes_of_a_repeated_chunk_are_stored()
    {
        Open();

        Assert.Equal(100, _stream.OnChunk(0, 100));
        Assert.Equal(0, _stream.OnChunk(0, 100));
        Assert.Equal(30, _stream.OnChunk(50, 80));
        Assert.Equal(130, _stream.Received);
    }

    [Fact]
    public void Missing_bytes_are_reported_once_until_the_stream_is_offered_again()
    {
        Open();
        _stream.OnChunk(0, 100);

        Assert.Equal(0, _stream.OnChunk(200, 100));
        Assert.Equal(0, _stream.OnChunk(300, 100));
        Assert.Equal(new StreamFrame.OfferAgain(_offer.Id), _stream.PollFrame());
        Assert.Null(_stream.PollFrame());

        _stream.OnFrame(new StreamFrame.Query(_offer.Id, 0));
        Assert.Equal(new StreamFrame.OfferAgain(_offer.Id), _stream.PollFrame());

        _stream.OnFrame(_offer with { Attempt = 2 });
        Assert.Equal(new StreamFrame.Accept(_offer.Id, 2, 100, 0, Window), _stream.PollFrame());
        Assert.Equal(100, _stream.OnChunk(100, 100));
    }

    [Fact]
    public void The_stream_is_complete_when_all_bytes_are_stored()
    {
        Open();
        _stream.OnChunk(0, 100);
        _stream.OnFrame(Finish(100));
        Assert.False(_stream.IsComplete);

        _stream.OnStored(100);

        Assert.True(_stream.IsComplete);
        _stream.Complete();
        Assert.Equal(new StreamFrame.Completed(_offer.Id), _stream.PollFrame());
    }

    [Fact]
    public void The_final_answer_is_repeated_for_senders_that_have_not_received_it()
    {
        Open();
        _stream.Refuse(StreamRefusal.DiskFull, "full");
        Assert.IsType<StreamFrame.Refuse>(_stream.PollFrame());
        Assert.Null(_stream.PollFrame());

        _stream.OnFrame(new StreamFrame.Query(_offer.Id, 0));
        Assert.IsType<StreamFrame.Refuse>(_stream.PollFrame());
        _stream.OnChunk(0, 1);
        Assert.IsType<StreamFrame.Refuse>(_stream.PollFrame());
    }

    [Fact]
    public void An_end_before_all_bytes_have_arrived_means_that_some_were_lost()
    {
        Open();
        _stream.OnChunk(0, 100);

        _stream.OnFrame(Finish(101));

        Assert.Equal(new StreamFrame.OfferAgain(_offer.Id), _stream.PollFrame());
        Assert.False(_stream.IsComplete);
    }

    [Fact]
    public void A_query_shows_that_the_last_bytes_were_lost()
    {
        Open();
        _stream.OnChunk(0, 100);

        _stream.OnFrame(new StreamFrame.Query(_offer.Id, 100));
        Assert.Equal(new StreamFrame.Progress(_offer.Id, 0), _stream.PollFrame());
        _stream.OnFrame(new StreamFrame.Query(_offer.Id, 101));

        Assert.Equal(new StreamFrame.OfferAgain(_offer.Id), _stream.PollFrame());
    }

    [Fact]
    public void A_repeated_end_is_answered()
    {
        Open();
        _stream.OnChunk(0, 100);
        _stream.OnFrame(Finish(100));
        Assert.Null(_stream.PollFrame());

        _stream.OnFrame(Finish(100));

        Assert.Equal(new StreamFrame.Progress(_offer.Id, 0), _stream.PollFrame());
    }

    [Fact]
    public void A_sender_that_exceeds_the_window_is_refused()
    {
        Open();
        Assert.Equal((int)Window, _stream.OnChunk(0, (int)Window));

        Assert.Equal(0, _stream.OnChunk(Window, 1));

        Assert.Equal(StreamRefusal.ProtocolViolation, Assert.IsType<StreamFrame.Refuse>(_stream.End).Reason);
    }

    [Fact]
    public void A_sender_that_exceeds_the_offered_length_is_refused()
    {
        var stream = new IncomingStream(_offer with { Length = 100 }, Window);
        stream.OnOpened(90);

        Assert.Equal(0, stream.OnChunk(90, 11));

        Assert.Equal(StreamRefusal.ProtocolViolation, Assert.IsType<StreamFrame.Refuse>(stream.End).Reason);
    }

    [Fact]
    public void A_sender_that_ends_before_the_offered_length_is_refused()
    {
        var stream = new IncomingStream(_offer with { Length = 100 }, Window);
        stream.OnOpened(90);

        stream.OnFrame(Finish(90));

        Assert.Equal(StreamRefusal.ProtocolViolation, Assert.IsType<StreamFrame.Refuse>(stream.End).Reason);
    }

    [Fact]
    public void Progress_is_reported_for_each_eighth_of_the_window()
    {
        Open();
        _stream.OnChunk(0, (int)Window);
        var reports = 0;
        for (var i = 0; i < 64; i++)
        {
            _stream.OnStored((int)Window / 64);
            reports += _stream.PollFrame() is StreamFrame.Progress ? 1 : 0;
        }
        Assert.Equal(8, reports);
    }

    [Fact]
    public void Content_that_is_discarded_is_received_again_from_the_beginning()
    {
        _stream.OnOpened(100);
        _stream.PollFrame();

        _stream.OnDiscarded();
        Assert.Equal(new StreamFrame.OfferAgain(_offer.Id), _stream.PollFrame());
        _stream.OnFrame(_offer with { Attempt = 2 });
        _stream.OnOpened(0);

        Assert.Equal(new StreamFrame.Accept(_offer.Id, 2, 0, 0, Window), _stream.PollFrame());
    }

    private static StreamFrame.Finish Finish(long length) => new(_offer.Id, length, new byte[StreamFrame.HashLength]);

    private void Open()
    {
        _stream.OnOpened(0);
        _stream.PollFrame();
    }
}
