using ActorUdp.Configuration;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// The limits of Akka that the application has raised. No default of ActorUdp is stricter than such a limit. A setting in section
/// <c>actor-udp</c> wins, with a warning.
/// </summary>
/// <param name="config">The result of <see cref="TransportSections.Resolve"/>.</param>
internal sealed class RaisedLimits(Config config)
{
    private const int LargestSize = 1 << 30;

    private static readonly TimeSpan _longestGiveUp = TimeSpan.FromHours(12);

    // Akka waits for a silent node for the sum of the times in a row.
    private static readonly string[][] _silences =
    [
        [
            "akka.remote.transport-failure-detector.acceptable-heartbeat-pause",
            "akka.remote.transport-failure-detector.heartbeat-interval",
        ],
        [
            "akka.remote.watch-failure-detector.acceptable-heartbeat-pause",
            "akka.remote.watch-failure-detector.heartbeat-interval",
        ],
        ["akka.cluster.failure-detector.acceptable-heartbeat-pause", "akka.cluster.split-brain-resolver.stable-after"],
        ["akka.cluster.failure-detector.acceptable-heartbeat-pause", "akka.cluster.auto-down-unreachable-after"],
        ["akka.remote.initial-system-message-delivery-timeout"],
    ];

    /// <summary>How many system messages may wait for a node.</summary>
    public int SystemMessages { get; } = Math.Max(20_000, config.GetInt("akka.remote.system-message-buffer-size"));

    /// <summary>How many bytes of messages may wait for all nodes together. No setting makes the heap larger.</summary>
    public long Waiting { get; } = RemoteDefaults.MaximumWaiting;

    /// <summary>How many bytes of messages all regions and proxies may hold: a sixteenth of the memory.</summary>
    public long Held => Waiting / 8;

    /// <summary>
    /// How many bytes of messages may wait for a node whose ports are closed. DotNetty keeps none, so this only has to bridge a
    /// restart.
    /// </summary>
    public long ForClosedPorts => Math.Min(Waiting / 16, 32 << 20);

    /// <summary>How long Akka waits for the first answer of a node.</summary>
    public TimeSpan FirstAnswer
    {
        get
        {
            var names = TransportSections.Names(config);
            string[] others = names.Contains(TransportSections.Default)
                ? []
                : ["akka.remote.handshake-timeout", $"{TransportSections.Default}.connection-timeout"];
            var own = Durations.Finite(config.GetTimeSpan($"{names[0]}.connection-timeout", TimeSpan.FromSeconds(15)));
            return others.Where(IsRaised).Select(TimeOf).Append(own).Max();
        }
    }

    /// <summary>Raises defaults.</summary>
    public UdpSettings Apply(UdpSettings defaults)
    {
        int AtLeast(int own, string key) => (int)Math.Clamp(Largest(config, key).Bytes, own, LargestSize);
        var giveUp = Min(Max(LongestSilence().Time, FirstAnswer), _longestGiveUp);

        // A default must not conflict with a setting.
        if (ChosenIdleTimeout() is { } idle)
            giveUp = Min(giveUp, idle - TimeSpan.FromSeconds(1));
        return defaults with
        {
            MaximumMessageSize = AtLeast(defaults.MaximumMessageSize, "maximum-frame-size"),
            OverflowQueue = Math.Max(defaults.OverflowQueue, RoomFor(Largest(config, "maximum-frame-size").Bytes)),
            SocketSendBuffer = AtLeast(defaults.SocketSendBuffer, "send-buffer-size"),
            SocketReceiveBuffer = AtLeast(defaults.SocketReceiveBuffer, "receive-buffer-size"),
            ReceiveQueue = AtLeast((int)defaults.ReceiveQueue, "receive-buffer-size"),
            GiveUpTimeout = Max(defaults.GiveUpTimeout, giveUp),
            IdleTimeout = Max(defaults.IdleTimeout, 2 * giveUp),
        };
    }

    /// <summary>Finds the settings in force that lose messages which Akka's limits allow.</summary>
    public IEnumerable<ConfigurationProblem> FindStricter(UdpSettings settings)
    {
        var (frameKey, frame) = Largest(config, "maximum-frame-size");
        var lower = $"is lower than {frameKey} = {SettingUnits.Format(frame)}";
        if (frame > TcpSettings.DefaultFrameLimit && settings.MaximumMessageSize < frame)
        {
            var remedy = settings.MaximumMessageSize < LargestSize ? "Remove or raise the setting" : "ActorUdp allows no more";
            yield return Warning(
                nameof(settings.MaximumMessageSize), $"{lower}, so larger messages become dead letters. {remedy}");
        }
        else if (frame > TcpSettings.DefaultFrameLimit && settings.OverflowQueue < frame)
        {
            yield return Warning(
                nameof(settings.OverflowQueue), $"{lower}, so a larger message becomes a dead letter if it has to wait");
        }
        var (keys, silence) = LongestSilence();
        if (silence > RemoteDefaults.Settings.GiveUpTimeout && settings.GiveUpTimeout < silence)
        {
            yield return Warning(
                nameof(settings.GiveUpTimeout),
                $"messages to a silent node are given up after this time, but Akka waits {SettingUnits.Format(silence)} for it "
                    + $"({string.Join(", ", keys.Where(IsRaised))}). "
                    + "The timeout may be 12 h, and must be below actor-udp.idle-timeout");
        }

        ConfigurationProblem Warning(string property, string message) =>
            ConfigurationProblem.Warning(SettingKeys.Of(property).FullName, SettingKeys.Of(property).TextIn(settings), message);
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private static long RoomFor(long frame) => Math.Min(frame, LargestSize) + IRemoting.MaximumHeader;

    /// <summary>The largest value of a key among the transports. A node without TCP keeps that of the default section.</summary>
    private static (string Key, long Bytes) Largest(Config config, string name)
    {
        var largest = (Key: "", Bytes: 0L);
        foreach (var section in TransportSections.Names(config).Append(TransportSections.Default))
        {
            if (AkkaReference.SizeOf(config.GetValue($"{section}.{name}")) is { } bytes && bytes > largest.Bytes)
                largest = ($"{section}.{name}", bytes);
        }
        return largest;
    }

    private static TimeSpan DefaultOf(string key) =>
        AkkaReference.DurationOf(AkkaReference.Core.Defaults.GetValueOrDefault(key)) ?? TimeSpan.Zero;

    private TimeSpan? ChosenIdleTimeout()
    {
        const string Key = "idle-timeout";
        var own = SettingKeys.SectionOf(config);
        return !own.IsEmpty && OwnSection.Sets(own, Key) ? AkkaReference.DurationOf(own.GetValue(Key)) : null;
    }

    private TimeSpan TimeOf(string key) => AkkaReference.DurationOf(config.GetValue(key)) ?? DefaultOf(key);

    private bool IsRaised(string key) => TimeOf(key) > DefaultOf(key);

    private (string[] Keys, TimeSpan Time) LongestSilence()
    {
        (string[] Keys, TimeSpan Time) longest = ([], TimeSpan.Zero);
        foreach (var keys in _silences.Where(keys => keys.Any(IsRaised)))
        {
            var time = new TimeSpan(keys.Sum(key => TimeOf(key).Ticks));
            if (time > longest.Time)
                longest = (keys, time);
        }
        return longest;
    }
}
