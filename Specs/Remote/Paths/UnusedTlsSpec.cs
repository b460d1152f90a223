using System.Collections.Concurrent;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>A cluster with Akka's TLS turns TCP off.</summary>
public sealed class UnusedTlsSpec
{
    [Fact]
    public async Task A_node_says_that_it_does_not_encrypt()
    {
        await using var node = RemoteNode.Start("a", settings: $$"""
            akka.stdout-loglevel = warning
            akka.stdout-logger-class = "{{typeof(Lines).AssemblyQualifiedName}}"
            akka.loggers = ["{{typeof(Lines).AssemblyQualifiedName}}"]
            akka.remote {
              enabled-transports = ["akka.remote.actor-udp"]
              actor-udp { transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote", hostname = 127.0.0.1, port = 0 }
              dot-netty.tcp.enable-ssl = on
            }
            actor-udp.ordinary-lanes = 16
            """);

        await Eventually.Holds(
            () => Lines.All.Any(line => line.StartsWith("This node doesn't encrypt", StringComparison.Ordinal)),
            () => $"The log has only: {string.Join('\n', Lines.All)}");
    }

    private sealed class Lines : MinimalLogger
    {
        public static ConcurrentQueue<string> All { get; } = [];

        protected override void Log(object message) => All.Enqueue($"{(message as LogEvent)?.Message}");
    }
}
