using ActorUdp.Remote;
using ActorUdp.Workbench.Bench;
using Akka.Actor.Setup;

namespace ActorUdp.Workbench.Compare.Network;

/// <param name="Transport">One of <see cref="NodeProcesses.Transports"/>.</param>
/// <param name="Host">The IP address that the node listens at.</param>
/// <param name="Port">Its port; 0: any.</param>
/// <param name="IsListener">Whether it receives the measured messages.</param>
internal sealed record NodeOptions(Subject Transport, string Host, int Port, bool IsListener);

/// <summary>Creates the actor system of a <see cref="CompareNode"/>. It doesn't trust other nodes.</summary>
internal static class CompareSystem
{
    public const string Name = "compare";

    public static ActorSystem Create(NodeOptions options)
    {
        var isUdp = options.Transport == Subject.AkkaUdp;

        // Only the shared socket has the given address. For other sockets, the system would choose one.
        var config = ConfigurationFactory.ParseString($$"""
            {{(isUdp && options.IsListener ? "actor-udp.send-socket = shared" : "")}}
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              log-dead-letters = off
              log-serializer-override-on-start = off
              coordinated-shutdown.run-by-clr-shutdown-hook = off
              actor.provider = "{{(isUdp ? $"{typeof(UdpRemoteActorRefProvider).FullName}, ActorUdp.Remote" : "remote")}}"
              remote {
                untrusted-mode = on
                trusted-selection-paths = [{{string.Join(", ", NetworkSender.Recipients.Select(name => $"\"/user/{name}\""))}}]
                dot-netty.tcp {
                  hostname = "{{options.Host}}"
                  port = {{options.Port}}
                  dns-use-ipv6 = {{(options.Host.Contains(':', StringComparison.Ordinal) ? "on" : "off")}}
                  enforce-ip-family = on
                }
              }
            }
            """);
        return ActorSystem.Create(Name, ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config), MessageFilter.Setup));
    }
}
