using System.Collections.Specialized;
using System.Configuration;
using ActorUdp.TestKit.Processes;
using Akka.Actor.Setup;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>The actor system that a program creates becomes its node. Akka's other overloads call these.</summary>
[Replaces(typeof(ActorSystem))]
internal static class SystemCalls
{
    public static ActorSystem Create(string name, Config config) =>
        TryCreate(name, ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config ?? Config.Empty)))
        ?? ActorSystem.Create(name, config);

    public static ActorSystem Create(string name, ActorSystemSetup setup) =>
        TryCreate(name, setup) ?? ActorSystem.Create(name, setup);

    private static ActorSystem? TryCreate(string name, ActorSystemSetup setup)
    {
        if (NodeProcess.Current?.Environment is not { } program)
            return null;
        var bootstrap = setup.Get<BootstrapSetup>().GetOrElse(BootstrapSetup.Create());
        if (!bootstrap.Config.HasValue)
            setup = setup.And(bootstrap.WithConfig(ConfigurationFactory.Load()));
        return program.CreateSystem(name, setup);
    }
}

/// <summary>A program reads its own <c>App.config</c>, instead of the test's.</summary>
[Replaces(typeof(ConfigurationManager))]
internal static class AppConfigCalls
{
    private static System.Configuration.Configuration? Own => NodeProcess.Current?.Environment?.AppConfig;

    // Sections with the old kind of handler can't be read from another file.
    public static object? GetSection(string name) => Own?.GetSection(name) switch
    {
        AppSettingsSection => GetAppSettings(),
        { } section and not (DefaultSection or IgnoreSection) => section,
        _ => ConfigurationManager.GetSection(name),
    };

    public static NameValueCollection GetAppSettings()
    {
        if (Own is not { } own)
            return ConfigurationManager.AppSettings;
        NameValueCollection settings = new(StringComparer.OrdinalIgnoreCase);
        foreach (KeyValueConfigurationElement setting in own.AppSettings.Settings)
            settings[setting.Key] = NodeProcess.Current!.Environment!.VariableOf(setting.Key) ?? setting.Value;
        return settings;
    }

    public static ConnectionStringSettingsCollection GetConnectionStrings() =>
        Own?.ConnectionStrings.ConnectionStrings ?? ConfigurationManager.ConnectionStrings;
}
