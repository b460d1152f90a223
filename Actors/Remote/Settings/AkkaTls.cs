using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;
using ActorUdp.Endpoints;
using ActorUdp.Security;
using Akka.Actor.Setup;
using Akka.Remote.Transport.DotNetty;
using TlsCertificateSource = Akka.IO.TlsCertificateSource;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// Applies the TLS settings of Akka's TCP transport to UDP, so that a node has one configuration for both. As in Akka, a
/// <see cref="DotNettySslSetup"/> replaces the whole section <c>ssl</c> of the configuration.
/// </summary>
internal static class AkkaTls
{
    /// <summary>Turns TLS on if Akka's transport uses it.</summary>
    /// <param name="defaults">The settings without TLS.</param>
    /// <param name="config">The configuration of the actor system.</param>
    /// <param name="section">The path of the settings of Akka's transport.</param>
    public static UdpSettings Add(UdpSettings defaults, Config config, string section) =>
        IsOn(config.GetConfig(section)) ? defaults with { TlsEnabled = true } : defaults;

    /// <summary>Loads the certificates of a node. Returns null if none is configured and TLS is off.</summary>
    /// <param name="setup">The setup of its actor system.</param>
    /// <param name="config">The configuration of its actor system.</param>
    /// <param name="section">The path of the settings of Akka's transport.</param>
    /// <param name="log">Receives changes of the certificates, and problems with new ones.</param>
    /// <param name="time">The time at which certificates must be valid.</param>
    /// <exception cref="ConfigurationException">A certificate can't be used, or another setting is invalid.</exception>
    public static TransportTls? Create(
        ActorSystemSetup setup, Config config, string section, ILoggingAdapter log, TimeProvider time)
    {
        var own = setup.Get<TlsSetup>() is { HasValue: true } found ? found.Value : null;
        var defaults = Add(RemoteDefaults.Settings, config, section);
        var ports = PortsOf(setup, config, section);
        if (own is null && !defaults.TlsEnabled && ports.Unapplied is null && SettingKeys.SectionOf(config).IsEmpty)
            return null;
        var options = own?.Options ?? new TlsOptions();
        if (ModeRules.ModeOf(UdpSettings.Read(SettingKeys.SectionOf(config), defaults), options) is not TlsMode.Auto and var mode)
        {
            RequireNotWeaker(mode, config.GetConfig(section), section);
            return CreateWithMode(setup, options, config, section, log, time);
        }
        var isShared = defaults.TlsEnabled && !options.HasCertificate;
        var akka = isShared && setup.Get<DotNettySslSetup>() is { HasValue: true } code ? code.Value : null;
        defaults = defaults.TlsEnabled ? AddRules(defaults, akka, config, section) : defaults;
        var settings = UdpSettings.Read(SettingKeys.SectionOf(config), defaults);

        // UDP may have a certificate of its own.
        if (akka is not null || (isShared && settings is { TlsCertificatePath: "", TlsUseThumbprintOverFile: false }))
        {
            options = options with { Shared = Share(akka, settings, config, section, log, time) };
            options.Shared.IsMutual = defaults.TlsRequireMutualAuthentication;
        }
        if (own is not null && defaults.TlsEnabled)
        {
            foreach (var ignored in FindIgnored(setup, options, settings, config, section))
                log.Warning("{Problem}", ignored);
        }
        var context = TransportTls.Create(settings, options, log, time, ports);
        if (own is not null)
            own.Context = context;
        return context;
    }

    /// <summary>
    /// Whether a node only has Akka's own TLS, and no TCP for it. The TestKit replaces DotNetty's TLS in this way.
    /// </summary>
    public static bool IsLeftOut(ActorSystemSetup setup, Config config, string section, UdpSettings chosen)
    {
        var options = setup.Get<TlsSetup>() is { HasValue: true } found ? found.Value.Options : new();
        var hasOwn = chosen.TlsEnabled || ModeRules.ModeOf(chosen, options) != TlsMode.Auto;
        return !hasOwn && !RemoteDefaults.IsTcp(config.GetConfig(section))
            && TransportSections.HasSsl(config, TransportSections.Default);
    }

    /// <exception cref="ConfigurationException">Akka's transport requires TLS, and the mode doesn't.</exception>
    public static void RequireNotWeaker(TlsMode mode, Config transport, string section)
    {
        if (mode != TlsMode.Require && IsOn(transport))
        {
            throw new ConfigurationException(
                $"actor-udp.tls.mode = {ModeRules.NameOf(mode)}: is weaker than {section}.enable-ssl = on, which options.Tls and "
                + "Tls:Enabled set, too. Use require. Or remove those, and set actor-udp.tls.secret-file or certificate.path");
        }
    }

    /// <summary>Tells Akka's rules which nodes are connected. Nothing has been sent yet.</summary>
    public static void Attach(LocalNode local, Func<PeerAddress, Address?> addressOf)
    {
        if (local.Tls?.Shared is { } shared)
        {
            // The thumbprint of the certificate that each peer had when it was dialed the last time.
            ConditionalWeakTable<OutboundLink, string?> dialed = [];
            shared.HasConnected = (peer, thumbprint) => local.Inbound.DialersAt(peer).Any(link =>
                link.Certificate is { } known && (known.Length == 0 || thumbprint is null || known == thumbprint));
            shared.OnAccepted = (peer, thumbprint) =>
            {
                if (local.Outbound.Find(peer) is { } link)
                    dialed.AddOrUpdate(link, thumbprint);
            };
            shared.HasAccepted = (peer, thumbprint) =>
                (peer is null ? local.Outbound.AsEnumerable() : local.Outbound.Find(peer) is { } link ? [link] : []).Any(
                    known => (dialed.TryGetValue(known, out var last) ? last : null) == thumbprint
                        && known.Connection.State == OutboundState.Established);
            shared.NameOf = peer => addressOf(peer)?.WithProtocol("ssl.tcp").ToString() ?? peer.HostAndPort;
        }
    }

    /// <summary>Loads the certificate, and passes its chain to Akka's TCP transport, which has just started.</summary>
    public static void Start(LocalNode local)
    {
        if (local.Tls is { Node.HasMode: false } tls && (tls.Shared?.HasCertificate ?? UsesOptions(local.System.Settings.Setup)))
        {
            new TcpChains(tls, tls.Shared?.IsMutual ?? true).Attach(local);
            _ = tls.Certificate;
        }
    }

    /// <summary>The same certificate and rules for TCP.</summary>
    /// <param name="setup">The setup for UDP, with a certificate.</param>
    public static DotNettySslSetup ToAkka(TlsSetup setup)
    {
        TransportTls Context() =>
            setup.Context
            ?? throw new InvalidOperationException("The actor system must use the provider that WithActorUdp sets.");
        var akka = DotNettySslSetup.FromSource(
            TlsCertificateSource.FromCallback(() => Context().Certificate),
            suppressValidation: false,
            requireMutualAuthentication: true,
            validateCertificateHostname: true,
            (certificate, received, peer, errors, log) =>
            {
                // Until Start, Akka builds the chain with the authorities of the operating system.
                var rules = Context().Rules;
                using var chain = new X509Chain { ChainPolicy = rules.ChainPolicy() };
                chain.ChainPolicy.ExtraStore.AddRange(received?.ChainPolicy.ExtraStore ?? []);
                if (certificate is not null)
                    chain.Build(certificate);
                var failure = rules.Check(certificate, chain, errors, peer, null);
                if (failure is not null)
                    log?.Warning("The TLS handshake over TCP failed: {Cause}", failure.Text);
                return failure is null;
            });
        setup.ForTcp = akka;
        return akka;
    }

    /// <summary>With <c>enable-ssl</c>, Akka's certificate and rules still count. They apply in both directions.</summary>
    private static TransportTls CreateWithMode(
        ActorSystemSetup setup, TlsOptions options, Config config, string section, ILoggingAdapter log, TimeProvider time)
    {
        var defaults = Add(RemoteDefaults.Settings, config, section);
        var akka = !UsesOptions(setup) && setup.Get<DotNettySslSetup>() is { HasValue: true } code ? code.Value : null;
        var settings = UdpSettings.Read(
            SettingKeys.SectionOf(config), defaults.TlsEnabled ? AddRules(defaults, akka, config, section) : defaults);
        var path = options.Apply(settings).TlsCertificatePath;
        if (defaults.TlsEnabled && (akka is not null || NamesCertificate(config, section, other: path)))
        {
            if (options.HasCertificate || path.Length > 0 || settings.TlsUseThumbprintOverFile)
            {
                throw new ConfigurationException(
                    $"actor-udp.tls.mode = require: uses one certificate for UDP and TCP, but {section}.ssl or "
                    + $"{nameof(DotNettySslSetup)} has another one. Remove one of them");
            }
            var shared = Share(akka, settings, config, section, log, time);
            options = options with
            {
                Source = shared.HasCertificate ? shared.Load : null,
                Validator = options.Validator ?? shared.Validator,
            };
        }

        // Our own TCP transport then has all ports.
        return TransportTls.Create(settings, options, log, time, new() { HasTls = defaults.TlsEnabled })!;
    }

    /// <summary>What Akka's transports do at a node without a mode.</summary>
    private static AkkaPorts PortsOf(ActorSystemSetup setup, Config config, string section)
    {
        var transports = TransportSections.Names(config).Where(name => RemoteDefaults.IsTcp(config.GetConfig(name))).ToList();
        var plain = transports.Find(name => !IsOn(config.GetConfig(name)));
        var encrypted = transports.Find(name => IsOn(config.GetConfig(name)));
        return new()
        {
            HasTls = IsOn(config.GetConfig(section)),
            Unapplied = encrypted is null ? FindUnapplied(setup, config, section) : null,
            Open = plain is null ? null : $"the transport {plain}. Set actor-udp.tls.mode = require, or remove that transport.",
            WithOwnRules = encrypted is null || UsesOptions(setup)
                ? null
                : $"the transport {encrypted}, which has Akka's own rules. To apply it there, too, "
                    + "set actor-udp.tls.mode = require. "
                    + "To accept all certificates that Akka accepts, remove that setting.",
        };
    }

    /// <summary>Finds a setting of Akka that asks for TLS at a node whose transports have none.</summary>
    private static string? FindUnapplied(ActorSystemSetup setup, Config config, string section)
    {
        string[] sections = [section, TransportSections.Default];
        if (Array.Find(sections, name => TransportSections.HasSsl(config, name)) is { } enabled)
            return $"{enabled}.enable-ssl";

        // An application may keep its certificate, and turn TLS off for some environments.
        if (Array.Exists(sections, name => AkkaReference.IsWritten(config, $"{name}.enable-ssl")))
            return null;
        if (setup.Get<DotNettySslSetup>().HasValue)
            return nameof(DotNettySslSetup);
        return Array.Find(sections, name => NamesCertificate(config, name, other: null)) is { } named
            ? $"{named}.ssl.certificate"
            : null;
    }

    private static bool IsOn(Config? transport) =>
        transport is not null && RemoteDefaults.IsTcp(transport) && transport.GetBoolean("enable-ssl", false);

    private static bool NamesCertificate(Config config, string section, string? other) => Array.Exists(
        ["path", "thumbprint", "common-name"],
        key => config.GetString($"{section}.ssl.certificate.{key}", "") is [_, ..] set && set != other);

    /// <summary>Whether Akka's TCP transport has the result of <see cref="ToAkka"/>.</summary>
    private static bool UsesOptions(ActorSystemSetup setup) =>
        setup.Get<TlsSetup>() is { HasValue: true, Value.ForTcp: { } own }
        && setup.Get<DotNettySslSetup>() is { HasValue: true } akka
        && akka.Value == own;

    /// <summary>Like <see cref="IgnoredTls.Find"/>, for what concerns Akka's TCP transport.</summary>
    private static IEnumerable<string> FindIgnored(
        ActorSystemSetup setup, TlsOptions options, UdpSettings settings, Config config, string section)
    {
        const string NotOnTcp = "has no effect on Akka's TCP transport";
        if (UsesOptions(setup))
        {
            if (NamesCertificate(config, section, other: options.Folder))
                yield return $"{section}.ssl.certificate has no effect, because TlsOptions provides the certificate.";
            if (!settings.TlsRequireMutualAuthentication)
                yield return $"require-mutual-authentication = off {NotOnTcp}, where TlsOptions requires a certificate.";
            yield break;
        }
        var origin = setup.Get<DotNettySslSetup>().HasValue ? nameof(DotNettySslSetup) : $"{section}.ssl";
        if (options.Shared is null)
        {
            yield return $"{nameof(TlsOptions)} {NotOnTcp}, which follows {origin}. For both, "
                + "provide the certificate only in WithActorUdp.";
        }
    }

    private static UdpSettings AddRules(UdpSettings defaults, DotNettySslSetup? akka, Config config, string section) =>
        defaults with
        {
            TlsSuppressValidation = akka?.SuppressValidation ?? config.GetBoolean($"{section}.ssl.suppress-validation", false),
            TlsRequireMutualAuthentication = akka?.RequireMutualAuthentication
                ?? config.GetBoolean($"{section}.ssl.require-mutual-authentication", true),
            TlsValidateCertificateHostname = akka?.ValidateCertificateHostname
                ?? config.GetBoolean($"{section}.ssl.validate-certificate-hostname", false),
        };

    /// <summary>The address of a dialer as Akka's socket has it, which also accepts IPv6.</summary>
    private static string AsOverTcp(string peer) => Socket.OSSupportsIPv6 && IPEndPoint.TryParse(peer, out var address)
        ? new IPEndPoint(address.Address.MapToIPv6(), address.Port).ToString()
        : peer;

    private static SharedTls Share(
        DotNettySslSetup? akka, UdpSettings settings, Config config, string section, ILoggingAdapter log, TimeProvider time)
    {
        // A certificate in the configuration is loaded at once, because these errors name the setting and Akka's don't.
        AkkaCertificate? configured = akka is null ? new(config, section, settings.TlsRequireMutualAuthentication) : null;
        _ = configured?.Find();
        var origin = configured?.Origin ?? nameof(DotNettySslSetup);
        TlsValidator? validator =
            akka?.CustomValidator is { } custom
                ? (certificate, chain, peer, errors) => custom(certificate, chain, AsOverTcp(peer), errors, log)
                : null;
        if (akka is not null && IsEmpty(akka))
        {
            var temporary = new Lazy<NodeCertificate>(() => new(CreateTemporary(time), [], origin));
            return new SharedTls(
                () => new(temporary.Value, $"{origin} has no certificate. Other nodes can't connect to this one."), validator)
            {
                HasCertificate = false,
            };
        }
        var file = configured?.SingleFile is { } path ? new UnchangedFiles(path, time) : null;
        return new SharedTls(() => file?.Load(Load) ?? Load().Loaded, validator);

        (Loaded<NodeCertificate> Loaded, IEnumerable<X509Certificate2>) Load()
        {
            var certificate = configured?.Find() ?? akka!.Certificate;
            var problem = settings.TlsSuppressValidation || akka?.CustomValidator is not null
                ? null
                : NodeCertificate.ProblemOfPurpose(certificate, settings.TlsRequireMutualAuthentication)
                    ?? NodeCertificate.ProblemOfDates(certificate, time.GetUtcNow());
            var canAnswer = NodeCertificate.ProblemOfPurpose(certificate, dials: false) is null
                && NodeCertificate.ProblemOfDates(certificate, time.GetUtcNow()) is null;
            var warning = problem is null
                ? null
                : $"{origin}: {NodeCertificate.Describe(certificate)}: {problem}. "
                    + $"Other nodes refuse it{(canAnswer ? " when this one connects to them" : "")}.";
            return (new(new NodeCertificate(certificate, configured?.FindOthers() ?? [], origin), warning), [certificate]);
        }
    }

    private static bool IsEmpty(DotNettySslSetup setup)
    {
        try
        {
            return setup.Certificate is null;
        }
        catch (Exception)
        {
            // Its source has none yet.
            return false;
        }
    }

    /// <summary>A certificate that nobody trusts.</summary>
    private static X509Certificate2 CreateTemporary(TimeProvider time)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = time.GetUtcNow();
        var request = new CertificateRequest("CN=no certificate", key, HashAlgorithmName.SHA256);
        return KeyImport.ForTls(request.CreateSelfSigned(now.AddDays(-1), now.AddYears(10)));
    }
}
