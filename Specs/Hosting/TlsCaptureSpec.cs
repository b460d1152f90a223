using System.Net.Sockets;
using System.Text;
using ActorUdp.Security;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Hosting;

/// <summary>What somebody can read who captures the packets between nodes.</summary>
[Trait("Category", "Slow")]
public sealed class TlsCaptureSpec
{
    private const string ActorName = "known-actor";
    private const string Payload = "known payload";
    private const string SystemName = "known-system";
    private const string ClusterId = "known-cluster";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private static readonly string[] _texts =
        [Payload, ActorName, $"/user/{ActorName}", SystemName, ClusterId, typeof(KnownMessage).FullName!];

    [CaptureTheory]
    [InlineData(RemotePath.Udp)]
    [InlineData(RemotePath.Tcp)]
    public async Task Only_without_TLS_packets_contain_readable_texts(RemotePath path)
    {
        using var authority = new CertificateAuthority("authority");
        using var certificate = authority.Issue("node", ["127.0.0.1"]);

        Assert.Equal(_texts, await Capture(path, null));
        Assert.Empty(await Capture(
            path, new TlsOptions { Certificate = () => certificate, TrustedAuthorities = [authority.Certificate] }));
    }

    /// <summary>Captures everything between two nodes that form a cluster and exchange a message.</summary>
    /// <returns>The known texts that the packets contain.</returns>
    private static async Task<IEnumerable<string>> Capture(RemotePath path, TlsOptions? tls)
    {
        // If a node can't open its UDP port, messages to it use TCP.
        int port = Ports.Reserve(), otherPort = Ports.Reserve();
        using var taken = path == RemotePath.Tcp ? Ports.Bind(SocketType.Dgram, port) : null;
        using var otherTaken = path == RemotePath.Tcp ? Ports.Bind(SocketType.Dgram, otherPort) : null;
        await using HostedNode node = await Start(port, tls), other = await Start(otherPort, tls);
        using var capture = new LoopbackCapture(node.Address.Port!.Value, other.Address.Port!.Value);

        Akka.Cluster.Cluster.Get(node.System).Join(node.Address);
        Akka.Cluster.Cluster.Get(other.System).Join(node.Address);
        await Task.WhenAll(node.HasMembers(2), other.HasMembers(2));
        node.System.ActorOf(Props.Create<Echo>(), ActorName);
        var echo = await other.System.ActorSelection(new RootActorPath(node.Address) / "user" / ActorName).ResolveOne(_timeout);
        var answer = await echo.Ask<KnownMessage>(new KnownMessage(Payload), _timeout);
        Assert.Equal(Payload, answer.Text);
        await other.HasPath(node, path);

        var packets = await capture.Stop().WaitAsync(_timeout);
        return _texts.Where(text => packets.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0);
    }

    private static Task<HostedNode> Start(int port, TlsOptions? tls) => HostedNode.Start(
        akka => akka.WithRemoting("127.0.0.1", port).WithClustering().WithActorUdp(options =>
        {
            options.Tls = tls;
            options.Settings = settings => settings with { ClusterId = ClusterId };
        }),
        SystemName);

    private sealed record KnownMessage(string Text);

    private sealed class Echo : ReceiveActor
    {
        public Echo() => ReceiveAny(message => Sender.Tell(message));
    }

    private sealed class CaptureTheoryAttribute : TheoryAttribute
    {
        public CaptureTheoryAttribute() => Skip = LoopbackCapture.Unavailable;
    }
}
