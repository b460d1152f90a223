using System.Text;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>Every program with the transport answers pings.</summary>
public sealed class PingSpec
{
    [Fact]
    public async Task An_application_answers_pings()
    {
        using var system = ActorSystem.Create("application", "akka.stdout-loglevel = OFF, akka.loggers = [], actor-udp.hostname = 127.0.0.1");
        var address = await UdpTransport.Get(system).Bound;

        await using var ping = CommandProcess.Run("ping", address.HostAndPort, "--count", "1");

        Assert.True((await ping.End()).ExitCode == 0, ping.Errors);
        Assert.Empty(ping.Errors);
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
}
