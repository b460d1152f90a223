using System.Text.RegularExpressions;
using ActorUdp.Configuration;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// The settings of Akka's transports as DotNetty reads them: the legacy section overrides the section of each of its transports.
/// All code that reads such a section takes the configuration from <see cref="Resolve"/>.
/// </summary>
internal static class TransportSections
{
    public const string Default = "akka.remote.dot-netty.tcp";
    public const string Legacy = "akka.remote.helios.tcp";
    public const string Enabled = "akka.remote.enabled-transports";

    /// <summary>The paths of the enabled transports. The first one has the address of the node.</summary>
    public static IList<string> Names(Config root) => root.HasPath(Enabled) ? root.GetStringList(Enabled, []) : [Default];

    public static bool IsDotNetty(Config root, string section) => root.GetString($"{section}.transport-class", null) is { } type
        ? PduInternals.IsDotNetty(type)
        : section == Default;

    /// <param name="resolved">The result of <see cref="Resolve"/>.</param>
    /// <param name="section">The path of a transport.</param>
    public static bool HasSsl(Config resolved, string section) =>
        resolved.GetString($"{section}.enable-ssl", "") is "on" or "true" or "yes";

    public static bool HasLegacy(Config root) => root.GetValue(Legacy)?.IsObject() == true;

    /// <summary>
    /// Whether DotNetty reads a key of the legacy section. Akka reads the others before it creates the transport.
    /// </summary>
    public static bool IsOverridden(string key) => key is not ("transport-class" or "applied-adapters");

    /// <summary>Returns a configuration in which the section of each transport has the values in force.</summary>
    /// <param name="root">The whole configuration.</param>
    public static Config Resolve(Config root)
    {
        if (root.IsEmpty)
            return root;
        var legacy = HasLegacy(root) ? root.GetConfig(Legacy).Root.GetObject().Items : [];
        var resolved = root;
        foreach (var section in OfDotNetty(root))
        {
            // A section of the application doesn't inherit Akka's defaults.
            if (section != Default && !root.HasPath($"{section}.port"))
                resolved = ConfigurationFactory.ParseString($"{section}.port = 2552").WithFallback(resolved);
            foreach (var (key, value) in legacy)
            {
                if (IsOverridden(key))
                    resolved = At(section, value.AtKey(key)).WithFallback(resolved);
            }
        }
        return resolved;
    }

    /// <summary>Whether a host name with both kinds of address stands for its IPv6 address.</summary>
    /// <param name="resolved">The result of <see cref="Resolve"/>.</param>
    public static bool PrefersIPv6(Config resolved) =>
        resolved.GetBoolean($"{Names(resolved)[0]}.dns-use-ipv6", resolved.GetBoolean($"{Default}.dns-use-ipv6"));

    /// <summary>Replaces each key in a text by that of the legacy section, if its value comes from there.</summary>
    public static string AsWritten(Config root, string text) => root.IsEmpty || !HasLegacy(root)
        ? text
        : Regex.Replace(
            text,
            $@"(?:{string.Join('|', OfDotNetty(root).Select(Regex.Escape).Append(Regex.Escape(Legacy)))})\.([\w.-]*\w)",
            found => found.Groups[1].Value is var key && IsOverridden(key) && root.HasPath($"{Legacy}.{key}")
                ? $"{Legacy}.{key}"
                : found.Value);

    /// <summary>Like the other overload, for the key and the message of a problem.</summary>
    public static ConfigurationProblem AsWritten(Config root, ConfigurationProblem problem) =>
        problem with { Key = AsWritten(root, problem.Key), Message = AsWritten(root, problem.Message) };

    /// <summary>Moves settings into a section.</summary>
    public static Config At(string section, Config settings) =>
        Enumerable.Reverse(section.Split('.')).Aggregate(settings, (inner, name) => inner.Root.AtKey(name));

    // A node without TCP keeps the limits of the default section.
    private static IEnumerable<string> OfDotNetty(Config root) =>
        Names(root).Append(Default).Distinct().Where(section => IsDotNetty(root, section));
}
