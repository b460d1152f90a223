using ActorUdp.Configuration;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Configuration;

/// <summary>The problems that <c>actorudp check</c> reports.</summary>
public sealed class SettingsValidatorSpec : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("settings-validator-spec-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("unreachable-timeout = 3 s, heartbeat-interval = 1 s", "unreachable-timeout", "3 × heartbeat-interval")]
    [InlineData("heartbeat-interval = 2 s, unreachable-timeout = 5 s", "unreachable-timeout", "3 × heartbeat-interval")]
    [InlineData("give-up-timeout = 4 s, unreachable-timeout = 5 s", "give-up-timeout", "at least unreachable-timeout")]
    [InlineData("idle-timeout = 30 s", "idle-timeout", "more than give-up-timeout")]
    [InlineData(
        "flow-control { maximum-window = 128 KiB, initial-window = 256 KiB }",
        "flow-control.maximum-window",
        "at least flow-control.initial-window")]
    [InlineData(
        "send-queue { low-watermark = 0.75, high-watermark = 0.75 }",
        "send-queue.low-watermark",
        "less than send-queue.high-watermark")]
    [InlineData(
        "maximum-message-size = 128 KiB, control-maximum-message-size = 256 KiB",
        "control-maximum-message-size",
        "not be more than maximum-message-size")]
    [InlineData(
        "datagram-size = 65507, receive-queue = 64 KiB, socket-receive-buffer = 64 KiB, fixed-window = 64 KiB",
        "fixed-window",
        "2 × datagram-size")]
    [InlineData(
        "handshake-retry-interval = 5 s, handshake-timeout = 5 s", "handshake-retry-interval", "less than handshake-timeout")]
    [InlineData(
        "cookie-lifetime = 200 ms, handshake-retry-interval = 200 ms", "cookie-lifetime", "more than handshake-retry-interval")]
    [InlineData(
        "reconnect-backoff { initial = 500 ms, maximum = 400 ms }",
        "reconnect-backoff.initial",
        "not be more than reconnect-backoff.maximum")]
    [InlineData(
        "restart { minimum-backoff = 10 ms, maximum-backoff = 5 ms }",
        "restart.minimum-backoff",
        "not be more than restart.maximum-backoff")]
    [InlineData("tls.certificate.use-thumbprint-over-file = on", "tls.certificate.thumbprint", "must not be empty")]
    [InlineData("hostname = \"unix:/node.sock\", port = 1", "port", "must be 0 if hostname is a unix: address")]
    [InlineData(
        "hostname = \"unix:/node.sock\", public-hostname = node",
        "public-hostname",
        "must be empty if hostname is a unix: address")]
    [InlineData(
        "tls { peer-names = [a], suppress-validation = on }", "tls.peer-names", "must be [] if tls.suppress-validation is on")]
    public void Conflicting_values_are_errors(string text, string key, string rule)
    {
        var problem = Assert.Single(Check(text));

        Assert.Equal(
            (ProblemSeverity.Error, ProblemKind.Relation, $"actor-udp.{key}"), (problem.Severity, problem.Kind, problem.Key));
        Assert.Contains(rule, problem.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("maximum-message-size = 40000 B", "control-maximum-message-size = 40000 B")]
    [InlineData("control-maximum-message-size = 100 MiB", "maximum-message-size = 100 MiB")]
    [InlineData("heartbeat-interval = 10 s", "unreachable-timeout = 50 s", "give-up-timeout = 100 s", "idle-timeout = 200 s")]
    [InlineData("give-up-timeout = 1 s", "unreachable-timeout = 1 s", "heartbeat-interval = 200 ms")]
    [InlineData("give-up-timeout = 10 m", "idle-timeout = 20 m")]
    [InlineData("flow-control.initial-window = 32 MiB", "flow-control.maximum-window = 32 MiB")]
    [InlineData("flow-control.maximum-window = 64 KiB", "flow-control.initial-window = 64 KiB")]
    [InlineData("send-queue.low-watermark = 0.8", "send-queue.high-watermark = 0.9")]
    [InlineData("send-queue.high-watermark = 0.2", "send-queue.low-watermark = 0.1")]
    [InlineData("handshake-timeout = 100 ms", "handshake-retry-interval = 50 ms")]
    [InlineData("handshake-retry-interval = 10 s", "handshake-timeout = 50 s", "cookie-lifetime = 100 s")]
    [InlineData("cookie-lifetime = 100 ms", "handshake-retry-interval = 50 ms")]
    [InlineData("reconnect-backoff.maximum = 100 ms", "reconnect-backoff.initial = 100 ms")]
    [InlineData("restart.minimum-backoff = 2 s", "restart.maximum-backoff = 2 s")]
    public void Defaults_follow_a_setting_that_is_changed_alone(string text, params string[] changed)
    {
        var settings = UdpSettings.Create(text);

        Assert.Equal(
            changed.Append(text).Select(line => $"actor-udp.{line}").Order(),
            SettingKeys.All.Where(key => !key.ValueIn(settings).Equals(key.ValueIn(new())))
                .Select(key => key.LineIn(settings)).Order());
        settings.Validate();
    }

    [Fact]
    public void Defaults_also_follow_settings_from_code() => Assert.Equal(
        40_000,
        UdpSettings.CreateFromRoot(new UdpSettings { MaximumMessageSize = 40_000 }.ToConfig(), out _).ControlMaximumMessageSize);

    [Fact]
    public void A_conflict_is_reported_with_both_values() => Assert.Equal(
        "actor-udp.idle-timeout = 20 s: must be more than give-up-timeout; "
            + "otherwise, a receiver ends a connection that its sender still uses (give-up-timeout = 30 s)",
        Assert.Single(Check("idle-timeout = 20 s")).ToString());

    [Fact]
    public void Every_relation_can_be_broken_and_names_existing_keys()
    {
        UdpSettings broken = new()
        {
            Hostname = "unix:/node.sock",
            Port = 1,
            FastFailoverPort = 1,
            PublicHostname = "host",
            Path = PathKind.Tcp,
            DatagramSize = 65_507,
            SocketReceiveBuffer = 1,
            SocketSendBuffer = 1,
            ReceiveQueue = 1,
            FixedWindow = 1,
            MaximumMessageSize = 1,
            MaximumWindow = 1,
            LowWatermark = 1,
            HandshakeRetryInterval = TimeSpan.FromHours(1),
            ReconnectBackoffMaximum = TimeSpan.Zero,
            RestartMaximumBackoff = TimeSpan.Zero,
            HeartbeatInterval = TimeSpan.FromHours(1),
            GiveUpTimeout = TimeSpan.FromSeconds(1),
            IdleTimeout = TimeSpan.FromSeconds(1),
            TlsUseThumbprintOverFile = true,
            TlsSuppressValidation = true,
            TlsPeerNames = ["a"],
            ClusterFeatures = false,
            FastFailover = true,
            BusyNodePatience = TimeSpan.FromSeconds(1),
            LosslessHandOff = true,
            HoldMessages = true,
        };

        Assert.All(SettingRelations.All, relation => Assert.NotNull(relation.Check(broken)));
        Assert.All(SettingRelations.All, relation => Assert.Null(relation.Check(new UdpSettings())));
        Assert.All(SettingRelations.All.SelectMany(relation => relation.Keys), key => Assert.Contains(key, SettingKeys.All));
    }

    [Fact]
    public void Conflicts_with_an_invalid_value_are_not_reported() =>
        Assert.Equal(
            [ProblemKind.WrongValue],
            Check("heartbeat-interval = soon, unreachable-timeout = 50 ms").Select(problem => problem.Kind));

    [Theory]
    [InlineData("prot = 1", "actor-udp.prot", "actor-udp.port")]
    [InlineData("hearbeat-interval = 1 s", "actor-udp.hearbeat-interval", "actor-udp.heartbeat-interval")]
    [InlineData("idle_timeout = 1 s", "actor-udp.idle_timeout", "actor-udp.idle-timeout")]
    [InlineData("send-qeue { control = 1 MiB }", "actor-udp.send-qeue", "actor-udp.send-queue")]
    [InlineData("send-queue { contorl = 1 MiB }", "actor-udp.send-queue.contorl", "actor-udp.send-queue.control")]
    [InlineData("restart.max = 1", "actor-udp.restart.max", "actor-udp.restart.maximum")]
    [InlineData("initial-window = 1 MiB", "actor-udp.initial-window", "actor-udp.flow-control.initial-window")]
    [InlineData("flow-control.bulk-share = 0.2", "actor-udp.flow-control.bulk-share", "actor-udp.bulk-share")]
    public void An_unknown_key_is_a_warning_with_the_nearest_known_one(string text, string key, string nearest)
    {
        var problem = Assert.Single(Check(text));

        Assert.Equal((ProblemSeverity.Warning, ProblemKind.UnknownKey, key), (problem.Severity, problem.Kind, problem.Key));
        Assert.EndsWith($"Did you mean {nearest}?", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_key_without_a_similar_one_has_no_suggestion() =>
        Assert.Equal("actor-udp.colour: unknown key, ignored", Assert.Single(Check("colour = red")).ToString());

    [Theory]
    [InlineData("actor-upd { port = 1 }", "actor-upd")]
    [InlineData("actorudp { port = 1 }", "actorudp")]
    public void A_misspelt_section_is_a_warning(string text, string key)
    {
        var problem = Assert.Single(WithoutMachine(SettingsValidator.Check(text)));

        Assert.Equal((ProblemKind.UnknownKey, key), (problem.Kind, problem.Key));
        Assert.EndsWith("Did you mean actor-udp?", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Other_sections_are_not_checked() =>
        Assert.Empty(WithoutMachine(
            SettingsValidator.Check("akka { loglevel = OFF }\nmy-application { prot = 1 }\nactor-udp { port = 1 }")));

    [Fact]
    public void Socket_buffers_beyond_the_limit_of_the_machine_are_warnings()
    {
        UdpSettings settings = new() { SocketReceiveBuffer = 4 << 20, SocketSendBuffer = 1 << 20 };

        var problem = Assert.Single(MachineLimits.Check(settings, name => name switch
        {
            "rmem_max" => 212_992,
            "wmem_max" => 1 << 20,
            _ => throw new ArgumentException(name),
        }));

        Assert.Equal(
            "actor-udp.socket-receive-buffer = 4 MiB: this machine allows at most 208 KiB; "
                + "to raise the limit, run: sysctl -w net.core.rmem_max=4194304 (for a container, on its host)",
            problem.ToString());
        Assert.Equal((ProblemSeverity.Warning, ProblemKind.MachineLimit), (problem.Severity, problem.Kind));
    }

    [Fact]
    public void Unknown_limits_of_the_machine_are_ignored() => Assert.Empty(MachineLimits.Check(new UdpSettings(), _ => null));

    [Fact]
    public void Included_files_are_checked_too()
    {
        Write("common.hocon", "cluster-id = here\nprot = 1");
        var file = Write("node.hocon", "actor-udp {\n  include \"common.hocon\"\n  port = 70000\n}");

        Assert.Equal(
            [file, "actor-udp.port", "actor-udp.prot"],
            WithoutMachine(SettingsValidator.CheckFile(file)).Select(problem => problem.Key));
        Assert.Equal("here", ConfigurationFile.Load(file).GetString("actor-udp.cluster-id"));
    }

    [Theory]
    [InlineData("include \"bad.hocon\"", "bad.hocon")]
    [InlineData("include \"none.hocon\"", "none.hocon: there is no such file")]
    [InlineData("include \"node.hocon\"", "does a file include itself?")]
    public void An_include_that_cannot_be_read_is_an_error_that_names_the_file(string text, string message)
    {
        Write("bad.hocon", "a = b:c");
        var problem = Assert.Single(SettingsValidator.CheckFile(Write("node.hocon", text)));

        Assert.Equal((ProblemSeverity.Error, ProblemKind.Syntax), (problem.Severity, problem.Kind));
        Assert.Contains(message, $"{problem}", StringComparison.Ordinal);
    }

    [Fact]
    public void An_error_in_the_file_itself_names_it_once()
    {
        var file = Write("node.hocon", "actor-udp {\n  hostname = tcp://here\n}");

        var problem = Assert.Single(SettingsValidator.CheckFile(file)).ToString();

        Assert.StartsWith($"{file}: ", problem, StringComparison.Ordinal);
        Assert.Equal(0, problem.LastIndexOf(file, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("actor-udp { port = 9000\n port = ${actor-udp.port} }", "refers to itself")]
    [InlineData("actor-udp { port = 9000\n port = ${?PORT} }", "optional substitutions")]
    [InlineData("a = ${b}\nb = ${a}", "refers to itself")]
    public void A_substitution_that_cannot_be_resolved_is_an_error(string text, string message) =>
        Assert.Contains(
            message, Assert.Single(SettingsValidator.CheckFile(Write("node.hocon", text))).Message, StringComparison.Ordinal);

    [Fact]
    public void Substitutions_are_resolved() =>
        Assert.Equal(
            9000,
            UdpSettings.CreateFromRoot(
                ConfigurationFile.Load(Write("node.hocon", "p = 9000\nq = ${p}\nactor-udp { port = ${p}, public-port = ${q} }")),
                out _).Port);

    [Fact]
    public void The_value_of_a_key_without_an_equals_sign_is_not_printed() =>
        Assert.DoesNotContain(
            "MySecret", Assert.Single(Check("reset-secret MySecretValue12345")).ToString(), StringComparison.Ordinal);

    [Fact]
    public void A_quoted_path_is_an_unknown_key() =>
        Assert.Contains(
            "actor-udp.send-queue.control, without quotes",
            Assert.Single(Check("\"send-queue.control\" = 2 MiB")).Message,
            StringComparison.Ordinal);

    [Fact]
    public void An_empty_path_is_an_error() =>
        Assert.Equal(ProblemKind.Syntax, Assert.Single(SettingsValidator.CheckFile("")).Kind);

    [Fact]
    public void A_file_without_the_section_is_reported() => Assert.Equal(
        "the file has no such section at the top level, so nothing was checked",
        Assert.Single(WithoutMachine(SettingsValidator.CheckFile(Write("node.hocon", "port = 9000")))).Message);

    [Fact]
    public void A_missing_file_is_an_error() => Assert.Equal(
        "there is no such file",
        Assert.Single(SettingsValidator.CheckFile(Path.Combine(_directory, "none.hocon"))).Message);

    [Fact]
    public void Certificates_in_the_file_are_checked()
    {
        using var authority = new CertificateAuthority("authority");
        using var folder = new NodeFolder(authority);
        var file = Write("node.hocon", $"actor-udp {{\n{folder.Settings}\n}}");
        Assert.Empty(WithoutMachine(SettingsValidator.CheckFile(file)));

        folder.Issue(authority, notBefore: DateTimeOffset.UtcNow.AddDays(-2), notAfter: DateTimeOffset.UtcNow.AddDays(-1));

        var problem = Assert.Single(WithoutMachine(SettingsValidator.CheckFile(file)));
        Assert.Equal((ProblemSeverity.Error, ProblemKind.Certificate), (problem.Severity, problem.Kind));
        Assert.Contains("it expired on", problem.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<ConfigurationProblem> Check(string section) =>
        WithoutMachine(SettingsValidator.Check($"actor-udp {{\n{section}\n}}"));

    private static IEnumerable<ConfigurationProblem> WithoutMachine(IEnumerable<ConfigurationProblem> problems) =>
        problems.Where(problem => problem.Kind != ProblemKind.MachineLimit);

    private string Write(string name, string text)
    {
        var path = Path.Combine(_directory, name);
        File.WriteAllText(path, text);
        return path;
    }
}
