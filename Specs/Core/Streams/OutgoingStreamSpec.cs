using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Streams;

public class OutgoingStreamSpec
{
    private const long Length = 5_000_000;
    private const uint Window = 1 << 20;

    private static readonly TimeSpan _giveUp = TimeSpan.FromSeconds(30);
    private static readonly byte[] _hash = [.. Enumerable.Range(0, StreamFrame.HashLength).Select(i => (byte)i)];

    private readonly OutgoingStream _stream;
    private MonotonicNanos _now = new(1_000);

    public OutgoingStreamSpec() =>
        _stream = new OutgoingStream(Guid.NewGuid(), Guid.NewGuid(), "name", Length, default, _giveUp, _now);

    [Fact]
    public void Nothing_is_sent_before_the_offer_is_accepted()
    {
        var offer = Assert.IsType<StreamFrame.Offer>(_stream.PollFrame(_now));

        Assert.Equal((1u, Length, "name"), (offer.Attempt, offer.Length, offer.Name));
        Assert.Equal(0, _stream.Room);
        Assert.Null(_stream.PollFrame(_now));
    }

    [Fact]
    public void The_window_limits_the_bytes_that_are_sent_but_not_stored()
    {
        Accept(0);
        Assert.Equal(Window, _stream.Room);

        _stream.OnSent(Window);
        Assert.Equal(0, _stream.Room);

        Receive(new StreamFrame.Progress(_stream.Id, 1_000));
        Assert.Equal(1_000, _stream.Room);
    }

    [Fact]
    public void A_receiver_cant_make_the_sender_keep_more_than_the_largest_window()
    {
        _stream.PollFrame(_now);

        Receive(new StreamFrame.Accept(_stream.Id, 1, 0, 0, uint.MaxValue));

        Assert.Equal(OutgoingStream.MaximumWindow, _stream.Room);
    }

    [Fact]
    public void The_end_carries_length_and_hash_and_waits_for_the_confirmation()
    {
        SendAll();

        var finish = Assert.IsType<StreamFrame.Finish>(_stream.PollFrame(_now));
        Assert.Equal(Length, finish.Length);
        Assert.Equal(_hash, finish.Hash.ToArray());
        Assert.Null(_stream.Outcome);

        Receive(new StreamFrame.Completed(_stream.Id));
        Assert.Equal((StreamStatus.Stored, Length), (_stream.Outcome!.Status, _stream.Stored));
    }

    [Fact]
    public void The_end_is_repeated_until_it_is_confirmed()
    {
        SendAll();
        Assert.IsType<StreamFrame.Finish>(_stream.PollFrame(_now));

        _now = _stream.NextTimeout;

        Assert.IsType<StreamFrame.Finish>(_stream.PollFrame(_now));
    }

    [Fact]
    public void A_query_contains_the_number_of_sent_bytes()
    {
        Accept(0);
        _stream.OnSent(1_000);

        _now = _stream.NextTimeout;

        Assert.Equal(new StreamFrame.Query(_stream.Id, 1_000), _stream.PollFrame(_now));
    }

    [Fact]
    public void A_confirmation_before_the_end_is_ignored()
    {
        Accept(0);

        Receive(new StreamFrame.Completed(_stream.Id));

        Assert.Null(_stream.Outcome);
    }

    [Fact]
    public void A_lost_stream_is_offered_again_and_continues_where_the_receiver_says()
    {
        Accept(0);
        _stream.OnSent(Window);

        Receive(new StreamFrame.OfferAgain(_stream.Id));
        Accept(300_000, attempt: 2);

        Assert.Equal((300_000, 300_000, (long)Window), (_stream.Position, _stream.Stored, _stream.Room));
    }

    [Fact]
    public void Offers_are_repeated_with_growing_delays_while_they_are_lost()
    {
        var delays = new List<double>();
        for (var i = 0; i < 8; i++)
        {
            Assert.IsType<StreamFrame.Offer>(_stream.PollFrame(_now));
            _stream.OnLost(_now);
            delays.Add((_stream.NextTimeout - _now).TotalMilliseconds);
            _now = _stream.NextTimeout;
        }
        Assert.Equal([0, 50, 100, 200, 400, 800, 1_000, 1_000], delays);
    }

    [Fact]
    public void An_answer_to_an_earlier_offer_is_ignored()
    {
        _stream.PollFrame(_now);
        _stream.OnLost(_now);
        _stream.PollFrame(_now);

        Receive(new StreamFrame.Accept(_stream.Id, 1, 0, 0, Window));

        Assert.Equal(0, _stream.Room);
    }

    [Fact]
    public void A_silent_receiver_is_asked_every_second_and_given_up_at_the_timeout()
    {
        Accept(0);
        var queries = 0;
        while (_stream.Outcome is null)
        {
            Assert.True(_stream.NextTimeout > _now);
            _now = _stream.NextTimeout;
            queries += _stream.PollFrame(_now) is StreamFrame.Query ? 1 : 0;
        }
        Assert.Equal((30, StreamStatus.Unreachable), (queries, _stream.Outcome.Status));
    }

    [Fact]
    public void A_receiver_that_wasnt_asked_isnt_given_up()
    {
        Accept(0);

        // Reading the content has taken that long.
        _now += 2 * _giveUp;

        Assert.IsType<StreamFrame.Query>(_stream.PollFrame(_now));
        Assert.Null(_stream.Outcome);
    }

    [Fact]
    public void A_receiver_whose_answer_to_the_offer_was_lost_gets_another_offer()
    {
        _stream.PollFrame(_now);
        _now += OutgoingStream.QueryInterval;
        Assert.IsType<StreamFrame.Query>(_stream.PollFrame(_now));

        Receive(new StreamFrame.Progress(_stream.Id, 0));

        Assert.IsType<StreamFrame.Offer>(_stream.PollFrame(_now));
    }

    [Theory]
    [InlineData(Length + 1, 0, Window)]
    [InlineData(10, 11, Window)]
    [InlineData(0, 0, 1)]
    public void Impossible_answers_end_the_stream(long offset, long stored, uint window)
    {
        _stream.PollFrame(_now);

        Receive(new StreamFrame.Accept(_stream.Id, 1, offset, stored, window));

        Assert.Equal(StreamStatus.Refused, _stream.Outcome!.Status);
    }

    [Fact]
    public void A_refusal_ends_the_stream_with_its_reason()
    {
        Accept(0);

        Receive(new StreamFrame.Refuse(_stream.Id, StreamRefusal.DiskFull, "full"));

        Assert.Equal(new StreamOutcome(StreamStatus.Refused, StreamRefusal.DiskFull, "full"), _stream.Outcome);
    }

    [Fact]
    public void Answers_for_other_streams_are_ignored()
    {
        Accept(0);

        Receive(new StreamFrame.Refuse(Guid.NewGuid(), StreamRefusal.DiskFull, "full"));

        Assert.Null(_stream.Outcome);
    }

    private void Receive(StreamFrame frame) => _stream.OnFrame(frame, _now);

    private void Accept(long offset, uint attempt = 1)
    {
        Assert.IsType<StreamFrame.Offer>(_stream.PollFrame(_now));
        Receive(new StreamFrame.Accept(_stream.Id, attempt, offset, offset, Window));
    }

    private void SendAll()
    {
        Accept(0);
        while (_stream.Position < Length)
        {
            _stream.OnSent(Math.Min(Length, _stream.Position + _stream.Room));
            Receive(new StreamFrame.Progress(_stream.Id, _stream.Position));
        }
        _stream.OnEnd(Length, _hash);
    }
}
