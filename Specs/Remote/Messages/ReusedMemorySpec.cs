using System.Text;
using ActorUdp.Specs.Remote.Json;

namespace ActorUdp.Specs.Remote;

/// <summary>A node reads JSON from memory that it uses again. No message may notice that.</summary>
public sealed class ReusedMemorySpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Large_messages_keep_their_content_and_their_order()
    {
        await using RemoteNode a = RemoteNode.Start("a"), b = RemoteNode.Start("b");
        var probe = b.Probe("probe");
        var remote = a.Provider.ResolveActorRef($"{b.Address}{probe.Ref.Path.ToStringWithoutAddress()}");
        var random = new Random((int)SpecSeed.Value);
        object[] sent = [.. Enumerable.Range(1, 600).Select(number => Message(number, random))];

        foreach (var message in sent)
            remote.Tell(message);

        // All are received before the first one is compared, so that later ones could have changed it.
        var received = probe.ReceiveN(sent.Length, _timeout);
        Assert.All(sent.Zip(received), pair => Assert.Equal(TextOf(pair.First), TextOf(pair.Second)));
    }

    private static object Message(int number, Random random)
    {
        // Some have the size of an array in the pool.
        var length = random.Next(4) == 0 ? 1 << random.Next(14, 17) : random.Next(100, 80_000);
        var text = $"{{\"${number}".PadRight(length, (char)('a' + (number % 26)));

        // The bytes only look like JSON.
        return number % 3 == 0 ? Encoding.ASCII.GetBytes(text) : new Line(text, number, 1);
    }

    private static string TextOf(object message) => message is byte[] bytes ? Encoding.ASCII.GetString(bytes) : $"{message}";
}
