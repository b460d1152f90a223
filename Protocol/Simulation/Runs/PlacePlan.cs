using ActorUdp.Protocol;

namespace ActorUdp.Simulation.Runs;

/// <summary>The address that a node advertises in its handshakes.</summary>
internal enum Advertising
{
    /// <summary>The address of its listener.</summary>
    Own,

    /// <summary>No address.</summary>
    Nothing,

    /// <summary>The address of the first place: a configuration error, or an attack.</summary>
    Another,
}

/// <summary>The configuration of the nodes at one place, and the properties of their machine.</summary>
internal sealed record PlacePlan
{
    public required ProtocolSettings Settings { get; init; }

    /// <summary>Indexes of the places that its nodes send to.</summary>
    public required int[] Peers { get; init; }

    /// <summary>First value of the machine's clock in nanoseconds.</summary>
    public long ClockStart { get; init; } = MonotonicNanos.PerSecond;

    /// <summary>Rate of the machine's clock relative to virtual time.</summary>
    public double ClockRate { get; init; } = 1;

    /// <summary>The longest delay between the wake-up of an actor and its turn, in nanoseconds.</summary>
    public int TurnDelay { get; init; } = 20_000;

    /// <summary>Timer resolution of the operating system in nanoseconds.</summary>
    public long TimerResolution { get; init; } = MonotonicNanos.PerMillisecond;

    /// <summary>Timers only fire at multiples of this time, as on Windows.</summary>
    public long TimerTick { get; init; } = 1;

    /// <summary>The largest datagram that the network interface accepts.</summary>
    public int DeviceMtu { get; init; } = int.MaxValue;

    /// <summary>Size of a socket's receive buffer in bytes. It fills while the node is suspended.</summary>
    public int ReceiveBuffer { get; init; } = 208 << 10;

    /// <summary>Size of an actor's inbox in bytes.</summary>
    public int ReceiveQueue { get; init; } = 4 << 20;

    /// <summary>Whether peers connect to a host name. They resolve it again while a node doesn't answer.</summary>
    public bool HasHostName { get; init; }

    /// <summary>Whether its host name also has an address where nobody listens, which peers try first.</summary>
    public bool HasFalseAddress { get; init; }

    /// <summary>Whether the reset secret changes with each incarnation.</summary>
    public bool ChangesSecret { get; init; }

    /// <summary>The address that its nodes advertise.</summary>
    public Advertising Advertises { get; init; }

    /// <summary>Limit of inbound connections.</summary>
    public int MaximumInbound { get; init; } = int.MaxValue;

    /// <summary>Limit of inbound connections from one machine.</summary>
    public int MaximumInboundPerHost { get; init; } = int.MaxValue;

    /// <summary>Whether its nodes dial with TLS.</summary>
    public bool UsesTls { get; init; }

    /// <summary>Whether its nodes accept connections with TLS.</summary>
    public TlsPolicy AcceptsTls { get; init; }

    /// <summary>Whether its nodes also use a second path, like TCP beside UDP.</summary>
    public bool HasSecondPath { get; init; }

    /// <summary>
    /// Whether its nodes keep connections to peers that don't answer and get no messages, as for channels of an application.
    /// </summary>
    public bool KeepsPeers { get; init; } = true;

    /// <summary>Whether senders use the listener's socket instead of connected ones.</summary>
    public bool SharesSocket { get; init; }
}
