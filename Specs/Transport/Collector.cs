using System.Threading.Channels;

namespace ActorUdp.Specs.Transport;

/// <summary>Takes what an actor receives out of the actor world, in order, so that a spec can await it with a bound.</summary>
public sealed class Collector<T>
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(20);

    private readonly Channel<T> _received = Channel.CreateUnbounded<T>();

    public Collector(ActorSystem system) => Ref = system.ActorOf(Props.Create(() => new Sink(_received.Writer)));

    public IActorRef Ref { get; }

    /// <summary>Whether something has been received and not been taken yet.</summary>
    public bool HasMore => _received.Reader.TryPeek(out _);

    /// <summary>What is published to a system's event stream.</summary>
    public static Collector<T> Events(ActorSystem system)
    {
        var collector = new Collector<T>(system);
        system.EventStream.Subscribe(collector.Ref, typeof(T));
        return collector;
    }

    /// <summary>Fails if something has been received and not been taken yet, and names it.</summary>
    public void AssertNoMore()
    {
        if (_received.Reader.TryPeek(out var more))
            Assert.Fail($"Unexpected: {more}");
    }

    public async Task<T> Next()
    {
        using var late = new CancellationTokenSource(_timeLimit);
        try
        {
            return await _received.Reader.ReadAsync(late.Token);
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"No {typeof(T).Name} within {_timeLimit}.");
        }
    }

    public async Task<TWanted> Next<TWanted>()
        where TWanted : T
    {
        while (true)
        {
            if (await Next() is TWanted wanted)
                return wanted;
        }
    }

    private sealed class Sink : UntypedActor
    {
        private readonly ChannelWriter<T> _writer;

        public Sink(ChannelWriter<T> writer) => _writer = writer;

        protected override void OnReceive(object message)
        {
            if (message is T expected)
                _writer.TryWrite(expected);
            else
                Unhandled(message);
        }
    }
}

/// <summary>Collected messages as text.</summary>
internal static class TextCollector
{
    public static async Task<string> NextText(this Collector<PeerMessage> collector) => (await collector.Next()).Text();
}
