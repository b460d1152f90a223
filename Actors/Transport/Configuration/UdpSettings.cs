using System.ComponentModel;
using System.Security.Cryptography.X509Certificates;

namespace ActorUdp.Configuration;

/// <summary>
/// The settings of the transport, from section <c>actor-udp</c> of the configuration. The reference configuration, akka.hocon,
/// documents all of them. <c>new UdpSettings()</c> has its defaults. Sizes are in bytes. Immutable.
/// </summary>
public sealed record UdpSettings : ProtocolSettings
{
    // Null stands for the value "auto".
    private readonly TimeSpan? _gracePeriod;
    private readonly bool? _losslessHandOff;
    private readonly bool? _holdMessages;

    /// <summary>The address or host name that the listener binds to.</summary>
    [TextSetting("hostname", TextKind.HostOrSocket)]
    public string Hostname { get; init => field = Choose(value); } = "127.0.0.1";

    /// <summary>The port that the listener binds to. 0: the operating system chooses one.</summary>
    [Setting("port", "0", "65535")]
    public int Port { get; init => field = Choose(value); }

    /// <summary>The address or host name that peers dial. Empty: the bound address.</summary>
    [TextSetting("public-hostname", TextKind.Host, "the bound address")]
    public string PublicHostname { get; init => field = Choose(value); } = "";

    /// <summary>The port that peers dial. 0: the bound port.</summary>
    [Setting("public-port", "0", "65535")]
    public int PublicPort { get; init => field = Choose(value); }

    /// <summary>
    /// Whether to advertise the address to peers. If not, they reply to the source address of received datagrams.
    /// </summary>
    [Setting("advertise")]
    public bool Advertise { get; init => field = Choose(value); } = true;

    /// <summary>Nodes with different cluster IDs reject each other.</summary>
    [TextSetting("cluster-id", TextKind.Name)]
    public string ClusterId { get; init => field = Choose(value); } = "default";

    /// <summary>The version of the application. Nodes with different versions reject each other.</summary>
    [Setting("application-version", "0", "2147483647")]
    public int ApplicationVersion { get; init => field = Choose(value); }

    /// <summary>The name in the logs and events of peers. Empty: the name of the actor system.</summary>
    [TextSetting("node-name", TextKind.Name, "the name of the actor system")]
    public string NodeName { get; init => field = Choose(value); } = "";

    /// <summary>The key for stateless resets. Empty: derived from <see cref="ClusterId"/>. Don't log it.</summary>
    [TextSetting("reset-secret", TextKind.Secret, "a key derived from cluster-id")]
    public string ResetSecret { get; init => field = Choose(value); } = "";

    /// <summary>A file with the output of <c>actorudp secret</c>. It turns TLS on for UDP and TCP.</summary>
    [TextSetting("tls.secret-file", TextKind.Path, "none")]
    public string TlsSecretFile { get; init => field = Choose(value); } = "";

    /// <summary>Which connections use TLS. It needs a secret or a certificate, and doesn't change addresses.</summary>
    [Setting("tls.mode")]
    public TlsMode TlsMode { get; init => field = Choose(value); }

    /// <summary>Whether this node dials its peers with TLS and accepts only such connections.</summary>
    [Setting("tls.enabled")]
    public bool TlsEnabled { get; init => field = Choose(value); }

    /// <summary>Whether a node with a certificate, but without a mode, also accepts connections without it.</summary>
    [Setting("tls.accept-plain")]
    public bool TlsAcceptPlain { get; init => field = Choose(value); }

    /// <summary>The file or folder with this node's certificate and private key.</summary>
    [TextSetting("tls.certificate.path", TextKind.Path, "none")]
    public string TlsCertificatePath { get; init => field = Choose(value); } = "";

    /// <summary>The password of the private key. Don't log it.</summary>
    [TextSetting("tls.certificate.password", TextKind.Password, "none")]
    public string TlsCertificatePassword { get; init => field = Choose(value); } = "";

    /// <summary>Whether the certificate comes from the operating system's store, by its thumbprint.</summary>
    [Setting("tls.certificate.use-thumbprint-over-file")]
    public bool TlsUseThumbprintOverFile { get; init => field = Choose(value); }

    /// <summary>The thumbprint of the certificate in the store.</summary>
    [TextSetting("tls.certificate.thumbprint", TextKind.Name, "none")]
    public string TlsThumbprint { get; init => field = Choose(value); } = "";

    /// <summary>The name of the store.</summary>
    [TextSetting("tls.certificate.store-name", TextKind.Name, "My, the personal store")]
    public string TlsStoreName { get; init => field = Choose(value); } = "";

    /// <summary>The location of the store.</summary>
    [Setting("tls.certificate.store-location")]
    public StoreLocation TlsStoreLocation { get; init => field = Choose(value); } = StoreLocation.CurrentUser;

    /// <summary>Whether any certificate is accepted from peers, whoever has issued it and whenever it expires.</summary>
    [Setting("tls.suppress-validation")]
    public bool TlsSuppressValidation { get; init => field = Choose(value); }

    /// <summary>Whether peers that dial this node need a certificate.</summary>
    [Setting("tls.require-mutual-authentication")]
    public bool TlsRequireMutualAuthentication { get; init => field = Choose(value); } = true;

    /// <summary>Whether the certificate of a dialed peer must have the host name or IP address that was dialed.</summary>
    [Setting("tls.validate-certificate-hostname")]
    public bool TlsValidateCertificateHostname { get; init => field = Choose(value); }

    /// <summary>The PEM file with the certificates of the authorities that may issue certificates of peers.</summary>
    [TextSetting("tls.trusted-ca", TextKind.Path, "the authorities that the operating system trusts")]
    public string TlsTrustedCa { get; init => field = Choose(value); } = "";

    /// <summary>A peer's certificate must have at least one of these names. Empty: any name.</summary>
    [TextSetting("tls.peer-names", TextKind.Names, "any name")]
    public TextList TlsPeerNames { get; init => field = Choose(value); } = [];

    /// <summary>How often the files with certificates are read again.</summary>
    [Setting("tls.refresh-interval", "100 ms", "24 h")]
    public TimeSpan TlsRefreshInterval { get; init => field = Choose(value); } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Messages that nodes exchange in a fast format instead of Akka's default: assemblies, namespaces or types. Only for
    /// Akka.Remote, with the package ActorUdp.FastMessages.
    /// </summary>
    [TextSetting("fast-messages", TextKind.Names, "none")]
    public TextList FastMessages { get; init => field = Choose(value); } = [];

    /// <summary>
    /// The application's serializers that may be called from several threads at once, by their names in
    /// <c>akka.actor.serializers</c>. Only for Akka.Remote.
    /// </summary>
    [TextSetting("thread-safe-serializers", TextKind.Names, "none")]
    public TextList ThreadSafeSerializers { get; init => field = Choose(value); } = [];

    /// <summary>
    /// Whether an Akka cluster removes a member at once when most members can prove that its process has ended.
    /// </summary>
    [Setting("fast-failover")]
    public bool FastFailover { get; init => field = Choose(value); }

    /// <summary>The TCP port that <see cref="FastFailover"/> needs. 0: the operating system chooses one.</summary>
    [Setting("fast-failover-port", "0", "65535")]
    public int FastFailoverPort { get; init => field = Choose(value); }

    /// <summary>
    /// For how long Akka doesn't suspect a node whose process answers while a thread pool is blocked. Zero: off. Only for
    /// Akka.Remote.
    /// </summary>
    [Setting("busy-node-patience", "1 s", "1 h", MayBeOff = true)]
    public TimeSpan BusyNodePatience { get; init => field = Choose(value); }

    /// <summary>
    /// How long the platform lets a node live after SIGTERM. <see cref="LosslessHandOff"/> only waits while the rest of it is
    /// enough for Akka's own steps. Unless it is set, an Akka node assumes 10 s in a container outside Kubernetes, and 30 s
    /// elsewhere. Setting it also makes a leaving node wait for backlogs.
    /// </summary>
    [Setting("grace-period", "1 s", "1 h")]
    public TimeSpan GracePeriod { get => _gracePeriod ?? Platform.GracePeriod; init => _gracePeriod = Choose(value); }

    /// <summary>
    /// Whether shards and singletons move without losing the messages that are on their way. If you set it to true, or set
    /// <see cref="GracePeriod"/>, a leaving node also waits for backlogs. Otherwise, a moving actor gets 500 ms.
    /// </summary>
    [Setting("lossless-hand-off")]
    public bool LosslessHandOff { get => _losslessHandOff ?? true; init => _losslessHandOff = Choose(value); }

    /// <summary>
    /// Whether messages for entities and singletons wait while their node doesn't respond. If you set it to true, they wait until
    /// the actor runs elsewhere. Unless it is set, they only wait with <see cref="FastFailover"/>, and for at most 3 s.
    /// </summary>
    [Setting("hold-messages")]
    public bool HoldMessages { get => _holdMessages ?? true; init => _holdMessages = Choose(value); }

    /// <summary>
    /// Whether ActorUdp adds anything to Akka.Cluster, such as the lossless hand-off. False: it only carries the messages, and
    /// the features that need more must not be turned on.
    /// </summary>
    [Setting("cluster-features")]
    public bool ClusterFeatures { get; init => field = Choose(value); } = true;

    /// <summary>Whether messages between Akka's actors continue the trace of their sender. Only for Akka.Remote.</summary>
    [Setting("traces")]
    public bool Traces { get; init => field = Choose(value); }

    /// <summary>Whether the name of an actor's span ends with the type of the message. Needs <see cref="Traces"/>.</summary>
    [Setting("trace-message-types")]
    public bool TraceMessageTypes { get; init => field = Choose(value); }

    /// <summary>Whether an Akka node counts requests and messages by type and recipient, for the dashboard and metrics.</summary>
    [Setting("statistics")]
    public bool Statistics { get; init => field = Choose(value); } = true;

    /// <summary>Whether datagrams travel over UDP, TCP, or the one that works.</summary>
    [Setting("path")]
    public PathKind Path { get; init => field = Choose(value); } = PathKind.Auto;

    /// <summary>The socket that senders use.</summary>
    [Setting("send-socket")]
    public SendSocketKind SendSocket { get; init => field = Choose(value); } = SendSocketKind.Connected;

    /// <summary>Whether one system call may send or receive many datagrams, where the operating system supports it.</summary>
    [Setting("batch-io")]
    public bool BatchIo { get; init => field = Choose(value); } = true;

    /// <summary>The number of threads that run the senders and receivers. Each connection stays on one of them.</summary>
    [Setting("threads", "1", "64")]
    public int Threads { get; init => field = Choose(value); } = 1;

    /// <summary>What the transport's thread does when it has no work.</summary>
    [Setting("idle-strategy")]
    public IdleStrategyKind IdleStrategy { get; init => field = Choose(value); } = IdleStrategyKind.Blocking;

    /// <summary>The requested receive buffer of each socket.</summary>
    [Setting("socket-receive-buffer", "64 KiB", "1 GiB")]
    public int SocketReceiveBuffer { get; init => field = Choose(value); } = 4 << 20;

    /// <summary>The requested send buffer of each socket.</summary>
    [Setting("socket-send-buffer", "64 KiB", "1 GiB")]
    public int SocketSendBuffer { get; init => field = Choose(value); } = 4 << 20;

    /// <summary>The maximum number of inbound connections.</summary>
    [Setting("maximum-inbound-connections", "1", "1000000")]
    public int MaximumInboundConnections { get; init => field = Choose(value); } = 4_096;

    /// <summary>The maximum number of inbound connections from one host.</summary>
    [Setting("maximum-inbound-connections-per-host", "1", "1000000")]
    public int MaximumInboundConnectionsPerHost { get; init => field = Choose(value); } = 1_024;

    /// <summary>
    /// The size of received datagrams that may wait for one endpoint actor. Further datagrams are dropped and later
    /// retransmitted.
    /// </summary>
    [Setting("receive-queue", "64 KiB", "1 GiB")]
    public long ReceiveQueue { get; init => field = Choose(value); } = 4 << 20;

    /// <summary>
    /// The size of all Akka messages that a peer hasn't confirmed: in its send queues, and waiting before them.
    /// </summary>
    [Setting("send-queue.overflow", "1 MiB", "64 GiB")]
    public long OverflowQueue { get; init => field = Choose(value); } = 256 << 20;

    /// <summary>The size of messages between consensus replicas that one peer hasn't acknowledged.</summary>
    [Setting("send-queue.replicas", "64 KiB", "64 GiB")]
    public long ReplicaQueue { get; init => field = Choose(value); } = 64 << 20;

    /// <summary>The rate of all streams to one host together, in bytes per second.</summary>
    [Setting("stream-rate-limit", "1 KiB", "1 TiB")]
    public long StreamRateLimit { get; init => field = Choose(value); } = 1L << 40;

    /// <summary>The number of restarts of an endpoint actor within <see cref="RestartWithin"/>.</summary>
    [Setting("restart.maximum", "0", "1000000")]
    public int RestartMaximum { get; init => field = Choose(value); } = 10;

    /// <summary>The period in which failures are counted.</summary>
    [Setting("restart.within", "100 ms", "24 h")]
    public TimeSpan RestartWithin { get; init => field = Choose(value); } = TimeSpan.FromMinutes(1);

    /// <summary>The delay before the first restart. It doubles with each further failure.</summary>
    [Setting("restart.minimum-backoff", "1 ms", "5 m")]
    public TimeSpan RestartMinimumBackoff { get; init => field = Choose(value); } = TimeSpan.FromMilliseconds(10);

    /// <summary>The longest delay before a restart.</summary>
    [Setting("restart.maximum-backoff", "1 ms", "5 m")]
    public TimeSpan RestartMaximumBackoff { get; init => field = Choose(value); } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Not a setting. It stops .NET's binder, which sets every property. That binder would turn all defaults into choices, and
    /// drop keys such as <c>Tls:SecretFile</c>. Use <see cref="Bind"/> instead.
    /// </summary>
    /// <exception cref="NotSupportedException">The property is set.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string UseBindInstead
    {
        get => nameof(Bind);
        set => throw new NotSupportedException(
            $"{GetType().Name} can't be read by .NET's binder, which drops keys such as Tls:SecretFile. "
            + "Use UdpSettings.Bind(section.AsEnumerable(makePathsRelative: true)).");
    }

    /// <summary>
    /// The setting <c>dns-use-ipv6</c> of the transport that has this node's address. Null without Akka.Remote.
    /// </summary>
    internal bool? PrefersIPv6 { get; init; }

    /// <summary>Decides the <see cref="GracePeriod"/> unless that is set.</summary>
    internal Platform Platform { get; init; } = Platform.Machine;

    internal bool IsGracePeriodSet => _gracePeriod is not null;

    /// <summary>Whether <see cref="LosslessHandOff"/> is set, and true.</summary>
    internal bool IsHandOffChosen => _losslessHandOff == true;

    /// <summary>Whether the hand-off has its long waits.</summary>
    internal bool WaitsForBacklogs => _losslessHandOff ?? IsGracePeriodSet;

    /// <summary>Whether <see cref="HoldMessages"/> is set, and true.</summary>
    internal bool HoldsMessagesLong => _holdMessages == true;

    /// <summary>
    /// The reference configuration, akka.hocon, with section <c>actor-udp</c> at its root. Where a default depends on the node,
    /// the file says <c>auto</c>. Reading such a key returns the default without Akka.Remote, but a node still chooses its own.
    /// None of its values overrides one that the application has set.
    /// </summary>
    public static Config DefaultConfig() => SettingKeys.Reference();

    /// <summary>Reads a section <c>actor-udp</c>. Missing keys have their defaults.</summary>
    /// <param name="section">The section, with the keys at its root.</param>
    /// <exception cref="ConfigurationException">
    /// Values are invalid. The message lists each one with its key and what is allowed.
    /// </exception>
    public static UdpSettings Create(Config section) => Create(section, out _);

    /// <summary>Reads a section <c>actor-udp</c>. Missing keys have their defaults.</summary>
    /// <param name="section">The section, with the keys at its root.</param>
    /// <param name="warnings">Unknown keys, with suggestions.</param>
    /// <exception cref="ConfigurationException">
    /// Values are invalid. The message lists each one with its key and what is allowed.
    /// </exception>
    public static UdpSettings Create(Config section, out IReadOnlyList<ConfigurationProblem> warnings)
    {
        ArgumentNullException.ThrowIfNull(section);
        var settings = Read(section, new());
        warnings = UnknownKeys.InSection(Choices.In(section));
        return settings;
    }

    /// <summary>
    /// Reads settings from appsettings.json and other sources of .NET:
    /// <c>UdpSettings.Bind(section.AsEnumerable(makePathsRelative: true))</c>. .NET's own <c>Get</c> and <c>Bind</c> are refused.
    /// </summary>
    /// <param name="values">
    /// Names and values. A name is that of a property or of a key, such as <c>OverflowQueue</c> or <c>SendQueue:Overflow</c>. A
    /// value is written as in .NET or as in akka.hocon, also <c>auto</c>.
    /// </param>
    /// <exception cref="ConfigurationException">Names are unknown, or values are invalid. The message lists each one.</exception>
    public static UdpSettings Bind(IEnumerable<KeyValuePair<string, string?>> values)
    {
        ArgumentNullException.ThrowIfNull(values);

        // Sections have no value.
        var binder = new SettingsBinder(
            section: "", values.Where(pair => pair.Value is not null || SettingsBinder.IsProtection(pair.Key)));
        List<ConfigurationProblem> problems = [];
        var settings = binder.Read(new(), problems);
        if (binder.SecretPath is { } secret)
        {
            const string Message =
                "settings can't contain a secret. Name its file in Tls:SecretFile, or use TlsOptions.FromSecret";
            problems.Add(new(ProblemSeverity.Error, secret, null, Message, ProblemKind.WrongValue));
        }
        const string Unknown = "is no setting. Pass section.AsEnumerable(makePathsRelative: true), with the names of UdpSettings";
        var unknown = binder.Warnings.Where(warning => warning.Kind == ProblemKind.UnknownKey);
        problems.AddRange(unknown.Select(warning => warning with { Severity = ProblemSeverity.Error, Message = Unknown }));
        ThrowIfAny(problems);
        return settings;
    }

    /// <summary>Reads section <c>actor-udp</c> of a whole configuration, such as that of an actor system.</summary>
    /// <param name="root">The configuration. Without the section, all keys have their defaults.</param>
    /// <param name="warnings">Settings that are ignored or probably wrong, with suggestions.</param>
    /// <exception cref="ConfigurationException">
    /// Values are invalid. The message lists each one with its key and what is allowed.
    /// </exception>
    public static UdpSettings CreateFromRoot(Config root, out IReadOnlyList<ConfigurationProblem> warnings) =>
        CreateFromRoot(root, new(), out warnings);

    /// <summary>Like the public overload, with other defaults.</summary>
    internal static UdpSettings CreateFromRoot(
        Config root, UdpSettings defaults, out IReadOnlyList<ConfigurationProblem> warnings)
    {
        ArgumentNullException.ThrowIfNull(root);
        List<ConfigurationProblem> problems = [];
        var settings = SettingsReader.ReadRoot(root, problems, defaults, out var found);
        ThrowIfAny(problems);
        warnings =
        [
            .. found.Select(problem => problem with { Severity = ProblemSeverity.Warning }),
            .. MissingUnits.InSection(SettingKeys.SectionOf(root), () => SettingKeys.All),
        ];
        return settings;
    }

    /// <summary>Checks settings that were created in code.</summary>
    /// <exception cref="ConfigurationException">
    /// Values are invalid. The message lists each one with its key and what is allowed.
    /// </exception>
    public void EnsureValid()
    {
        ThrowIfAny(SettingsReader.Check(this));
        try
        {
            Validate();
        }
        catch (ArgumentException e)
        {
            // The setting has no key, so only code can set it.
            throw new ConfigurationException(e.Message, e);
        }
    }

    /// <summary>
    /// Returns a configuration with the settings that somebody has chosen: in code, or in what <c>Create</c> or
    /// <see cref="Bind"/> has read. That includes values that equal a default. The result is meant to override the configuration
    /// of an application: <c>new UdpSettings { Port = 9000 }.ToConfig().WithFallback(config)</c>. It contains
    /// <see cref="ResetSecret"/> and <see cref="TlsCertificatePassword"/> in plain text.
    /// </summary>
    /// <exception cref="ConfigurationException">
    /// Values are invalid. The message lists each one with its key and what is allowed.
    /// </exception>
    public Config ToConfig()
    {
        var adapted = this with { };
        SettingRelations.AdaptDefaults(adapted, key => key.IsChosenIn(this));
        adapted.EnsureValid();
        ThrowIfAny([.. ProtectionKeys.FindHidden(this, hasOtherTls: false)]);
        List<(string, HoconValue)> values = [];
        foreach (var key in SettingKeys.All)
        {
            if (key.IsChosenIn(this))
                values.Add((key.FullName, key.Kind.Write(key.ValueIn(this))));
            else if (key.ChoiceIn(this).HasFlag(Choice.Auto))
                values.Add((key.FullName, SettingText.Chosen(SettingKind.Auto)));
        }
        return SettingText.ToConfig(values);
    }

    /// <summary>Lists all keys and values. Secrets are masked.</summary>
    public override string ToString() =>
        string.Join(Environment.NewLine, SettingKeys.All.Select(key => key.LineIn(this)));

    /// <summary>Reads a section, without looking for warnings.</summary>
    /// <exception cref="ConfigurationException">Values are invalid.</exception>
    internal static UdpSettings Read(Config section, UdpSettings defaults)
    {
        List<ConfigurationProblem> problems = [];
        var settings = SettingsReader.Read(section, problems, defaults);
        ThrowIfAny(problems);
        return settings;
    }

    /// <summary>The same values as defaults, so that only later changes count as choices.</summary>
    internal UdpSettings AsDefaults() => this with { Chosen = ChosenSettings.None };

    /// <exception cref="ConfigurationException">There are problems. The message lists them.</exception>
    internal static void ThrowIfAny(IReadOnlyList<ConfigurationProblem> problems)
    {
        if (problems.Count > 0)
            throw new ConfigurationException(string.Join(Environment.NewLine, problems));
    }
}
