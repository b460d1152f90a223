using System.Buffers.Binary;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Connections;

public class ConcurrentSendSpec
{
    private const int Producers = 6;
    private const int Messages = 20_000;

    [Fact]
    public void Messages_of_several_threads_are_delivered_completely_and_in_order()
    {
        var wired = new Wired().Connected();
        using var woken = new AutoResetEvent(true);
        var threads = Enumerable.Range(0, Producers).Select(p => new Thread(() => Produce(wired, p, woken))).ToArray();
        foreach (var thread in threads)
            thread.Start();
        var received = Consume(wired, woken);
        foreach (var thread in threads)
            thread.Join();
        Assert.Equal(Producers * Messages, received);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_message_that_arrives_just_before_the_owner_sleeps_wakes_it()
    {
        const int Rounds = 10_000;
        var wired = new Wired().Connected();
        using var woken = new AutoResetEvent(false);
        var polled = 0;
        var producer = new Thread(() =>
        {
            var random = new Random(1);
            for (var i = 0; i < Rounds; i++)
            {
                wired.Send(LaneIds.Control, 1, out var wake);
                if (wake)
                    woken.Set();
                // The next message is sent shortly before or after the owner goes to sleep.
                while (Volatile.Read(ref polled) <= i)
                    Thread.Yield();
                Thread.SpinWait(random.Next(60));
            }
        });
        producer.Start();
        var datagram = new byte[1_200];
        var answer = new byte[1_200];
        while (polled < Rounds)
        {
            int length;
            while ((length = wired.Outbound.PollTransmit(datagram, wired.Now)) > 0)
            {
                wired.Inbound!.OnDatagram(new(datagram.AsSpan(0, length), wired.Now));
                while (wired.Inbound.PollMessage(out _))
                    Volatile.Write(ref polled, polled + 1);
                wired.Pass(TimeSpan.FromMilliseconds(1));
                while ((length = wired.Inbound.PollTransmit(answer, wired.Now)) > 0)
                    wired.Outbound.OnDatagram(new(answer.AsSpan(0, length), wired.Now));
            }
            if (polled < Rounds)
                Assert.True(woken.WaitOne(TimeSpan.FromSeconds(30)), $"a wake-up was lost after {polled} messages");
        }
        producer.Join();
    }

    // The owner sleeps when there is nothing to do. A lost wake-up exceeds the time limit.
    private static int Consume(Wired wired, AutoResetEvent woken)
    {
        var last = Enumerable.Repeat(-1, Producers).ToArray();
        var received = 0;
        var datagram = new byte[1_200];
        var answer = new byte[1_200];
        while (received < Producers * Messages)
        {
            var moved = false;
            int length;
            while ((length = wired.Outbound.PollTransmit(datagram, wired.Now)) > 0)
            {
                moved = true;
                wired.Inbound!.OnDatagram(new(datagram.AsSpan(0, length), wired.Now));
            }
            while (wired.Inbound!.PollMessage(out var message))
            {
                var producer = BinaryPrimitives.ReadInt32LittleEndian(message.Payload.Span);
                var number = BinaryPrimitives.ReadInt32LittleEndian(message.Payload.Span[4..]);
                Assert.Equal(last[producer] + 1, number);
                last[producer] = number;
                received++;
            }
            if (moved)
                wired.Pass(TimeSpan.FromMilliseconds(1));
            while ((length = wired.Inbound.PollTransmit(answer, wired.Now)) > 0)
            {
                moved = true;
                wired.Outbound.OnDatagram(new(answer.AsSpan(0, length), wired.Now));
            }
            if (!moved && received < Producers * Messages)
                Assert.True(woken.WaitOne(TimeSpan.FromSeconds(30)), $"a wake-up was lost after {received} messages");
        }
        return received;
    }

    private static void Produce(Wired wired, int producer, AutoResetEvent woken)
    {
        Span<byte> message = stackalloc byte[40];
        for (var i = 0; i < Messages; i++)
        {
            BinaryPrimitives.WriteInt32LittleEndian(message, producer);
            BinaryPrimitives.WriteInt32LittleEndian(message[4..], i);
            bool wake;
            var outbound = new OutboundMessage { Lane = LaneIds.FirstOrdinary + producer % 4, Body = message };
            while (wired.Outbound.Send(outbound, out wake) != SendResult.Accepted)
                Thread.Yield();
            if (wake)
                woken.Set();
        }
    }
}
