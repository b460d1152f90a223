using System.Net;
using System.Net.Sockets;
using System.Text;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>Every program with the transport answers pings.</summary>
public sealed class PingSpec
{
    [Fact]
    public async Task An_application_answers_pings()
    {
        using var system = ActorSystem.Create(
            "application", "akka.stdout-loglevel = OFF, akka.loggers = [], actor-udp.hostname = 127.0.0.1");
        var address = await UdpTransport.Get(system).Bound;

        await using var ping = CommandProcess.Run("ping", address.HostAndPort, "--count", "1");

        Assert.True((await ping.End()).ExitCode == 0, ping.Errors);
        Assert.Empty(ping.Errors);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task It_names_the_TCP_port_if_that_is_closed_and_UDP_is_silent()
    {
        using var silent = new UdpClient(new IPEndPoint(IPAddress.Loopback, Ports.Reserve()));
        var port = ((IPEndPoint)silent.Client.LocalEndPoint!).Port;

        await using var ping = CommandProcess.Run("ping", $"127.0.0.1:{port}", "--count", "1");

        Assert.Equal(1, (await ping.End()).ExitCode);
        Assert.Contains($"Its TCP port {port} doesn't accept", ping.Errors, StringComparison.Ordinal);
    }

    [LinuxFact]
    public async Task It_tries_batches()
    {
        using var system = ActorSystem.Create(
            "application", "akka.stdout-loglevel = OFF, akka.loggers = [], actor-udp.maximum-datagram-size = 1472 B");
        var address = await UdpTransport.Get(system).Bound;

        await using var ping = CommandProcess.Run("ping", address.HostAndPort, "--count", "1");

        // A busy machine can make a datagram look lost.
        Assert.Matches("UDP batches to the node: (arrive|unclear)", Encoding.UTF8.GetString((await ping.End()).Output));
    }

    [Fact]
    public async Task It_changes_to_TCP_if_only_the_answers_are_dropped()
    {
        using var system = WithSmallDatagrams(path: "auto");
        var address = await UdpTransport.Get(system).Bound;

        await using var ping = CommandProcess.Run("ping", address.HostAndPort, "--count", "1");

        var result = await ping.End();
        Assert.True(result.ExitCode == 0, ping.Errors);
        Assert.Contains("path=tcp", Encoding.UTF8.GetString(result.Output), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Without_TCP_it_says_that_the_answers_are_dropped()
    {
        using var system = WithSmallDatagrams(path: "udp");
        var address = await UdpTransport.Get(system).Bound;

        await using var ping = CommandProcess.Run("ping", address.HostAndPort, "--count", "1");

        Assert.Equal(1, (await ping.End()).ExitCode);
        Assert.Contains("says that its answers don't arrive over UDP", ping.Errors, StringComparison.Ordinal);
    }

    private static ActorSystem WithSmallDatagrams(string path)
    {
        var settings = $"actor-udp {{ hostname = 127.0.0.1, port = {Ports.Reserve()}, path = {path} }}";
        var system = ActorSystem.Create("application", $"akka.stdout-loglevel = OFF, akka.loggers = [], {settings}");
        var network = new FaultyNetwork { Socket = inner => new SmallDatagrams(inner) };
        UdpTransport.UseEnvironment(system, TransportEnvironment.System with { Network = network });
        return system;
    }

    private sealed class SmallDatagrams(IDatagramSocket inner) : FaultySocket(inner)
    {
        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            sent = batch.Length;
            return segment > 1_000 ? SocketError.Success : base.SendBatch(batch, segment, to, out sent);
        }
    }
}
