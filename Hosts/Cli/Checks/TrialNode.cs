using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using ActorUdp.Configuration;
using ActorUdp.Remote;
using Akka.Cluster;
using Akka.Configuration.Hocon;
using Akka.Remote;

namespace ActorUdp.Cli.Checks;

/// <summary>
/// Starts a node with the settings of a file, because only that shows everything that Akka refuses. The node listens on the loopback address, connects
/// to no other node, and has no extensions.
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

    private TrialNode(Config file)
    {
        _file = file;
        _hasRemoting = NodeFile.UsesActorUdp(file);
        var transports = file.GetStringList("akka.remote.enabled-transports", []);
        if (transports.Count == 0)
            transports = ["akka.remote.dot-netty.tcp"];
        _transport = transports[0];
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
        foreach (var section in _hasRemoting ? transports : [.. transports, SettingKeys.Section])
            text += $"{section} {{ hostname = \"127.0.0.1\", port = 0, public-hostname = \"\", public-port = 0 }}\n";
        if (_hasRemoting)
        {
            var provider = file.GetString(Provider, "");
            var type = provider == "remote" || provider.Contains(nameof(RemoteActorRefProvider), StringComparison.Ordinal)
                ? typeof(UdpRemoteActorRefProvider)
                : typeof(UdpClusterActorRefProvider);
            text += $"{Provider} = \"{type.FullName}, {type.Assembly.GetName().Name}\"\n";
            string[] keys = [$"{_transport}.ssl.certificate", "actor-udp.tls.certificate", "actor-udp.tls.secret-file"];
            if (file.GetString("actor-udp.tls.mode", "auto") is not "auto" and var mode && !keys.Any(file.HasPath))
            {
                text += "actor-udp.tls.mode = auto\n";
                Warn("actor-udp.tls.mode", mode, "the file names no secret. A node only starts if the program sets one");
            }
            if (file.GetString($"{_transport}.enable-ssl", "") is "on" or "true" && !keys.Any(file.HasPath))
            {
                text += $"{_transport}.enable-ssl = off\nactor-udp.tls.enabled = off";
                Warn($"{_transport}.enable-ssl", "on", "the file names no certificate. A node only starts if the program sets one");
            }
        }
        _changes = ConfigurationFactory.ParseString(text);
    }

    /// <param name="file">The content of a file without other errors.</param>
    /// <returns>What prevents the start.</returns>
    public static IReadOnlyList<ConfigurationProblem> Start(Config file)
    {
        var node = new TrialNode(file);
        node.CheckHostname();
        if (node.TryStart() is { } reason)
            node._problems.Add(new(ProblemSeverity.Error, node.FindCause(file.Root, ""), null, $"a node fails with this setting: {reason}", ProblemKind.WrongValue));
        return node._problems;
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
                    _ = Cluster.Get(system).DowningProvider.DowningActorProps; // read later, and then Akka only logs what is wrong
                system.Abort();
            });
            return start.Wait(_timeout) ? null : $"it isn't ready after {_timeout.TotalSeconds} s";
        }
        catch (AggregateException e)
        {
            Exception cause = e;
            while (cause.InnerException is { } inner)
                cause = inner;
            return cause.Message.ReplaceLineEndings(" ");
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
        var hostname = _file.GetString(key, "");
        if (hostname.Length == 0 || hostname.StartsWith("unix:", StringComparison.Ordinal) || hostname.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || hostname.Equals(Environment.MachineName, StringComparison.OrdinalIgnoreCase))
        {
            return;
        }
        if (!IPAddress.TryParse(hostname, out var address))
            Warn(key, hostname, "a node only starts on the machine with this name");
        else if (!IPAddress.IsLoopback(address) && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any) && !IsLocal(address))
            Warn(key, hostname, "this machine has another address. A node only starts on the one that has it");
    }

    private static bool IsLocal(IPAddress address) =>
        NetworkInterface.GetAllNetworkInterfaces().SelectMany(card => card.GetIPProperties().UnicastAddresses).Any(own => own.Address.Equals(address));

    private void Warn(string key, string value, string message) =>
        _problems.Add(new(ProblemSeverity.Warning, key, value, message, ProblemKind.Unverified));
}
