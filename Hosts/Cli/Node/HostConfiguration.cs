using System.Globalization;
using System.Text;
using ActorUdp.Cli.Certificates;
using ActorUdp.Cli.Console;
using ActorUdp.Configuration;

namespace ActorUdp.Cli.Node;

/// <summary>Merges the command line, the configuration file and the tool's defaults, in this order of precedence.</summary>
internal static class HostConfiguration
{
    // The verbs end the actor system themselves, so Akka doesn't have to do it at the end of the process.
    private static readonly string _defaults = StderrLogger.Settings + """
        akka {
          loglevel = WARNING
          log-dead-letters-during-shutdown = off
          coordinated-shutdown.run-by-clr-shutdown-hook = off
        }
        """;

    /// <exception cref="CommandException">The file can't be read or isn't HOCON.</exception>
    public static Config Build(HostOptions options)
    {
        var config = ConfigurationFactory.ParseString(_defaults);
        if (options.ConfigFile is not null)
            config = Load(options.ConfigFile).WithFallback(config);
        var overrides = Overrides(options, config);
        return overrides.Length == 0 ? config : ConfigurationFactory.ParseString(overrides).WithFallback(config);
    }

    private static Config Load(string path)
    {
        try
        {
            return ConfigurationFile.Load(path);
        }
        catch (ConfigurationException e)
        {
            throw new CommandException(e.Message, ExitCode.Failure, e);
        }
    }

    private static string Overrides(HostOptions options, Config config)
    {
        var text = new StringBuilder(options.Settings);
        if (options.Listen is { } listen)
        {
            Set(text, "hostname", SettingKind.Quote(listen.Host));
            Set(text, "port", listen.Port.ToString(CultureInfo.InvariantCulture));
        }
        else if (options.IsClient)
        {
            // The file may belong to a running node on this machine, which uses its port. Nobody connects to a client, so it
            // listens only on the loopback address. A shared socket also sends, so it needs all addresses.
            var shared = OwnSection.In(config).GetString("send-socket", "") == "shared";
            Set(text, "hostname", shared ? "\"0.0.0.0\"" : "\"127.0.0.1\"");
            Set(text, "port", "0");
            Set(text, "public-hostname", "\"\"");
            Set(text, "public-port", "0");
            Set(text, "advertise", "off");
        }
        if (options.PrefersUdp && !OwnSection.Sets(OwnSection.In(config), "path"))
            Set(text, "path", "prefer-udp");
        if (options.ClusterId is not null)
            Set(text, "cluster-id", SettingKind.Quote(options.ClusterId));
        if (File.Exists(options.TlsFolder) && Path.GetExtension(options.TlsFolder) is not (".crt" or ".pem" or ".pfx"))
        {
            Set(text, "tls.secret-file", SettingKind.Quote(options.TlsFolder));
        }
        else if (SecretText.IsIn(options.TlsFolder))
        {
            throw new CommandException("--tls needs the file with the secret, not the secret itself.", ExitCode.Usage);
        }
        else if (options.TlsFolder is not null)
        {
            var folder = NodeFolder.Open(options.TlsFolder);
            Set(text, "tls.enabled", "on");
            Set(text, "tls.certificate.path", SettingKind.Quote(folder.Path));
            Set(text, "tls.trusted-ca", SettingKind.Quote(folder.Authorities));
        }
        if (options.Name is not null)
            Set(text, "node-name", SettingKind.Quote(options.Name));
        else if (string.IsNullOrEmpty(OwnSection.In(config).GetString("node-name", "")))
            Set(text, "node-name", SettingKind.Quote(options.DefaultName));
        return text.ToString();
    }

    private static void Set(StringBuilder text, string key, string value) =>
        text.Append(CultureInfo.InvariantCulture, $"actor-udp.{key} = {value}\n");
}
