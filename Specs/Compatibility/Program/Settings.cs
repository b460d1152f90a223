using ActorUdp.Configuration;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Compatibility;

/// <summary>
/// <c>settings FILE</c>: tries each line "KEY = VALUE" as the only setting of a node. Prints the setting with the value that the
/// node would use, or "rejected".
/// </summary>
internal static class Settings
{
    public static int Run(string file)
    {
        foreach (var line in File.ReadLines(file))
        {
            Console.WriteLine($"{line} -> {Try(line, () => ConfigurationFactory.ParseString($"actor-udp {{ {line} }}"))}");
            Console.WriteLine($"appsettings.json: {line} -> {Try(line, () => ReadSection(line))}");
        }
        return 0;
    }

    /// <summary>The same setting in appsettings.json, with the spelling of .NET.</summary>
    private static Config ReadSection(string line)
    {
        (var key, var value) = (line.Split(" = ")[0], line.Split(" = ", 2)[1].Trim('"'));
        var name = string.Concat(key.Split('-').Select(word => $"{char.ToUpperInvariant(word[0])}{word[1..]}")).Split('.');
        var path = string.Join(':', name.Select(part => $"{char.ToUpperInvariant(part[0])}{part[1..]}").Prepend("ActorUdp"));
        var configuration = new ConfigurationBuilder().AddInMemoryCollection([new(path, value)]).Build();
        return new AkkaConfigurationBuilder(new ServiceCollection(), "shop")
            .WithActorUdp(configuration.GetSection("ActorUdp")).Configuration.Value;
    }

    private static string Try(string line, Func<Config> read)
    {
        try
        {
            var config = read();
            if (SettingsValidator.Check(config).Any(problem => problem.Kind != ProblemKind.MachineLimit))
                return "rejected";
            var key = line.Split(" = ")[0];
            var all = UdpSettings.Create(config.GetConfig("actor-udp")).ToString();
            return all.Split('\n').Single(setting => setting.StartsWith($"actor-udp.{key} = ", StringComparison.Ordinal)).Trim();
        }
        catch (ConfigurationException)
        {
            return "rejected";
        }
    }
}
