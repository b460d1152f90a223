using ActorUdp.Configuration;
using ActorUdp.TestKit;
using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace ActorUdp.Specs.Hosting;

/// <summary>Whatever names a protection, the node refuses to start, or a stranger gets in on no path.</summary>
public sealed class RandomProtectionSpec : IDisposable
{
    private const string Tcp = "akka.remote.dot-netty.tcp";
    private const string Provider = "akka.actor.provider = \"ActorUdp.Remote.UdpRemoteActorRefProvider, ActorUdp.Remote\"\n";
    private const string WithoutTcp = """
        akka.remote.enabled-transports = [akka.remote.actor-udp]
        akka.remote.actor-udp { transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote", hostname = 127.0.0.1 }

        """;

    // A refusal comes at once. Only a stranger that gets no answer at all waits so long.
    private static readonly TimeSpan _silence = TimeSpan.FromSeconds(1.5);

    private readonly ITestOutputHelper _output;
    private readonly TempFolder _files = new();
    private readonly string _member;
    private readonly string _otherName;
    private readonly List<string> _story = [];

    public RandomProtectionSpec(ITestOutputHelper output)
    {
        _output = output;
        using var authority = new CertificateAuthority("company");
        _member = Issue(authority, "shop");
        _otherName = Issue(authority, "billing");
        File.WriteAllText(_files["secret"], Secrets.Create());
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("")]
    [InlineData(Provider)]
    public async Task The_mode_accept_lets_strangers_in_on_each_path(string kind)
    {
        var system = ActorSystem.Create(
            "shop", Base(kind).WithFallback($"actor-udp.tls {{ mode = accept, certificate.path = \"{_member}\" }}"));

        var ways = await FindWays(system, TimeSpan.FromSeconds(60), folder: null);

        Assert.Equal(kind == "" ? ["TCP", "UDP", "WebSocket"] : ["DotNetty", "TCP", "UDP", "WebSocket"], ways);
        await system.Terminate();
    }

    [Theory]
    [InlineData(Provider + "actor-udp.tls.certificate.path = FOLDER", "mode = require", "mode = accept")]
    [InlineData(Provider + WithoutTcp + Tcp + ".enable-ssl = on", "mode = require", "enable-ssl = off")]
    [InlineData(Provider + Tcp + ".ssl.certificate.path = FOLDER", "mode = require", "enable-ssl = off")]
    [InlineData(
        Provider + Tcp + " { enable-ssl = on, ssl.certificate.path = FOLDER }\nactor-udp.tls.peer-names = [shop]",
        "mode = require", "remove that setting")]
    [InlineData("actor-udp.tls { enabled = on, certificate.path = FOLDER }", "tls.trusted-ca", "tls.peer-names")]
    [InlineData("actor-udp.tls.peer-names = [shop]", "mode = require", "remove that setting")]
    public async Task A_refusal_names_both_choices(string settings, string withProtection, string without)
    {
        var config = Base(settings.Replace("FOLDER", $"\"{_member}\"", StringComparison.Ordinal));

        var refusal = await Assert.ThrowsAsync<ConfigurationException>(() => Start(() => ActorSystem.Create("shop", config)));

        Assert.Contains(withProtection, refusal.Message, StringComparison.Ordinal);
        Assert.Contains(without, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task No_drawn_protection_lets_a_stranger_in()
    {
        const int Started = 12;
        var (seed, started) = ((int)SpecSeed.Value, 0);
        for (; started < Started; seed++)
        {
            _story.Clear();
            var random = new Random(seed);
            var protections = DrawProtections(random);
            ActorSystem system;
            try
            {
                system = await Start(() => DrawNode(random, protections));
            }
            catch (ConfigurationException refusal)
            {
                _output.WriteLine($"Seed {seed} is refused: {refusal.Message}");
                continue;
            }
            started++;
            var ways = await FindWays(system, _silence, folder: null);
            if (protections.Exists(one => one.Key == ProtectionKeys.PeerNames))
                ways = [.. ways, .. await FindWays(system, _silence, _otherName)];
            await system.Terminate();
            _output.WriteLine($"Seed {seed} has started: {string.Join("; ", _story)}");
            Assert.True(
                ways is [], $"Seed {seed}: a stranger gets in over {string.Join(", ", ways)}.\n{string.Join('\n', _story)}");
        }
    }

    public void Dispose() => _files.Dispose();

    private static Config Base(string settings) => ConfigurationFactory.ParseString(settings).WithFallback($$"""
        akka { loglevel = OFF, stdout-loglevel = OFF, remote.flush-wait-on-shutdown = 10 ms }
        {{Tcp}} { hostname = 127.0.0.1, port = {{Ports.Reserve()}} }
        """);

    private static async Task<ActorSystem> Start(Func<ActorSystem> create)
    {
        var system = create();
        try
        {
            await UdpTransport.Get(system).Bound;
            return system;
        }
        catch
        {
            await system.Terminate();
            throw;
        }
    }

    private static async Task<string[]> FindWays(ActorSystem system, TimeSpan timeLimit, string? folder)
    {
        await using var strangers = new Strangers(timeLimit);
        return await strangers.FindWaysInto(system, folder);
    }

    /// <summary>At least one. A key that begins with "akka" has HOCON as its value.</summary>
    private List<(string Key, object Value)> DrawProtections(Random random)
    {
        (string, object) names = (ProtectionKeys.PeerNames, new TextList(["shop"]));
        (string, object) authority = ("tls.trusted-ca", $"{_member}/ca.crt");
        (string, object) ssl = ("akka", $"{Tcp} {{ enable-ssl = on, ssl.certificate.path = \"{_member}\" }}");
        List<(string, object)> protections = random.Next(4) switch
        {
            0 => [(ProtectionKeys.SecretFile, _files["secret"])],
            1 => [("tls.certificate.path", _member), authority],
            2 => [ssl, authority],
            _ => [names],
        };
        (string, object)[] extras = [names, (ProtectionKeys.Mode, TlsMode.Require), (ProtectionKeys.Enabled, true), ssl];
        protections.AddRange(extras.Where((_, index) => random.Next(index < 3 ? 3 : 8) == 0).Except(protections).ToList());
        return [.. protections.OrderBy(_ => random.Next())];
    }

    private ActorSystem DrawNode(Random random, List<(string Key, object Value)> protections)
    {
        string[] kinds = ["", "akka.actor.provider = remote", Provider, Provider, Provider + WithoutTcp];
        var kind = kinds[random.Next(kinds.Length)];

        // Without Akka.Remote, nothing reads Akka's settings for it.
        if (!kind.StartsWith(Provider, StringComparison.Ordinal) && protections.Exists(one => one.Key == "akka"))
            kind = Provider;
        var isHosted = kind.StartsWith(Provider, StringComparison.Ordinal) && random.Next(2) == 0;
        _story.Add($"{(isHosted ? "hosted" : "not hosted")}: {kind}");
        if (!isHosted)
        {
            var config = Base(kind);
            AddLayers(random, protections, layer => config = layer.WithFallback(config), builder: null);
            return ActorSystem.Create("shop", config);
        }
        var services = new ServiceCollection().AddAkka("shop", builder =>
        {
            builder.AddHocon(Base(kind), HoconAddMode.Prepend).WithActorUdp();
            AddLayers(random, protections, layer => builder.AddHocon(layer, HoconAddMode.Prepend), builder);
        });
        return services.BuildServiceProvider().GetRequiredService<ActorSystem>();
    }

    private void AddLayers(
        Random random, List<(string Key, object Value)> protections, Action<Config> prepend, AkkaConfigurationBuilder? builder)
    {
        foreach (var (key, value) in protections)
        {
            var sources = key == "akka" ? null : new SettingSources(new() { [SettingKeys.Named(key)] = value });
            if (sources is not null && builder is not null)
            {
                _story.Add($"{sources.AddTo(builder, random)}: {sources.Hocon}");
            }
            else
            {
                var (way, config) = sources?.Draw(random) ?? ("HOCON", (string)value);
                _story.Add($"{way}: {sources?.Hocon ?? value}");
                prepend(config);
            }
            if (random.Next(4) == 0)
                prepend(DrawMistake(random));
        }
    }

    private Config DrawMistake(Random random)
    {
        (string Name, Config Config)[] mistakes =
        [
            ("a copy of akka.hocon", random.Next(2) == 0 ? ReferenceText.Value : ReferenceText.WithAllKeys),
            ("DefaultConfig()", UdpSettings.DefaultConfig()),
            ("a part of akka.hocon", "actor-udp.tls { secret-file = \"\", mode = auto, enabled = auto, peer-names = [] }"),
            ("empty texts in code",
                new UdpSettings { TlsSecretFile = "", TlsCertificatePath = "", TlsPeerNames = [] }.ToConfig()),
        ];
        var mistake = mistakes[random.Next(mistakes.Length)];
        _story.Add(mistake.Name);
        return mistake.Config;
    }

    private string Issue(CertificateAuthority authority, string name)
    {
        using var certificate = authority.Issue(name, [name, "127.0.0.1"]);
        var folder = Directory.CreateDirectory(_files[name]).FullName.Replace('\\', '/');
        File.WriteAllText($"{folder}/tls.crt", CertificateAuthority.ExportPem(certificate));
        File.WriteAllText($"{folder}/tls.key", CertificateAuthority.ExportKeyPem(certificate));
        File.WriteAllText($"{folder}/ca.crt", CertificateAuthority.ExportPem(authority.Certificate));
        return folder;
    }
}
