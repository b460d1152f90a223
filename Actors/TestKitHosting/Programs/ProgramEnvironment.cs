using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.InteropServices;
using ActorUdp.TestKit.Processes;
using Akka.Actor;
using Akka.Actor.Setup;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Memory;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.TestKit.Programs;

/// <inheritdoc cref="IProgramEnvironment"/>
internal sealed class ProgramEnvironment : IProgramEnvironment, IDisposable
{
    private readonly ConcurrentDictionary<IConfigurationBuilder, bool> _configurations = [];
    private readonly Dictionary<string, string?> _settings = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, string?> _hostSettings;
    private readonly MemoryConfigurationSource _overrides;
    private readonly Lazy<System.Configuration.Configuration?> _appConfig;
    private readonly Action<int> _exit;

    /// <param name="program">The program's assembly.</param>
    /// <param name="options">The test's changes.</param>
    /// <param name="process">The program's process.</param>
    /// <param name="exit">Ends that process.</param>
    public ProgramEnvironment(Assembly program, ProgramOptions options, NodeProcess process, Action<int> exit)
    {
        var assembly = program.GetName().Name!;
        _exit = exit;
        Console = new(this, process);
        _appConfig = new(() => OpenAppConfig(program));
        Folder = Path.GetFullPath(options.ContentRoot ?? ProjectFolderOf(assembly) ?? AppContext.BaseDirectory);
        if (!Directory.Exists(Folder))
            throw new ArgumentException($"ContentRoot is '{Folder}', but there is no such folder.", nameof(options));
        process.Firewall.Allow(options.AllowedTargets);
        foreach (var (key, value) in options.Settings)
            _settings[KeyOf(key)] = value;
        _overrides = new() { InitialData = _settings };
        _hostSettings = new()
        {
            [HostDefaults.ApplicationKey] = assembly,
            [HostDefaults.ContentRootKey] = Folder,
            [HostDefaults.EnvironmentKey] = _settings.FirstOrDefault(setting => NamesEnvironment(setting.Key)).Value
                ?? options.Environment,

            // Each watcher of files needs a real thread.
            ["hostBuilder:reloadConfigOnChange"] = "false",
        };
    }

    public string Folder { get; }

    public System.Configuration.Configuration? AppConfig => _appConfig.Value;

    public ConcurrentQueue<Action<PosixSignalContext>> SigtermHandlers { get; } = [];

    public ProgramConsole Console { get; }

    /// <inheritdoc cref="CreateSystem"/>
    public required Func<string, ActorSystemSetup, ActorSystem?> SystemFactory { private get; init; }

    public ActorSystem? CreateSystem(string name, ActorSystemSetup setup) => SystemFactory(name, setup);

    public bool TryWait(Func<bool> until) => MainThreads.TryWait(until);

    public string? VariableOf(string name) =>
        NamesEnvironment(name) ? _hostSettings[HostDefaults.EnvironmentKey] : _settings.GetValueOrDefault(KeyOf(name));

    public object CompleteArguments(object? arguments)
    {
        // The options of web applications and of workers have no common type.
        if (arguments?.GetType().GetProperty(nameof(HostApplicationBuilderSettings.Args)) is { } property)
        {
            property.SetValue(arguments, CompleteArguments(property.GetValue(arguments)));
            return arguments;
        }
        return _hostSettings.Select(setting => $"--{setting.Key}={setting.Value}").Concat(arguments as string[] ?? []).ToArray();
    }

    /// <summary>Like <see cref="CompleteArguments"/>, for a builder that has no arguments.</summary>
    public void CompleteHost(IConfigurationBuilder host) =>
        host.Sources.Insert(0, new MemoryConfigurationSource { InitialData = _hostSettings });

    public void OverrideSettings(object? configuration)
    {
        if (configuration is not IConfigurationBuilder builder)
            return;
        if (_configurations.TryAdd(builder, true) && builder.Properties.Count == 0)
            builder.SetBasePath(Folder);
        if (_settings.Count > 0 && builder.Sources.LastOrDefault() != _overrides)
            builder.Add(_overrides);
    }

    public Exception Exit(int code)
    {
        _exit(code);
        return new HostAbortedException();
    }

    /// <summary>Ends the watchers of files. The operating system only allows a few.</summary>
    public void Dispose()
    {
        var sources = _configurations.Keys.SelectMany(builder => builder.Sources).OfType<FileConfigurationSource>();
        foreach (var files in sources.Select(source => source.FileProvider).OfType<PhysicalFileProvider>())
            files.Dispose();
    }

    private static bool NamesEnvironment(string variable) => variable is "ASPNETCORE_ENVIRONMENT" or "DOTNET_ENVIRONMENT";

    private static string KeyOf(string variable) => variable.Replace("__", ":", StringComparison.Ordinal);

    // Rewrite.props writes the list.
    private static string? ProjectFolderOf(string assembly)
    {
        var list = Path.Combine(AppContext.BaseDirectory, "actorudp-projects.txt");
        var projects = File.Exists(list) ? File.ReadAllLines(list) : [];
        return projects.Select(line => line.Split('=', 2))
            .Where(project => project[0] == assembly)
            .Select(project => Path.GetDirectoryName(project[1]))
            .FirstOrDefault(Directory.Exists);
    }

    private System.Configuration.Configuration? OpenAppConfig(Assembly program)
    {
        string[] files = [Path.Combine(Folder, "App.config"), Path.Combine(Folder, "app.config"), $"{program.Location}.config"];
        return files.FirstOrDefault(File.Exists) is { } file
            ? System.Configuration.ConfigurationManager.OpenMappedExeConfiguration(
                new() { ExeConfigFilename = file }, System.Configuration.ConfigurationUserLevel.None)
            : null;
    }
}
