using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;

namespace ActorUdp.Cli.Demo;

/// <summary>Messages of 10 MB between two actors.</summary>
internal static class LargeMessage
{
    /// <summary>The name of the actor that receives them.</summary>
    public const string Recipient = "large-messages";

    public const int Size = 10_000_000;

    private const int InFlight = 4;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2); // for nodes under an emulator

    // Numbers in ascending order. The recipient compares the messages with its own copy.
    private static readonly Lazy<byte[]> _content = new(() =>
        MemoryMarshal.AsBytes<int>(Enumerable.Range(0, Size / sizeof(int)).ToArray()).ToArray());

    /// <summary>Sends large messages to a node for the given time, and waits until all are answered.</summary>
    public static async Task<JsonObject> SendAsync(ActorSystem system, string node, TimeSpan time)
    {
        var recipient = await system.ActorSelection($"{node}/user/{Recipient}").ResolveOne(_limit);
        int intact = 0, damaged = 0;
        var started = Stopwatch.GetTimestamp();
        await Task.WhenAll(Enumerable.Range(0, InFlight).Select(_ => SendAsync()));
        var rate = intact / Stopwatch.GetElapsedTime(started).TotalSeconds * Size;
        return new JsonObject { ["intact"] = intact, ["damaged"] = damaged, ["bytesPerSecond"] = rate };

        async Task SendAsync()
        {
            do
            {
                var received = await recipient.Ask<int>(_content.Value, _limit);
                if (received == Size)
                    Interlocked.Increment(ref intact);
                else
                    Interlocked.Increment(ref damaged);
            }
            while (Stopwatch.GetElapsedTime(started) < time);
        }
    }

    /// <summary>Answers each message with the number of correct bytes before the first wrong one.</summary>
    public sealed class Receiver : ReceiveActor
    {
        public Receiver() => Receive<byte[]>(message => Sender.Tell(message.AsSpan().CommonPrefixLength(_content.Value)));
    }
}
