using System.CommandLine;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Certificates;
using ActorUdp.Cli.Console;
using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Streams;

namespace ActorUdp.Cli.Commands;

/// <summary>
/// <c>actorudp certificates</c>: creates a small certificate authority and certificates of nodes, for trying out TLS.
/// </summary>
internal static class CertificatesCommand
{
    private const string RunningCluster = "docs/guide/security.md#secure-a-running-cluster";

    /// <summary>The limit for common names in X.509.</summary>
    private const int LongestName = 64;

    private static readonly string[] _defaultNodes = ["node1", "node2", "node3"];

    public static Command Create()
    {
        var folder =
            new Argument<string>("DIR") { Description = "The folder to create or renew. It contains a folder for each node." };
        var nodes = new Argument<string[]>("NODE")
        {
            Description = "The names of the nodes. Default: all nodes in the folder; for a new folder, node1 node2 node3.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var hosts = new Option<string[]>("--host")
        {
            Description = "A host name or IP address of these nodes. Can be repeated. "
                + "Default: those of the previous certificates, or this machine.",
            HelpName = "HOST",
            DefaultValueFactory = _ => [],
        };
        var newAuthority = new Option<bool>("--new-authority")
        {
            Description = "Creates a new authority that nodes trust in addition to the old one. "
                + "The next run issues certificates of the new one.",
        };
        var json = Verb.Json();
        var command = new Command("certificates", "Creates an authority and TLS certificates for tests, or renews them.")
        {
            folder, nodes, hosts, newAuthority, json,
        };
        command.Validators.Add(result =>
        {
            foreach (var name in result.GetValue(nodes) ?? [])
            {
                if ((name.Length > LongestName
                    ? $"at most {LongestName} characters are possible"
                    : FileName.Fault(name, windows: true)) is { } fault)
                {
                    result.AddError($"'{Human.Clean(name)}' can't be the name of a node: {fault}");
                }
            }
            foreach (var host in result.GetValue(hosts) ?? [])
            {
                if (Uri.CheckHostName(host) == UriHostNameType.Unknown)
                    result.AddError($"'{Human.Clean(host)}' is neither a host name nor an IP address");
            }
        });
        command.Runs(json, parsed => Run(
            parsed.GetValue(folder)!, parsed.GetValue(nodes)!, parsed.GetValue(hosts)!, parsed.GetValue(newAuthority),
            parsed.GetValue(json)));
        return command;
    }

    private static int Run(string path, string[] names, string[] hosts, bool newAuthority, bool json)
    {
        try
        {
            var folder = new CertificateFolder(path);
            string[] known = [.. folder.Nodes.Select(node => node.Name)];
            var issued = folder.Issue(names.Length > 0 ? names : known.Length > 0 ? known : _defaultNodes, hosts, newAuthority);
            if (json)
                Output.Json(ToJson(issued));
            else
                Tell(issued);
            return ExitCode.Success;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new CommandException($"{path}: {e.Message}", ExitCode.Failure, e);
        }
    }

    private static void Tell(IssuedCertificates issued)
    {
        Output.Line($"authority: {issued.Issuer}");
        foreach (var certificate in issued.Nodes)
            Output.Line($"{certificate.Node.Path}: valid until {Date(certificate)}, for {string.Join(", ", certificate.Hosts)}");
        if (issued.IsNewAuthority && issued.Trusted.Count > 1)
        {
            Output.Line(
                $"new authority: {issued.Trusted[0]}. When all nodes have read the new ca.crt, "
                    + "run this again without --new-authority.");
            return;
        }
        if (issued.Trusted.Count > 1)
        {
            Output.Line(
                "The nodes still trust the old authority. When all nodes use their new certificates, "
                    + "run this again to remove it.");
            return;
        }
        var first = issued.Nodes[0].Node;
        Output.Line($"Try the first one with: actorudp node --tls {first.Path}\nIn an Akka cluster:");
        Output.Line($"  actor-udp.tls {{ certificate.path = {Quoted(first.Path)}, mode = require }}");
        Output.Line($"A cluster that is already running needs three rounds: {Manual.At(RunningCluster)}");
    }

    private static JsonObject ToJson(IssuedCertificates issued) => new()
    {
        ["status"] = "Ok",
        ["issuer"] = issued.Issuer,
        ["trusted"] = new JsonArray([.. issued.Trusted.Select(name => JsonValue.Create(name))]),
        ["nodes"] = new JsonArray([.. issued.Nodes.Select(certificate => new JsonObject
        {
            ["name"] = certificate.Node.Name,
            ["folder"] = Path.GetFullPath(certificate.Node.Path),
            ["hosts"] = new JsonArray([.. certificate.Hosts.Select(host => JsonValue.Create(host))]),
            ["validUntil"] = Date(certificate),
        })]),
    };

    private static string Date(IssuedCertificate certificate) =>
        certificate.ValidUntil.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private static string Quoted(string path) => SettingKind.Quote(Path.GetFullPath(path));
}
