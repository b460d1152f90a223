using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>Belongs to <see cref="IntroductionSpec"/>.</summary>
public sealed class RedirectedNameSpec
{
    private const string Name = "peer.test";

    private readonly FaultyNetwork _names = new() { Time = new SkippingTime() };

    [Fact]
    public async Task A_peer_that_changes_the_address_of_its_name_can_not_direct_more_than_three_times_its_bytes_to_another_host()
    {
        using var attacker = new ManualListener("127.0.0.2");
        using var victim = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        victim.ReceiveBufferSize = 4 << 20;
        victim.Bind(new IPEndPoint(IPAddress.Parse("127.0.0.3"), attacker.Port));
        _names.Names = _ => Task.FromResult<IPAddress[]>([IPAddress.Parse("127.0.0.2")]);
        await using var node = Node.Start("node", _names, Node.ShortShutdown);
        node.Udp.Register("download", Download);
        using var dialer = new HostilePeer(node.EndPoint, $"{Name}:{attacker.Port}");
        Assert.True(dialer.Connect());
        dialer.Send("download", [], "x");
        dialer.Run(() => dialer.Connection.IsDrained);
        attacker.Run(() => attacker.DataReceived > 20);

        // From now on, the attacker is silent and its name leads to the victim, which has never sent anything.
        var lookedUp = new TaskCompletionSource();
        _names.Names = _ =>
        {
            lookedUp.TrySetResult();
            return Task.FromResult<IPAddress[]>([IPAddress.Parse("127.0.0.3")]);
        };
        await node.Pass(TimeSpan.FromSeconds(10));
        await Eventually.Holds(() => lookedUp.Task.IsCompleted, () => "The node hasn't looked the name up again.");
        long received = 0;
        var buffer = new byte[ushort.MaxValue];
        for (var second = 0; second < 22; second++)
        {
            await node.Pass(TimeSpan.FromSeconds(1));
            while (victim.Available > 0)
                received += victim.Receive(buffer);
        }
        Assert.InRange(received, 0, 3 * (attacker.BytesSent + dialer.BytesSent));
    }

    private static void Download(in ReceivedPayload message)
    {
        for (var i = 0; i < 100; i++)
            message.ReplyTo!.TrySend(new byte[50_000]);
    }
}
