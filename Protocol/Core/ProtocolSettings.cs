using System.Runtime.CompilerServices;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp;

/// <summary>
/// The settings of the protocol. Sizes are in bytes. Immutable and thread-safe. Nodes read their settings from akka.hocon. The
/// defaults here are the same; the simulator and specs use them without a configuration.
/// </summary>
public record ProtocolSettings
{
    /// <summary>The defaults.</summary>
    internal static ProtocolSettings Default { get; } = new();

    /// <summary>Only changes while the settings are created.</summary>
    internal ChosenSettings Chosen { get; set; } = ChosenSettings.None;

    /// <summary>
    /// The datagram size to start with, which every path should carry: 1,200 to 65,507. Includes the headers of this protocol,
    /// but not those of UDP and IP. If the peer accepts only smaller datagrams, its limit applies.
    /// </summary>
    [Setting("datagram-size", "1200 B", "65507 B")]
    public int DatagramSize { get; init => field = Choose(value); } = 1_200;

    /// <summary>
    /// The largest datagram to receive, and the upper limit for path MTU discovery: 1,200 to 65,507. Discovery is off unless this
    /// is above <see cref="DatagramSize"/>.
    /// </summary>
    [Setting("maximum-datagram-size", "1200 B", "65507 B")]
    public int MaximumDatagramSize { get; init => field = Choose(value); } = Datagram.MaximumSize;

    /// <summary>
    /// The largest message on ordinary lanes and the bulk lane. Each lane may buffer one message of this size.
    /// </summary>
    [Setting("maximum-message-size", "1 KiB", "1 GiB")]
    public int MaximumMessageSize { get; init => field = Choose(value); } = 64 << 20;

    /// <summary>The largest message on the control lane.</summary>
    [Setting("control-maximum-message-size", "1 KiB", "1 GiB")]
    public int ControlMaximumMessageSize { get; init => field = Choose(value); } = 256 << 10;

    /// <summary>How to compress payloads for peers that allow it, and how they may compress theirs.</summary>
    [Setting("compression")]
    public Compression Compression { get; init => field = Choose(value); } = Compression.Off;

    /// <summary>
    /// Whether <see cref="Compression"/> also applies to encrypted connections. The length of compressed data says something
    /// about its content.
    /// </summary>
    [Setting("tls.allow-compression")]
    public bool TlsAllowCompression { get; init => field = Choose(value); }

    /// <summary>The number of ordinary lanes to send on: a power of two from 1 to 64.</summary>
    [Setting("ordinary-lanes", "1", "64", IsPowerOfTwo = true)]
    public int OrdinaryLanes { get; init => field = Choose(value); } = 4;

    /// <summary>
    /// The send queue limit of the control lane. Sent messages count until they are acknowledged. The last accepted one may
    /// exceed it.
    /// </summary>
    [Setting("send-queue.control", "64 KiB", "1 GiB")]
    public long ControlSendQueue { get; init => field = Choose(value); } = 1 << 20;

    /// <summary>The send queue limit of each ordinary lane.</summary>
    [Setting("send-queue.ordinary", "64 KiB", "1 GiB")]
    public long OrdinarySendQueue { get; init => field = Choose(value); } = 16 << 20;

    /// <summary>The send queue limit of the bulk lane.</summary>
    [Setting("send-queue.bulk", "64 KiB", "1 GiB")]
    public long BulkSendQueue { get; init => field = Choose(value); } = 16 << 20;

    /// <summary>The send queue limit for unreliable messages.</summary>
    internal long UnreliableSendQueue { get; init; } = 256 << 10;

    /// <summary>The limit for received unreliable messages that wait to be polled. Beyond it, the oldest are dropped.</summary>
    internal int UnreliableReceiveQueue { get; init; } = 256 << 10;

    /// <summary>The high watermark event is raised when a send queue reaches this share of its limit.</summary>
    [Setting("send-queue.high-watermark", "0.01", "1")]
    public double HighWatermark { get; init => field = Choose(value); } = 0.75;

    /// <summary>
    /// The low watermark event is raised when a send queue falls to this share of its limit after a high watermark.
    /// </summary>
    [Setting("send-queue.low-watermark", "0", "0.99")]
    public double LowWatermark { get; init => field = Choose(value); } = 0.25;

    /// <summary>The initial flow control window of each lane. The receiver may have to buffer this much.</summary>
    [Setting("flow-control.initial-window", "16 KiB", "1 GiB")]
    public int InitialWindow { get; init => field = Choose(value); } = 256 << 10;

    /// <summary>
    /// The maximum flow control window of a lane. The window grows when the sender reports that it is blocked.
    /// </summary>
    [Setting("flow-control.maximum-window", "16 KiB", "1 GiB")]
    public int MaximumWindow { get; init => field = Choose(value); } = 16 << 20;

    /// <summary>
    /// The minimum share of the sent data for the bulk lane while other lanes have data to send: 0.01 to 0.5.
    /// </summary>
    [Setting("bulk-share", "0.01", "0.5")]
    public double BulkShare { get; init => field = Choose(value); } = 0.1;

    /// <summary>The congestion control algorithm.</summary>
    [Setting("congestion-control")]
    public CongestionControl CongestionControl { get; init => field = Choose(value); } = CongestionControl.Bounded;

    /// <summary>The congestion window of <see cref="CongestionControl.Fixed"/>.</summary>
    [Setting("fixed-window", "16 KiB", "16 MiB")]
    public int FixedWindow { get; init => field = Choose(value); } = 4 << 20;

    /// <summary>The maximum congestion window. Also limits the memory for sent packets.</summary>
    internal int MaximumCongestionWindow { get; init; } = 16 << 20;

    /// <summary>
    /// The receive buffer that this machine grants to a socket. Peers that send no budget probably have the same.
    /// </summary>
    internal long GrantedReceiveBuffer { get; init; } = long.MaxValue;

    /// <summary>The budget that all connections with these settings share. Null: only their own limits apply.</summary>
    internal MemoryBudget? Memory { get; init; }

    /// <summary>The round-trip time to assume until one is measured.</summary>
    [Setting("initial-rtt", "1 ms", "2 s")]
    public TimeSpan InitialRtt { get; init => field = Choose(value); } = TimeSpan.FromMilliseconds(50);

    /// <summary>The longest time for which a receiver delays an acknowledgement: 0.1 to 50 ms.</summary>
    [Setting("acknowledgement.maximum-delay", "100 us", "50 ms")]
    public TimeSpan MaximumAckDelay { get; init => field = Choose(value); } = TimeSpan.FromMilliseconds(1);

    /// <summary>The maximum number of packets that a receiver acknowledges together.</summary>
    [Setting("acknowledgement.every-packets", "1", "256")]
    public int AckEveryPackets { get; init => field = Choose(value); } = 8;

    /// <summary>The time after which an unanswered connection attempt has failed.</summary>
    [Setting("handshake-timeout", "10 ms", "5 m")]
    public TimeSpan HandshakeTimeout { get; init => field = Choose(value); } = TimeSpan.FromSeconds(5);

    /// <summary>The time until the first retransmission of a Hello. It doubles with each further one, up to 1 s.</summary>
    [Setting("handshake-retry-interval", "5 ms", "1 m")]
    public TimeSpan HandshakeRetryInterval { get; init => field = Choose(value); } = TimeSpan.FromMilliseconds(200);

    /// <summary>How long address validation cookies of this listener are valid.</summary>
    [Setting("cookie-lifetime", "100 ms", "1 h")]
    public TimeSpan CookieLifetime { get; init => field = Choose(value); } = TimeSpan.FromSeconds(10);

    /// <summary>The pause after the first failed connection attempt.</summary>
    [Setting("reconnect-backoff.initial", "1 ms", "5 m")]
    public TimeSpan ReconnectBackoff { get; init => field = Choose(value); } = TimeSpan.FromMilliseconds(500);

    /// <summary>The factor by which the pause grows with each failed attempt.</summary>
    [Setting("reconnect-backoff.multiplier", "1", "10")]
    public double ReconnectBackoffFactor { get; init => field = Choose(value); } = 1.5;

    /// <summary>The share by which each pause is randomly longer or shorter: 0 to 0.9.</summary>
    [Setting("reconnect-backoff.jitter", "0", "0.9")]
    public double ReconnectBackoffJitter { get; init => field = Choose(value); } = 0.5;

    /// <summary>The maximum pause between connection attempts, including jitter.</summary>
    [Setting("reconnect-backoff.maximum", "1 ms", "1 h")]
    public TimeSpan ReconnectBackoffMaximum { get; init => field = Choose(value); } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The time without sent datagrams after which a connection sends a PING. It doubles while no messages are sent.
    /// </summary>
    [Setting("heartbeat-interval", "10 ms", "5 m")]
    public TimeSpan HeartbeatInterval { get; init => field = Choose(value); } = TimeSpan.FromSeconds(1);

    /// <summary>The time after which a peer that should have answered is reported as unreachable.</summary>
    [Setting("unreachable-timeout", "50 ms", "1 h")]
    public TimeSpan UnreachableTimeout { get; init => field = Choose(value); } = TimeSpan.FromSeconds(5);

    /// <summary>The time after which unacknowledged messages to an unresponsive peer are reported as undelivered.</summary>
    [Setting("give-up-timeout", "100 ms", "12 h")]
    public TimeSpan GiveUpTimeout { get; init => field = Choose(value); } = TimeSpan.FromSeconds(30);

    /// <summary>The time without received datagrams after which a receiver ends the connection.</summary>
    [Setting("idle-timeout", "200 ms", "24 h")]
    public TimeSpan IdleTimeout { get; init => field = Choose(value); } = TimeSpan.FromSeconds(90);

    /// <summary>The maximum time that closing a connection waits for acknowledgements of accepted messages.</summary>
    [Setting("shutdown-flush-timeout", "1 ms", "10 m")]
    public TimeSpan ShutdownFlushTimeout { get; init => field = Choose(value); } = TimeSpan.FromSeconds(5);

    /// <summary>The number of reliable lanes of a connection.</summary>
    internal int LaneCount => LaneIds.FirstOrdinary + OrdinaryLanes;

    /// <summary>The largest datagram that a connection sends or receives.</summary>
    internal int LargestDatagram => Math.Max(DatagramSize, MaximumDatagramSize);

    /// <summary>The maximum number of packets in flight.</summary>
    internal int MaximumPacketsInFlight =>
        (int)System.Numerics.BitOperations.RoundUpToPowerOf2(
            (uint)Math.Clamp(MaximumCongestionWindow / DatagramSize * 2, 1_024, 65_536));

    /// <summary>
    /// With TLS: the number of datagrams that a dialer encrypts with one key. AES-GCM allows 2^23 (RFC 9001, section 6.6).
    /// </summary>
    internal long DatagramsPerKey { get; init; } = 1 << 22;

    /// <summary>Returns how payloads may be compressed on a connection.</summary>
    /// <param name="isEncrypted">Whether the connection uses TLS.</param>
    internal Compression CompressionOf(bool isEncrypted) => isEncrypted && !TlsAllowCompression ? Compression.Off : Compression;

    /// <summary>Returns the size limit for messages on a lane.</summary>
    /// <param name="lane">The lane number.</param>
    /// <returns>The limit in bytes.</returns>
    internal int MaximumMessageSizeOf(int lane) =>
        lane == LaneIds.Control ? Math.Min(ControlMaximumMessageSize, MaximumMessageSize) : MaximumMessageSize;

    /// <summary>Returns the send queue limit of a reliable lane.</summary>
    /// <param name="lane">The lane number.</param>
    /// <returns>The limit in bytes.</returns>
    internal long SendQueueOf(int lane) => lane switch
    {
        LaneIds.Control => ControlSendQueue,
        LaneIds.Bulk => BulkSendQueue,
        _ => OrdinarySendQueue,
    };

    /// <summary>Checks all values and the relations between them.</summary>
    /// <returns>These settings.</returns>
    /// <exception cref="ArgumentException">A value is not allowed. The message contains the allowed range.</exception>
    internal ProtocolSettings Validate()
    {
        InRange(nameof(DatagramSize), DatagramSize, Datagram.HelloMinimumSize, Datagram.MaximumSize);
        InRange(nameof(MaximumDatagramSize), MaximumDatagramSize, Datagram.HelloMinimumSize, Datagram.MaximumSize);
        InRange(nameof(MaximumMessageSize), MaximumMessageSize, 1, 1 << 30);
        InRange(nameof(ControlMaximumMessageSize), ControlMaximumMessageSize, 1, 1 << 30);
        InRange(nameof(OrdinaryLanes), OrdinaryLanes, 1, LaneIds.MaximumOrdinaryLanes);
        Require((OrdinaryLanes & (OrdinaryLanes - 1)) == 0, nameof(OrdinaryLanes), OrdinaryLanes, "a power of two");
        InRange(nameof(ControlSendQueue), ControlSendQueue, 1_024, 1L << 40);
        InRange(nameof(OrdinarySendQueue), OrdinarySendQueue, 1_024, 1L << 40);
        InRange(nameof(BulkSendQueue), BulkSendQueue, 1_024, 1L << 40);
        InRange(nameof(UnreliableSendQueue), UnreliableSendQueue, 1_024, 1L << 30);
        InRange(nameof(UnreliableReceiveQueue), UnreliableReceiveQueue, Datagram.HelloMinimumSize, 1 << 30);
        Require(HighWatermark is > 0 and <= 1, nameof(HighWatermark), HighWatermark, "above 0, at most 1");
        Require(LowWatermark >= 0 && LowWatermark < HighWatermark, nameof(LowWatermark), LowWatermark, "below HighWatermark");
        InRange(nameof(InitialWindow), InitialWindow, 16 << 10, 1 << 30);
        InRange(nameof(MaximumWindow), MaximumWindow, InitialWindow, 1 << 30);
        Require(BulkShare is >= 0 and <= 0.9, nameof(BulkShare), BulkShare, "0 to 0.9");
        InRange(nameof(MaximumCongestionWindow), MaximumCongestionWindow, 10 * DatagramSize, 1 << 30);
        InRange(nameof(FixedWindow), FixedWindow, 2 * DatagramSize, MaximumCongestionWindow);
        InRange(nameof(DatagramsPerKey), DatagramsPerKey, 1, 1 << 22);
        InRange(nameof(AckEveryPackets), AckEveryPackets, 1, 1_000);
        ValidateTimes();
        return this;
    }

    /// <summary>Notes that code sets a property. That is a choice, even if the value equals the default.</summary>
    private protected T Choose<T>(T value, [CallerMemberName] string property = "")
    {
        Chosen = Chosen.With(property, Choice.Value);
        return value;
    }

    private static void Require(bool holds, string name, object value, string allowed)
    {
        if (!holds)
            throw new ArgumentException($"{name} is {value}; allowed: {allowed}.", name);
    }

    private static void InRange(string name, long value, long low, long high) =>
        Require(value >= low && value <= high, name, value, $"{low} to {high}");

    private static void Positive(string name, TimeSpan value, TimeSpan high) =>
        Require(value > TimeSpan.Zero && value <= high, name, value, $"above 0, at most {high}");

    private void ValidateTimes()
    {
        var day = TimeSpan.FromDays(1);
        Positive(nameof(InitialRtt), InitialRtt, TimeSpan.FromSeconds(10));
        Require(
            MaximumAckDelay.TotalMilliseconds is >= 0.1 and <= 50, nameof(MaximumAckDelay), MaximumAckDelay, "0.1 to 50 ms");
        Positive(nameof(HandshakeTimeout), HandshakeTimeout, day);
        Positive(nameof(HandshakeRetryInterval), HandshakeRetryInterval, HandshakeTimeout);
        Positive(nameof(CookieLifetime), CookieLifetime, day);
        Positive(nameof(ReconnectBackoff), ReconnectBackoff, ReconnectBackoffMaximum);
        Positive(nameof(ReconnectBackoffMaximum), ReconnectBackoffMaximum, day);
        Require(
            ReconnectBackoffFactor is >= 1 and <= 10, nameof(ReconnectBackoffFactor), ReconnectBackoffFactor, "1 to 10");
        Require(
            ReconnectBackoffJitter is >= 0 and <= 0.9, nameof(ReconnectBackoffJitter), ReconnectBackoffJitter, "0 to 0.9");
        Positive(nameof(HeartbeatInterval), HeartbeatInterval, day);
        Positive(nameof(UnreachableTimeout), UnreachableTimeout, GiveUpTimeout);
        Require(
            UnreachableTimeout > HeartbeatInterval,
            nameof(UnreachableTimeout),
            UnreachableTimeout,
            "longer than HeartbeatInterval");
        Positive(nameof(GiveUpTimeout), GiveUpTimeout, day);
        Positive(nameof(ShutdownFlushTimeout), ShutdownFlushTimeout, day);
        Require(
            IdleTimeout.Ticks > 3 * HeartbeatInterval.Ticks,
            nameof(IdleTimeout),
            IdleTimeout,
            "longer than 3 × HeartbeatInterval");
    }
}
