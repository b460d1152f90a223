using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Configuration;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;

namespace ActorUdp.Specs.Hosting;

/// <summary>Writes the same choices in each way that applications have.</summary>
/// <param name="values">The values. Integers are <see cref="long"/>.</param>
internal sealed class SettingSources(Dictionary<UdpSettingKey, object> values)
{
    public string Hocon => string.Join('\n', values.Select(pair => $"{pair.Key.FullName} = {pair.Key.Kind.Format(pair.Value)}"));

    /// <summary>The section <c>ActorUdp</c> of a JSON file.</summary>
    public IConfigurationSection Json()
    {
        JsonObject section = [];
        foreach (var (key, value) in values)
        {
            var names = DotNetSpelling.ToPascalCase(key.Name).Split(':');
            var parent = names[..^1].Aggregate(section, (outer, name) => (JsonObject)(outer[name] ??= new JsonObject()));
            parent[names[^1]] = value is Enum ? $"{value}" : JsonSerializer.SerializeToNode(value, value.GetType());
        }
        var json = Encoding.UTF8.GetBytes(new JsonObject { ["ActorUdp"] = section }.ToJsonString());
        return new ConfigurationBuilder().AddJsonStream(new MemoryStream(json)).Build().GetSection("ActorUdp");
    }

    /// <summary>The section <c>ActorUdp</c> of real environment variables, with a prefix that no other spec has.</summary>
    public IConfigurationSection Variables()
    {
        var prefix = $"Spec{Guid.NewGuid():N}_";
        List<(string Name, string Value)> variables = [];
        foreach (var (key, value) in values)
        {
            var name = $"{prefix}ActorUdp__{DotNetSpelling.ToPascalCase(key.Name).Replace(":", "__", StringComparison.Ordinal)}";
            if (value is TextList { Count: > 0 } list)
                variables.AddRange(list.Select((item, index) => ($"{name}__{index}", item)));
            else
                variables.Add((name, value is TextList ? "" : Convert.ToString(value, CultureInfo.InvariantCulture)!));
        }
        variables.ForEach(variable => Environment.SetEnvironmentVariable(variable.Name, variable.Value));
        var section = new ConfigurationBuilder().AddEnvironmentVariables(prefix).Build().GetSection("ActorUdp");
        variables.ForEach(variable => Environment.SetEnvironmentVariable(variable.Name, null));
        return section;
    }

    /// <summary>Sets the properties, as <c>with</c> does.</summary>
    public UdpSettings Change(UdpSettings settings)
    {
        var copy = settings with { };
        foreach (var (key, value) in values)
            key.Property.SetValue(copy, Typed(key, value));
        return copy;
    }

    public void Set(ActorUdpOptions options)
    {
        foreach (var (key, value) in values)
            typeof(ActorUdpOptions).GetProperty(key.Property.Name)!.SetValue(options, Typed(key, value));
    }

    /// <summary>A configuration with these choices, from a source that is drawn.</summary>
    public (string Way, Config Config) Draw(Random random) => random.Next(6) switch
    {
        0 => ("HOCON", Hocon),
        1 => ("bound JSON", UdpSettings.Bind(Json().AsEnumerable(makePathsRelative: true)).ToConfig()),
        2 => ("bound variables", UdpSettings.Bind(Variables().AsEnumerable(makePathsRelative: true)).ToConfig()),
        3 => ("code", Change(new()).ToConfig()),
        4 => ("HOCON that was read", UdpSettings.CreateFromRoot(Hocon, out _).ToConfig()),
        _ => ("HOCON that was read above the reference",
            UdpSettings.Create(((Config)Hocon).WithFallback(UdpSettings.DefaultConfig()).GetConfig("actor-udp")).ToConfig()),
    };

    /// <summary>Gives these choices to Akka.Hosting, above all earlier ones, in a way that is drawn.</summary>
    /// <returns>The way.</returns>
    public string AddTo(AkkaConfigurationBuilder builder, Random random)
    {
        switch (random.Next(5))
        {
            case 0:
                builder.WithActorUdp(Json());
                return "JSON";
            case 1:
                builder.WithActorUdp(Variables());
                return "variables";
            case 2:
                ActorUdpHostingExtensions.WithActorUdp(builder, Set);
                return "options";
            case 3:
                ActorUdpHostingExtensions.WithActorUdp(builder, Change);
                return "function";
            default:
                var (way, config) = Draw(random);
                builder.AddHocon(config, HoconAddMode.Prepend);
                return way;
        }
    }

    private static object Typed(UdpSettingKey key, object value) =>
        value is long ? Convert.ChangeType(value, key.Property.PropertyType, CultureInfo.InvariantCulture) : value;
}
