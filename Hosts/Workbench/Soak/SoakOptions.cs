
namespace ActorUdp.Workbench.Soak;

/// <summary>The options of a soak test.</summary>
internal sealed record SoakOptions
{
    public required TimeSpan Duration { get; init; }

    /// <summary>Determines the faults, the behaviour of links, and the sizes of messages.</summary>
    public required int Seed { get; init; }

    /// <summary>The folder for samples, faults, plot and result.</summary>
    public required string Folder { get; init; }

    /// <summary>Whether all processes use TLS.</summary>
    public bool UsesTls { get; init; }

    /// <summary>The length of pauses and faults. Short runs have short ones, so that there is time for all kinds.</summary>
    public double Pace => IsShort ? 0.15 : 1;

    /// <summary>The time between two clients.</summary>
    public TimeSpan ClientInterval => TimeSpan.FromSeconds(IsShort ? 0.5 : 2);

    /// <summary>Settings of the nodes. They forget killed clients soon, but no peer during a fault.</summary>
    public string NodeSettings => $$"""
        {{Harness.TestThreads.Settings}}
        actor-udp {
          give-up-timeout = {{(IsShort ? 8 : 30)}} s
          idle-timeout = {{IdleTimeout.TotalSeconds}} s
          maximum-inbound-connections = {{HandshakeFlood.MaximumInboundConnections}}
          tls.refresh-interval = 1 s
        }

        """;

    /// <summary>After this time, a node forgets a silent connection.</summary>
    public TimeSpan IdleTimeout => TimeSpan.FromSeconds(IsShort ? 10 : 40);

    /// <summary>Whether the run is too short to tell growth from the warm-up.</summary>
    public bool IsShort => Duration < TimeSpan.FromMinutes(2);
}
