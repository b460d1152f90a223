using ActorUdp.Cli.Pings;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Remote;
using ActorUdp.Workbench.Bench.Subjects.Actors;

namespace ActorUdp.Workbench.Compare.Network;

/// <param name="Transport">One of <see cref="NodeProcesses.Transports"/>.</param>
/// <param name="Host">The IP address that the node listens at.</param>
/// <param name="Port">Its port; 0: any.</param>
/// <param name="IsListener">Whether it receives the measured messages.</param>
internal sealed record NodeOptions(Subject Transport, string Host, int Port, bool IsListener);

/// <summary>The actor system and the messages of a <see cref="CompareEnd"/>. It doesn't trust other nodes.</summary>
internal static class CompareSystem
{
    public const string Name = "compare";
    public const string RecordRecipient = "records";

    public static readonly BenchOptions Records =
        new() { Kind = BenchKind.Throughput, Main = Subject.AkkaUdp, Size = MessageFormat.RecordSize };

    /// <summary>They fit DotNetty's default frame. Compression can't shorten them.</summary>
    public static readonly BenchOptions Large = Records with { Size = 100_000, Content = MessageContent.Random };

    /// <summary>The interval only applies beside large messages.</summary>
    public static readonly BenchOptions Questions =
        new() { Kind = BenchKind.Latency, WarmUp = TimeSpan.Zero, Interval = TimeSpan.FromMilliseconds(10) };

    public static RemoteSystem Create(NodeOptions options)
    {
        // Only the shared socket has the given address. For other sockets, the system would choose one.
        var own =
            Records with { Main = options.Transport, Settings = options.IsListener ? "actor-udp.send-socket = shared" : "" };
        var hocon = $$"""
            {{MessageFilter.Settings}}
            akka.loglevel = OFF
            akka.log-serializer-override-on-start = off
            akka.remote {
              untrusted-mode = on
              trusted-selection-paths = [
                "/user/{{RecordRecipient}}", "/user/{{CountingActor.Recipient}}", "/user/{{PingResponder.Recipient}}"]
              dot-netty.tcp.dns-use-ipv6 = {{(options.Host.Contains(':', StringComparison.Ordinal) ? "on" : "off")}}
              dot-netty.tcp.enforce-ip-family = on
            }
            """;
        return new RemoteSystem(own, new NodePlace(options.Host, options.Port, Name, hocon, MessageFilter.Setup));
    }
}
