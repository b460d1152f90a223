using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;

namespace ActorUdp.Hosting;

// One property for each setting, with its name in UdpSettings. OptionsSpec checks that none is missing.
public sealed partial class ActorUdpOptions
{
    /// <inheritdoc cref="UdpSettings.Advertise"/>
    public bool? Advertise { get; set; }

    /// <inheritdoc cref="UdpSettings.ClusterId"/>
    public string? ClusterId { get; set; }

    /// <inheritdoc cref="UdpSettings.ApplicationVersion"/>
    public int? ApplicationVersion { get; set; }

    /// <inheritdoc cref="UdpSettings.NodeName"/>
    public string? NodeName { get; set; }

    /// <inheritdoc cref="UdpSettings.ResetSecret"/>
    public string? ResetSecret { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsSecretFile"/>
    public string? TlsSecretFile { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsMode"/>
    public TlsMode? TlsMode { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsEnabled"/>
    public bool? TlsEnabled { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsAcceptPlain"/>
    public bool? TlsAcceptPlain { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsCertificatePath"/>
    public string? TlsCertificatePath { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsCertificatePassword"/>
    public string? TlsCertificatePassword { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsUseThumbprintOverFile"/>
    public bool? TlsUseThumbprintOverFile { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsThumbprint"/>
    public string? TlsThumbprint { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsStoreName"/>
    public string? TlsStoreName { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsStoreLocation"/>
    public StoreLocation? TlsStoreLocation { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsSuppressValidation"/>
    public bool? TlsSuppressValidation { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsRequireMutualAuthentication"/>
    public bool? TlsRequireMutualAuthentication { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsValidateCertificateHostname"/>
    public bool? TlsValidateCertificateHostname { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsTrustedCa"/>
    public string? TlsTrustedCa { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsPeerNames"/>
    public TextList? TlsPeerNames { get; set; }

    /// <inheritdoc cref="UdpSettings.TlsRefreshInterval"/>
    public TimeSpan? TlsRefreshInterval { get; set; }

    /// <inheritdoc cref="UdpSettings.FastMessages"/>
    public TextList? FastMessages { get; set; }

    /// <inheritdoc cref="UdpSettings.ThreadSafeSerializers"/>
    public TextList? ThreadSafeSerializers { get; set; }

    /// <inheritdoc cref="UdpSettings.FastFailover"/>
    public bool? FastFailover { get; set; }

    /// <inheritdoc cref="UdpSettings.FastFailoverPort"/>
    public int? FastFailoverPort { get; set; }

    /// <inheritdoc cref="UdpSettings.BusyNodePatience"/>
    public TimeSpan? BusyNodePatience { get; set; }

    /// <inheritdoc cref="UdpSettings.GracePeriod"/>
    public TimeSpan? GracePeriod { get; set; }

    /// <inheritdoc cref="UdpSettings.LosslessHandOff"/>
    public bool? LosslessHandOff { get; set; }

    /// <inheritdoc cref="UdpSettings.HoldMessages"/>
    public bool? HoldMessages { get; set; }

    /// <inheritdoc cref="UdpSettings.ClusterFeatures"/>
    public bool? ClusterFeatures { get; set; }

    /// <inheritdoc cref="UdpSettings.Traces"/>
    public bool? Traces { get; set; }

    /// <inheritdoc cref="UdpSettings.TraceMessageTypes"/>
    public bool? TraceMessageTypes { get; set; }

    /// <inheritdoc cref="UdpSettings.Statistics"/>
    public bool? Statistics { get; set; }

    /// <inheritdoc cref="UdpSettings.Path"/>
    public PathKind? Path { get; set; }

    /// <inheritdoc cref="UdpSettings.SendSocket"/>
    public SendSocketKind? SendSocket { get; set; }

    /// <inheritdoc cref="UdpSettings.BatchIo"/>
    public bool? BatchIo { get; set; }

    /// <inheritdoc cref="UdpSettings.Threads"/>
    public int? Threads { get; set; }

    /// <inheritdoc cref="UdpSettings.IdleStrategy"/>
    public IdleStrategyKind? IdleStrategy { get; set; }

    /// <inheritdoc cref="UdpSettings.SocketReceiveBuffer"/>
    public int? SocketReceiveBuffer { get; set; }

    /// <inheritdoc cref="UdpSettings.SocketSendBuffer"/>
    public int? SocketSendBuffer { get; set; }

    /// <inheritdoc cref="UdpSettings.MaximumInboundConnections"/>
    public int? MaximumInboundConnections { get; set; }

    /// <inheritdoc cref="UdpSettings.MaximumInboundConnectionsPerHost"/>
    public int? MaximumInboundConnectionsPerHost { get; set; }

    /// <inheritdoc cref="UdpSettings.ReceiveQueue"/>
    public long? ReceiveQueue { get; set; }

    /// <inheritdoc cref="UdpSettings.OverflowQueue"/>
    public long? OverflowQueue { get; set; }

    /// <inheritdoc cref="UdpSettings.ReplicaQueue"/>
    public long? ReplicaQueue { get; set; }

    /// <inheritdoc cref="UdpSettings.StreamRateLimit"/>
    public long? StreamRateLimit { get; set; }

    /// <inheritdoc cref="UdpSettings.RestartMaximum"/>
    public int? RestartMaximum { get; set; }

    /// <inheritdoc cref="UdpSettings.RestartWithin"/>
    public TimeSpan? RestartWithin { get; set; }

    /// <inheritdoc cref="UdpSettings.RestartMinimumBackoff"/>
    public TimeSpan? RestartMinimumBackoff { get; set; }

    /// <inheritdoc cref="UdpSettings.RestartMaximumBackoff"/>
    public TimeSpan? RestartMaximumBackoff { get; set; }

    /// <inheritdoc cref="ProtocolSettings.DatagramSize"/>
    public int? DatagramSize { get; set; }

    /// <inheritdoc cref="ProtocolSettings.MaximumDatagramSize"/>
    public int? MaximumDatagramSize { get; set; }

    /// <inheritdoc cref="ProtocolSettings.MaximumMessageSize"/>
    public int? MaximumMessageSize { get; set; }

    /// <inheritdoc cref="ProtocolSettings.ControlMaximumMessageSize"/>
    public int? ControlMaximumMessageSize { get; set; }

    /// <inheritdoc cref="ProtocolSettings.Compression"/>
    public Compression? Compression { get; set; }

    /// <inheritdoc cref="ProtocolSettings.TlsAllowCompression"/>
    public bool? TlsAllowCompression { get; set; }

    /// <inheritdoc cref="ProtocolSettings.OrdinaryLanes"/>
    public int? OrdinaryLanes { get; set; }

    /// <inheritdoc cref="ProtocolSettings.ControlSendQueue"/>
    public long? ControlSendQueue { get; set; }

    /// <inheritdoc cref="ProtocolSettings.OrdinarySendQueue"/>
    public long? OrdinarySendQueue { get; set; }

    /// <inheritdoc cref="ProtocolSettings.BulkSendQueue"/>
    public long? BulkSendQueue { get; set; }

    /// <inheritdoc cref="ProtocolSettings.HighWatermark"/>
    public double? HighWatermark { get; set; }

    /// <inheritdoc cref="ProtocolSettings.LowWatermark"/>
    public double? LowWatermark { get; set; }

    /// <inheritdoc cref="ProtocolSettings.InitialWindow"/>
    public int? InitialWindow { get; set; }

    /// <inheritdoc cref="ProtocolSettings.MaximumWindow"/>
    public int? MaximumWindow { get; set; }

    /// <inheritdoc cref="ProtocolSettings.BulkShare"/>
    public double? BulkShare { get; set; }

    /// <inheritdoc cref="ProtocolSettings.CongestionControl"/>
    public CongestionControl? CongestionControl { get; set; }

    /// <inheritdoc cref="ProtocolSettings.FixedWindow"/>
    public int? FixedWindow { get; set; }

    /// <inheritdoc cref="ProtocolSettings.InitialRtt"/>
    public TimeSpan? InitialRtt { get; set; }

    /// <inheritdoc cref="ProtocolSettings.MaximumAckDelay"/>
    public TimeSpan? MaximumAckDelay { get; set; }

    /// <inheritdoc cref="ProtocolSettings.AckEveryPackets"/>
    public int? AckEveryPackets { get; set; }

    /// <inheritdoc cref="ProtocolSettings.HandshakeTimeout"/>
    public TimeSpan? HandshakeTimeout { get; set; }

    /// <inheritdoc cref="ProtocolSettings.HandshakeRetryInterval"/>
    public TimeSpan? HandshakeRetryInterval { get; set; }

    /// <inheritdoc cref="ProtocolSettings.CookieLifetime"/>
    public TimeSpan? CookieLifetime { get; set; }

    /// <inheritdoc cref="ProtocolSettings.ReconnectBackoff"/>
    public TimeSpan? ReconnectBackoff { get; set; }

    /// <inheritdoc cref="ProtocolSettings.ReconnectBackoffFactor"/>
    public double? ReconnectBackoffFactor { get; set; }

    /// <inheritdoc cref="ProtocolSettings.ReconnectBackoffJitter"/>
    public double? ReconnectBackoffJitter { get; set; }

    /// <inheritdoc cref="ProtocolSettings.ReconnectBackoffMaximum"/>
    public TimeSpan? ReconnectBackoffMaximum { get; set; }

    /// <inheritdoc cref="ProtocolSettings.HeartbeatInterval"/>
    public TimeSpan? HeartbeatInterval { get; set; }

    /// <inheritdoc cref="ProtocolSettings.UnreachableTimeout"/>
    public TimeSpan? UnreachableTimeout { get; set; }

    /// <inheritdoc cref="ProtocolSettings.GiveUpTimeout"/>
    public TimeSpan? GiveUpTimeout { get; set; }

    /// <inheritdoc cref="ProtocolSettings.IdleTimeout"/>
    public TimeSpan? IdleTimeout { get; set; }

    /// <inheritdoc cref="ProtocolSettings.ShutdownFlushTimeout"/>
    public TimeSpan? ShutdownFlushTimeout { get; set; }
}
