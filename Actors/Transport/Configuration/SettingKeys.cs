using System.Reflection;

namespace ActorUdp.Configuration;

/// <summary>
/// The keys of section <c>actor-udp</c>, in the order of akka.hocon. Each is defined in two places: akka.hocon has its
/// documentation and default, and a property of <see cref="UdpSettings"/> or <see cref="ProtocolSettings"/> has its type and
/// range, and the same default.
/// </summary>
/// <remarks>Loading the keys takes time, so a node without the section starts without them.</remarks>
internal static class SettingKeys
{
    public const string Section = OwnSection.Name;

    public static IReadOnlyList<UdpSettingKey> All => Table.All;

    public static IReadOnlySet<string> Names => Table.Names;

    /// <summary>The sections within <c>actor-udp</c>.</summary>
    public static IReadOnlySet<string> Sections => Table.Sections;

    /// <inheritdoc cref="OwnSection.In"/>
    public static Config SectionOf(Config root) => OwnSection.In(root);

    /// <summary>The key of a property of <see cref="UdpSettings"/>.</summary>
    public static UdpSettingKey Of(string property) => All.Single(key => key.Property.Name == property);

    /// <summary>The key with a path below the section.</summary>
    public static UdpSettingKey Named(string name) => All.Single(key => key.Name == name);

    private static class Table
    {
        public static readonly List<UdpSettingKey> All = [];
        public static readonly HashSet<string> Names = [];
        public static readonly HashSet<string> Sections = [];

        static Table()
        {
            Dictionary<string, UdpSettingKey> keys = [];
            foreach (var property in typeof(UdpSettings).GetProperties())
            {
                if (property.GetCustomAttribute<SettingAttribute>(inherit: false) is { } setting)
                    keys.Add(setting.Key, new(setting, property));
            }
            Add(ReferenceFile.Parse().GetValue(Section), "", keys);
        }

        private static void Add(HoconValue section, string prefix, Dictionary<string, UdpSettingKey> keys)
        {
            foreach ((var key, var value) in section.GetObject().Items)
            {
                var name = prefix + key;
                if (value.IsObject())
                {
                    Sections.Add(name);
                    Add(value, $"{name}.", keys);
                }
                else
                {
                    Names.Add(name);
                    All.Add(keys[name]);
                }
            }
        }
    }
}
