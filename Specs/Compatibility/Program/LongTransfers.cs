using System.Diagnostics;
using Akka.Actor;

namespace ActorUdp.Compatibility;

/// <summary>Sends numbered messages of 50 KB with a backlog, which lasts long enough for a node to try its other path.</summary>
internal sealed class LongTransfers
{
    private const int MessageSize = 50_000;
    private const int MessagesAtATime = 50;
    private const int UnconfirmedRounds = 4;

    private static readonly TimeSpan _duration = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(1);

    private readonly ActorSystem _system;

    public LongTransfers(ActorSystem system)
    {
        _system = system;
        system.ActorOf(Props.Create(() => new Receiver()), "transfers");
    }

    /// <summary>Checks that each message arrives at a node, once and in order. A node takes one transfer at a time.</summary>
    public async Task RunAsync(string node)
    {
        var selection = _system.ActorSelection(new RootActorPath(Address.Parse(node)) / "user" / "transfers");
        var receiver = await selection.ResolveOne(_limit).Arrives("the answer to Identify");
        var started = Stopwatch.GetTimestamp();
        var rounds = new Queue<Task>();
        var sent = 0;
        while (Stopwatch.GetElapsedTime(started) < _duration)
        {
            for (var i = 0; i < MessagesAtATime; i++)
                receiver.Tell(MessageWith(sent++));
            rounds.Enqueue(ConfirmAsync(receiver, sent));
            if (rounds.Count == UnconfirmedRounds)
                await rounds.Dequeue();
        }
        await Task.WhenAll(rounds);
    }

    private static byte[] MessageWith(int number)
    {
        var message = new byte[MessageSize];
        BitConverter.TryWriteBytes(message, number);
        return message;
    }

    private static async Task ConfirmAsync(IActorRef receiver, int sent)
    {
        var received = await receiver.Ask<int>(new Confirm()).Arrives($"the confirmation of {sent} large messages");
        Expect.That(received == sent, $"{sent} large messages were sent, but the count of those in order is {received}");
    }

    private sealed class Receiver : ReceiveActor
    {
        private const int OutOfOrder = -1;

        private int _received;

        public Receiver()
        {
            Receive<Confirm>(_ => Sender.Tell(_received));
            Receive<byte[]>(message =>
            {
                // The number 0 begins a transfer.
                var number = BitConverter.ToInt32(message);
                _received = number == 0 || number == _received ? number + 1 : OutOfOrder;
            });
        }
    }
}
