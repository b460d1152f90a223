using ActorUdp.Specs.Transport.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>The system's queue of a unix socket has room for a few datagrams. While it is full, the sender waits.</summary>
public sealed class SlowReaderSpec
{
    private const int Messages = 1_000_000;

    // The reader pauses after so many messages, a thousand times longer than it takes to read one.
    private const int Burst = 20_000;

    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(5);

    [LinuxSocketFact]
    public async Task A_slow_reader_gets_every_message_once_and_in_order()
    {
        await using var sender = Node.Start("sender", isUnix: true);
        await using var reader = Node.Start("reader", isUnix: true);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var next = 0;
        var wrong = 0;
        reader.Udp.Register("inbox", (in ReceivedPayload message) =>
        {
            wrong += BitConverter.ToInt32(message.Payload) == next ? 0 : 1;
            if (++next % Burst == 0)
            {
                // The handler runs on the thread that reads the socket.
                Thread.Sleep(_pause);
            }
            if (next == Messages)
                done.SetResult();
        });

        var channel = sender.Udp.Open(reader.Address, ChannelKind.Ordinary, "inbox");
        var payload = new byte[sizeof(int)];
        for (var i = 0; i < Messages; i++)
        {
            BitConverter.TryWriteBytes(payload, i);
            if (channel.TrySend(payload) != SendResult.Accepted)
                Assert.Equal(SendResult.Accepted, await channel.SendAsync(payload));
        }
        await done.Task.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.True(await sender.Udp.FlushAsync(reader.Address, TimeSpan.FromSeconds(20)));
        Assert.Equal((Messages, 0), (next, wrong));
        Assert.Equal(0, sender.Udp.Counters.SendErrors + reader.Udp.Counters.SendErrors);
        Assert.Equal(Messages, sender.Udp.Peers().Single().Statistics.MessagesAcknowledged);
    }
}
