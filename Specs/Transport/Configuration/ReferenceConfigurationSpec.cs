using System.Reflection;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using ActorUdp.Configuration;

namespace ActorUdp.Specs.Transport.Configuration;

/// <summary>Compares akka.hocon with the settings classes, and checks that every key is documented.</summary>
public sealed class ReferenceConfigurationSpec
{
    private static readonly string _text = ReadReference();

    public static TheoryData<string> Keys => [.. SettingKeys.All.Select(key => key.Name)];

    public static TheoryData<string> Edges =>
    [
        .. SettingKeys.All
            .Select(key => (key.Name, Range: Regex.Match(key.Kind.Allowed, "from (.+) to (.+)")))
            .Where(key => key.Range.Success)
            .SelectMany(
                key => new[] { $"{key.Name} = {key.Range.Groups[1].Value}", $"{key.Name} = {key.Range.Groups[2].Value}" }),
        "heartbeat-interval = 5 m, unreachable-timeout = 1 h, give-up-timeout = 12 h, idle-timeout = 24 h",
        "heartbeat-interval = 10 ms, unreachable-timeout = 50 ms, give-up-timeout = 100 ms, idle-timeout = 200 ms",
        "handshake-timeout = 10 ms, handshake-retry-interval = 5 ms, cookie-lifetime = 100 ms",
        "datagram-size = 65507, fixed-window = 131014, receive-queue = 64 KiB, socket-receive-buffer = 64 KiB",
        "flow-control { initial-window = 1 GiB, maximum-window = 1 GiB }",
        "reconnect-backoff { initial = 1 ms, maximum = 1 ms }",
        "maximum-message-size = 1 KiB, control-maximum-message-size = 1 KiB",
    ];

    [Fact]
    public void The_defaults_are_those_of_the_reference_configuration()
    {
        var settings = UdpSettings.CreateFromRoot(_text, out var warnings);

        Assert.All(SettingKeys.All, key => Assert.Equal(key.LineIn(settings), key.LineIn(new())));
        Assert.Equal(("127.0.0.1", TimeSpan.FromSeconds(30)), (settings.Hostname, settings.GiveUpTimeout));
        Assert.Empty(warnings);
        Assert.Equal(ConfigurationFactory.ParseString(_text).ToString(), UdpSettings.DefaultConfig().ToString());
    }

    [Fact]
    public void Every_property_of_the_transport_is_a_key_of_the_reference_configuration() => Assert.Equal(
        typeof(UdpSettings).GetProperties(BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Public)
            .Select(property => property.Name).Except([nameof(UdpSettings.UseBindInstead)]).Order(),
        SettingKeys.All.Where(key => key.Property.DeclaringType == typeof(UdpSettings)).Select(key => key.Property.Name).Order());

    [Fact]
    public void Every_key_of_the_protocol_is_in_the_reference_configuration() => Assert.Equal(
        typeof(ProtocolSettings).GetProperties()
            .Select(property => property.GetCustomAttribute<SettingAttribute>()?.Key).OfType<string>().Order(),
        SettingKeys.All.Where(key => key.Property.DeclaringType == typeof(ProtocolSettings)).Select(key => key.Name).Order());

    [Theory]
    [MemberData(nameof(Keys))]
    public void Every_key_is_read_from_a_configuration(string name)
    {
        var key = Key(name);

        var settings = UdpSettings.Create($"{name} = {OtherValue(key)}\n{Companions(name)}");

        Assert.NotEqual(key.ValueIn(new()), key.ValueIn(settings));
        Assert.Equal([name], SettingKeys.All
            .Where(other => !Companions(name).Contains(other.Name, StringComparison.Ordinal))
            .Where(other => !other.ValueIn(settings).Equals(other.ValueIn(new())))
            .Select(other => other.Name));
    }

    [Theory]
    [MemberData(nameof(Keys))]
    public void Every_key_is_documented(string name)
    {
        var key = Key(name);
        var comment = CommentOf(name);

        Assert.Contains($"Allowed: {key.Kind.Allowed}", comment, StringComparison.Ordinal);
        Assert.Contains("Default: ", comment, StringComparison.Ordinal);
        Assert.False(
            comment.StartsWith("Allowed:", StringComparison.Ordinal), "the comment must begin with the meaning of the key");
    }

    [Fact]
    public void The_reference_configuration_passes_the_check() =>
        Assert.DoesNotContain(
            SettingsValidator.Check(UdpSettings.DefaultConfig()), problem => problem.Kind != ProblemKind.MachineLimit);

    [Fact]
    public void The_defaults_are_valid() => new UdpSettings().EnsureValid();

    [Theory]
    [MemberData(nameof(Edges))]
    public void The_protocol_accepts_all_allowed_values(string text)
    {
        Config config = $"actor-udp {{ {text} }}";
        var problems = SettingsValidator.Check(config);

        Assert.DoesNotContain(problems, problem => problem.Kind is ProblemKind.WrongValue or ProblemKind.UnknownKey);
        if (!problems.Any(problem => problem.Kind == ProblemKind.Relation))
            UdpSettings.CreateFromRoot(config, out _).Validate();
    }

    private static UdpSettingKey Key(string name) => SettingKeys.All.Single(key => key.Name == name);

    // Another allowed value. Some also need the companions below to avoid conflicts.
    private static string OtherValue(UdpSettingKey key) => key.ValueIn(new()) switch
    {
        TimeSpan { Ticks: 0 } => "60 s",
        SettingKind.Auto => key.Property.PropertyType == typeof(bool) ? "on" : "30 s",
        TimeSpan value => SettingUnits.Format(value * 1.5),
        bool value => value ? "off" : "on",
        string => "\"another-text-of-some-length\"",
        TextList => "[a, \"b.example.com\"]",
        StoreLocation => "local-machine",
        SendSocketKind => "shared",
        TlsMode => "use",
        PathKind => "tcp",
        CongestionControl => "fixed",
        Compression => "lz4",
        IdleStrategyKind => "spinning",
        long when key.Name.EndsWith("datagram-size", StringComparison.Ordinal) => "1400 B",
        long value when key.Kind.Allowed.StartsWith("a size", StringComparison.Ordinal) => SettingUnits.Format(value / 2),
        long value => value == 0 ? "9000" : (value * 2).ToString(System.Globalization.CultureInfo.InvariantCulture),
        double value => value.Equals(1.5) ? "2" : (value * 1.1).ToString("R", System.Globalization.CultureInfo.InvariantCulture),
        _ => throw new ArgumentException(key.Name),
    };

    private static string Companions(string name) => name switch
    {
        "heartbeat-interval" => "unreachable-timeout = 6 s",
        "tls.certificate.use-thumbprint-over-file" => "tls.certificate.thumbprint = a1",
        _ => "",
    };

    private static string CommentOf(string name)
    {
        var path = name.Split('.');
        var lines = _text.Split('\n');
        var at = 0;
        for (var i = 0; i < path.Length; i++)
        {
            var start = $"{new string(' ', 2 * (i + 1))}{path[i]} {(i == path.Length - 1 ? '=' : '{')}";
            at = Array.FindIndex(lines, at, line => line.StartsWith(start, StringComparison.Ordinal));
            Assert.True(at >= 0, $"{name} is not in akka.hocon");
        }
        StringBuilder comment = new();
        var first = at;
        while (lines[first - 1].TrimStart().StartsWith('#'))
            first--;
        for (var i = first; i < at; i++)
            comment.Append(lines[i].TrimStart()[1..].Trim()).Append(' ');
        return comment.ToString();
    }

    private static string ReadReference()
    {
        using var stream = typeof(UdpSettings).Assembly.GetManifestResourceStream("ActorUdp.akka.hocon")!;
        using StreamReader reader = new(stream);

        // The keys that ask for protection are comments for a copy, but not for ActorUdp.
        return reader.ReadToEnd().Replace("  // ", "  ", StringComparison.Ordinal);
    }
}
