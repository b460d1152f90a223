using System.Diagnostics;
using ActorUdp.Specs.FastMessages.Messages;
using Akka.TestKit.TestActors;

namespace ActorUdp.Specs.FastMessages;

/// <summary>Fast messages must not make <c>Tell</c> much slower for any content.</summary>
public sealed class TellTimeSpec
{
    private const int Messages = 100;

    // Until then, the code isn't optimized.
    private const int MinimumRounds = 300;

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task With_a_text_or_dictionary_in_a_member_of_type_object_it_takes_at_most_twice_as_long(bool isDictionary)
    {
        await using Node plain = Start(""), fast = Start(Node.Fast), target = Start(Node.Fast);
        target.System.ActorOf(BlackHoleActor.Props, "sink");
        var message = new AnyContent(isDictionary ? new Dictionary<string, string> { ["a"] = "b" } : "hello");
        IActorRef[] sinks = [plain.Resolve(target, "user/sink"), fast.Resolve(target, "user/sink")];

        // On a busy machine, only the shortest times say something.
        TimeSpan[] shortest = [TimeSpan.MaxValue, TimeSpan.MaxValue];
        var all = Stopwatch.StartNew();
        for (var round = 0; round < MinimumRounds || (shortest[1] > 2 * shortest[0] && all.Elapsed < Node.Timeout); round++)
        {
            for (var node = 0; node < sinks.Length; node++)
            {
                var started = Stopwatch.GetTimestamp();
                for (var i = 0; i < Messages; i++)
                    sinks[node].Tell(message);
                shortest[node] = TimeSpan.FromTicks(Math.Min(shortest[node].Ticks, Stopwatch.GetElapsedTime(started).Ticks));
                await sinks[node].Ask<ActorIdentity>(new Identify(0), Node.Timeout);
            }
        }

        Assert.True(shortest[1] <= 2 * shortest[0], $"{Messages} messages took {shortest[1]}, and {shortest[0]} without fast messages.");
    }

    // With the default serializer of users. The one of other specs is slower.
    private static Node Start(string settings) => Node.Of(ActorSystem.Create("shop", $$"""
        {{settings}}
        akka.loglevel = WARNING
        akka.stdout-loglevel = OFF
        akka.actor.provider = "ActorUdp.Remote.UdpRemoteActorRefProvider, ActorUdp.Remote"
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """));
}
