using System.Reflection;

namespace ActorUdp.Configuration;

/// <summary>
/// The keys of section <c>actor-udp</c>, in the order of akka.hocon. That file has each key's documentation and default. A
/// property of <see cref="UdpSettings"/> or <see cref="ProtocolSettings"/> has its type and range, and the same default. For
/// Akka.Hosting, <c>ActorUdpOptions</c> has a property of the same name.
/// </summary>
/// <remarks>Loading the keys takes time, so a node without the section starts without them.</remarks>
internal static class SettingKeys
{
    public const string Section = OwnSection.Name;

    public static IReadOnlyList<UdpSettingKey> All => Table.All;

    /// <inheritdoc cref="OwnSection.In"/>
    public static Config SectionOf(Config root) => OwnSection.In(root);

    /// <summary>The key of a property of <see cref="UdpSettings"/>.</summary>
    public static UdpSettingKey Of(string property) => All.Single(key => key.Property.Name == property);

    /// <summary>The key with a path below the section.</summary>
    public static UdpSettingKey Named(string name) => All.Single(key => key.Name == name);

    /// <summary>
    /// akka.hocon with marked values. Programs can read the keys that say <c>auto</c> as numbers, durations and switches.
    /// </summary>
    public static Config Reference()
    {
        UdpSettings defaults = new() { LosslessHandOff = true };
        return SettingText.ToConfig(All.Select(key => (key.FullName, ValueOf(key))));

        HoconValue ValueOf(UdpSettingKey key)
        {
            var written = ReferenceFile.Values[key.Name];
            return SettingText.Read(written) is { } text
                ? SettingText.OfReference(text == SettingKind.Auto ? key.TextIn(defaults) : text, $"{written}")
                : SettingText.EmptyListOfReference();
        }
    }

    private static class Table
    {
        public static readonly List<UdpSettingKey> All;

        static Table()
        {
            Dictionary<string, UdpSettingKey> keys = [];
            foreach (var property in typeof(UdpSettings).GetProperties())
            {
                if (property.GetCustomAttribute<SettingAttribute>(inherit: false) is { } setting)
                    keys.Add(setting.Key, new(setting, property));
            }
            All = [.. ReferenceFile.Values.Keys.Select(name => keys[name])];
        }
    }
}
