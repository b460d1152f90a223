using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Remote.Settings;
using ActorUdp.Security;
using ActorUdp.TestKit;
using Akka.Actor.Setup;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>A spec with an authority, and nodes with TLS that terminate at its end.</summary>
public abstract class TlsNodesSpec : IAsyncLifetime
{
    private readonly List<ActorSystem> _systems = [];
    private readonly WarningLog _log = new();

    private protected static TimeSpan TimeLimit { get; } = TimeSpan.FromSeconds(60);

    private protected CertificateAuthority Root { get; } = new("root");

    private protected TempFolder Files { get; } = new();

    /// <summary>What the results of <see cref="Load"/> have logged.</summary>
    private protected IEnumerable<string> Warnings => _log.Lines;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(system => system.Terminate())).WaitAsync(TimeLimit);
        Root.Dispose();
        Files.Dispose();
    }

    /// <summary>The setups that <c>WithActorUdp</c> adds.</summary>
    private protected static Setup[] Hosted(TlsOptions options)
    {
        var setup = new TlsSetup(options);
        return options.HasCertificate ? [setup, AkkaTls.ToAkka(setup)] : [setup];
    }

    /// <summary>Sends one message, and waits for its answer.</summary>
    private protected static Task Reach(ActorSystem from, ActorSystem to) =>
        from.ActorSelection(new RootActorPath(((ExtendedActorSystem)to).Provider.DefaultAddress) / "user").ResolveOne(TimeLimit);

    /// <summary>Writes a folder as cert-manager does.</summary>
    private protected string Folder(X509Certificate2 trusted, params X509Certificate2[] chain)
    {
        var path = Directory.CreateDirectory(Files[Path.GetRandomFileName()]).FullName.Replace('\\', '/');
        File.WriteAllText($"{path}/tls.crt", CertificateAuthority.ExportPem(chain));
        File.WriteAllText($"{path}/tls.key", CertificateAuthority.ExportKeyPem(chain[0]));
        File.WriteAllText($"{path}/ca.crt", CertificateAuthority.ExportPem(trusted));
        return path;
    }

    private protected ActorSystem Start(Remoting remoting, string settings, params Setup[] setups)
    {
        var bootstrap = BootstrapSetup.Create().WithConfig(Configuration(remoting, settings));
        _systems.Add(ActorSystem.Create("shop", ActorSystemSetup.Create([bootstrap, .. setups])));
        return _systems[^1];
    }

    /// <summary>Loads the certificates as a node does.</summary>
    private protected TransportTls Load(string settings, params Setup[] setups)
    {
        var config = Configuration(Remoting.Udp, $"actor-udp.tls.refresh-interval = 1 h\n{settings}")
            .WithFallback(ConfigurationFactory.FromResource<RemoteSettings>("Akka.Remote.Configuration.Remote.conf"));
        var tls = AkkaTls.Create(
            ActorSystemSetup.Create(setups), config, "akka.remote.dot-netty.tcp", _log, TimeProvider.System)!;
        Assert.NotNull(tls.Certificate);
        return tls;
    }

    private static Config Configuration(Remoting remoting, string settings) => ConfigurationFactory.ParseString($$"""
        akka.loggers = []
        akka.remote.startup-timeout = 60 s
        akka.remote.dot-netty.tcp { enable-ssl = on, connection-timeout = 40 s }
        {{settings}}
        """).WithFallback(RemoteNode.Configuration(remoting, 0, isClustered: false));

    private sealed class WarningLog() : LoggingAdapterBase(SemanticLogMessageFormatter.Instance)
    {
        public ConcurrentQueue<string> Lines { get; } = [];

        public override bool IsDebugEnabled => false;

        public override bool IsInfoEnabled => false;

        public override bool IsWarningEnabled => true;

        public override bool IsErrorEnabled => true;

        protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
            Lines.Enqueue($"{message}");
    }
}
