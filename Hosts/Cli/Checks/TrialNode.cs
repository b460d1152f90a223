using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using ActorUdp.Configuration;
using ActorUdp.Remote;
using ActorUdp.Remote.Settings;
using Akka.Cluster;
using Akka.Configuration.Hocon;

namespace ActorUdp.Cli.Checks;

/// <summary>
/// Starts a node with the settings of a file, because only that shows everything that Akka refuses. The node listens on the
/// loopback address, connects to no other node, and has no extensions.
/// </summary>
internal sealed class TrialNode
{
    private const string Provider = "akka.actor.provider";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(30);

    private readonly Config _file;
    private readonly Config _changes;
    private readonly bool _hasRemoting;
    private readonly string _transport;
    private readonly List<ConfigurationProblem> _problems = [];
    private readonly Stopwatch _searching = Stopwatch.StartNew();

    private TrialNode(Config file, bool hasRemoting)
    {
        (_file, _hasRemoting) = (file, hasRemoting);
        var transports = TransportSections.Names(file) is [_, ..] names ? names : [TransportSections.Default];
        _transport = transports[0];
        var resolved = TransportSections.Resolve(file);
        var text = """
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              extensions = []
              cluster.seed-nodes = []
              coordinated-shutdown { exit-clr = off, run-by-clr-shutdown-hook = off }
            }
            actor-udp.fast-messages = []

            """;
        var sections = _hasRemoting ? transports : [.. transports, SettingKeys.Section];
        foreach (var section in file.HasPath(TransportSections.Legacy) ? [.. sections, TransportSections.Legacy] : sections)
            text += $"{section} {{ hostname = \"127.0.0.1\", port = 0, public-hostname = \"\", public-port = 0 }}\n";

        // This command lacks the transports and adapters of the program.
        foreach (var section in transports)
        {
            if (!section.StartsWith("akka.remote.dot-netty.", StringComparison.Ordinal)
                && !file.HasPath($"{section}.transport-class"))
            {
                text += $"{section}.transport-class = {NodeFile.NameOf(typeof(UdpAddressTransport))}\n";
            }
            if (file.GetStringList($"{section}.applied-adapters", []).Any(name => name is not ("trttl" or "gremlin")))
                text += $"{section}.applied-adapters = []\n";
        }
        if (_hasRemoting)
        {
            var type = NodeFile.HasCluster(file) ? typeof(UdpClusterActorRefProvider) : typeof(UdpRemoteActorRefProvider);
            text += $"{Provider} = {NodeFile.NameOf(type)}\n";
            string[] keys = [$"{_transport}.ssl.certificate", "actor-udp.tls.certificate", "actor-udp.tls.secret-file"];
            if (!keys.Any(resolved.HasPath))
            {
                _file = WithoutTls(file);
                text += WarnOfMissingKeys(file, resolved);
            }
        }
        _changes = ConfigurationFactory.ParseString(text);
    }

    /// <param name="file">The content of a file without other errors.</param>
    /// <param name="hasRemoting">Whether Akka's messages use ActorUdp.</param>
    /// <param name="isComplete">
    /// Whether the file still has all its types. If not, a node may fail although the program starts.
    /// </param>
    /// <returns>What prevents the start.</returns>
    public static IReadOnlyList<ConfigurationProblem> Start(Config file, bool hasRemoting, bool isComplete)
    {
        var node = new TrialNode(file, hasRemoting);
        node.CheckHostname();
        if (node.TryStart() is { } reason)
        {
            var key = node.FindCause(node._file.Root, "");
            node._problems.Add(isComplete
                ? new(ProblemSeverity.Error, key, null, $"a node fails with this setting: {reason}", ProblemKind.WrongValue)
                : ConfigurationProblem.Warning(
                    key, null, $"without the program's types, a node fails with this setting: {reason}"));
        }
        return node._problems;
    }

    /// <summary>A copy of the file without the section <c>actor-udp.tls</c>.</summary>
    private static Config WithoutTls(Config file) => file.HasPath($"{SettingKeys.Section}.tls")
        ? Replace(file.Root, SettingKeys.Section, Replace(file.GetValue(SettingKeys.Section), "tls", new([new HoconObject()])))
            .ToConfig()
        : file;

    private static HoconValue Replace(HoconValue section, string name, HoconValue value)
    {
        var copy = new HoconObject();
        foreach (var (key, item) in section.GetObject().Items)
            copy.Items[key] = key == name ? value : item;
        return new([copy]);
    }

    /// <summary>The program may provide the secret or the certificate in code.</summary>
    /// <returns>The settings with which a node starts without them.</returns>
    private string WarnOfMissingKeys(Config file, Config resolved)
    {
        const string Certificate = "the file names no certificate. A node only starts if the program sets one";
        var settings = SettingsReader.Read(OwnSection.In(file), []);
        var hasSsl = TransportSections.HasSsl(resolved, _transport);
        if (settings.TlsMode != TlsMode.Auto)
        {
            Warn("actor-udp.tls.mode", file.GetString("actor-udp.tls.mode"),
                "the file names no secret. A node only starts if the program sets one");
        }
        else if (!hasSsl && ProtectionKeys.All.FirstOrDefault(key => ProtectionKeys.IsNamed(key, settings)) is { } named)
        {
            Warn($"{SettingKeys.Section}.{named}", SettingKeys.Named(named).TextIn(settings), Certificate);
        }
        if (!hasSsl)
            return "";
        Warn($"{_transport}.enable-ssl", "on", Certificate);
        return $"{TransportSections.AsWritten(file, $"{_transport}.enable-ssl")} = off\n";
    }

    /// <summary>Returns null, or why the node doesn't start.</summary>
    private string? TryStart()
    {
        try
        {
            var start = Task.Run(() =>
            {
                var system = (ExtendedActorSystem)ActorSystem.Create("check", _changes.WithFallback(_file));
                if (!_hasRemoting)
                    UdpTransport.Get(system).Bound.GetAwaiter().GetResult();
                else if (system.Provider is UdpClusterActorRefProvider)
                    // read later, and then Akka only logs what is wrong
                    _ = Cluster.Get(system).DowningProvider.DowningActorProps;
                system.Abort();
            });
            return start.Wait(_timeout) ? null : $"it isn't ready after {_timeout.TotalSeconds} s";
        }
        catch (AggregateException e)
        {
            Exception cause = e;
            while (cause.InnerException is { } inner)
                cause = inner;
            return cause is ArgumentNullException or NullReferenceException
                ? "a value that Akka needs is missing"
                : cause.Message.ReplaceLineEndings(" ");
        }
    }

    /// <summary>Finds the setting without which the node starts. Exceptions of Akka often don't name it.</summary>
    private string FindCause(HoconValue section, string path)
    {
        var items = section.GetObject()?.Items ?? [];
        foreach ((var key, var value) in items.ToList())
        {
            if (_searching.Elapsed > _timeout)
                break;
            items.Remove(key);
            var isCause = TryStart() is null;
            items[key] = value;
            if (isCause)
                return FindCause(value, path.Length == 0 ? key : $"{path}.{key}");
        }
        return path;
    }

    private void CheckHostname()
    {
        var key = $"{(_hasRemoting ? _transport : SettingKeys.Section)}.hostname";
        var hostname = TransportSections.Resolve(_file).GetString(key, "")?.Trim() ?? "";
        if (hostname.Length == 0 || hostname.StartsWith("unix:", StringComparison.Ordinal)
            || hostname.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || hostname.Equals(Environment.MachineName, StringComparison.OrdinalIgnoreCase))
        {
            return;
        }
        if (!IPAddress.TryParse(hostname, out var address))
        {
            Warn(key, hostname, "a node only starts on the machine with this name");
        }
        else if (!IPAddress.IsLoopback(address) && !address.Equals(IPAddress.Any)
            && !address.Equals(IPAddress.IPv6Any) && !IsLocal(address))
        {
            Warn(key, hostname, "this machine has another address. A node only starts on the one that has it");
        }
    }

    private static bool IsLocal(IPAddress address) =>
        NetworkInterface.GetAllNetworkInterfaces().SelectMany(card => card.GetIPProperties().UnicastAddresses).Any(own =>
            own.Address.Equals(address));

    private void Warn(string key, string value, string message) =>
        _problems.Add(ConfigurationProblem.Warning(TransportSections.AsWritten(_file, key), value, message));
}
