using System.CommandLine;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench;

/// <summary>The result of a measurement.</summary>
internal interface IBenchReport
{
    JsonObject ToJson();

    /// <summary>Prints it as tables.</summary>
    void Print();
}

/// <summary>A run of a <see cref="BenchVerb"/>.</summary>
/// <param name="Parsed">The command line.</param>
/// <param name="Options">What the common options say.</param>
/// <param name="IsJson">Whether the result is printed as JSON.</param>
/// <param name="Cancelled">Ends the run early.</param>
internal sealed record BenchSession(ParseResult Parsed, BenchOptions Options, bool IsJson, CancellationToken Cancelled)
{
    /// <summary>Measures with a progress bar, and prints the result unless it is wanted as JSON.</summary>
    /// <param name="runs">The number of runs.</param>
    /// <param name="measure">Measures, and reports the number of finished runs.</param>
    /// <param name="title">The text beside the progress bar.</param>
    public async Task<T> MeasureAsync<T>(int runs, Func<IWorkProgress, Task<T>> measure, string title = "measuring, runs")
        where T : IBenchReport
    {
        var report = await ProgressBar.RunAsync(!IsJson, title, runs, measure, isBytes: false);
        if (!IsJson)
            report.Print();
        return report;
    }
}

/// <summary>A verb of <c>actorudp bench</c>. Options that several verbs have are declared and read here.</summary>
internal sealed class BenchVerb : Command
{
    private const int MaximumRuns = 1_000;

    private readonly BenchOptions _defaults;
    private readonly Option<bool> _json = Verb.Json();

    /// <param name="name">The name of the verb.</param>
    /// <param name="description">What it measures.</param>
    /// <param name="defaults">What it measures without options.</param>
    /// <param name="common">The names of the common options that it has.</param>
    public BenchVerb(string name, string description, BenchOptions defaults, params string[] common)
        : base(name, description)
    {
        _defaults = defaults;
        foreach (var option in common)
            Add(Create(option));
        Add(_json);
    }

    /// <summary>Sets what the verb does.</summary>
    /// <param name="measure">Measures, and returns the result for <c>--json</c>.</param>
    public BenchVerb Runs(Func<BenchSession, Task<JsonObject>> measure) => Does(async session =>
    {
        var result = await measure(session);
        if (session.IsJson)
            Output.Json(result);
        return ExitCode.Success;
    });

    /// <summary>Sets a single measurement, which reports how many of the runs have finished.</summary>
    public BenchVerb Reports(Func<BenchSession, IWorkProgress, Task<IBenchReport>> measure) =>
        Runs(async session => (await session.MeasureAsync(session.Options.Runs, progress => measure(session, progress)))
            .ToJson());

    /// <summary>Sets what the verb does, if it prints its result itself and returns the exit code.</summary>
    public BenchVerb Does(Func<BenchSession, Task<int>> run)
    {
        this.Runs(_json, async (parsed, interrupted) =>
        {
            using var certificates = RunCertificates.If(Read<bool>(parsed, "--tls"));
            var options = Read(parsed) with { TlsFolder = certificates?.NodeFolder };
            return await run(new BenchSession(parsed, options, parsed.GetValue(_json), interrupted));
        });
        return this;
    }

    private Option Create(string name) => name switch
    {
        "--runs" => Verb.Number(name, $"The number of runs of each measurement. Default: {_defaults.Runs}.", "N", 1, MaximumRuns),
        "--seconds" => Verb.Duration(name, $"The length of each run. Default: {_defaults.Time.TotalSeconds}s."),
        "--warm-up" => Verb.Duration(
            name, $"The time before each run in which nothing is measured. Default: {_defaults.WarmUp.TotalSeconds}s."),
        "--config" => Verb.Config(),
        "--set" => new Option<string>(name)
        {
            Description = "Settings of ActorUdp that override the configuration file, such as 'actor-udp.send-socket = shared'.",
            HelpName = "HOCON",
        },
        "--tls" => RunCertificates.Option(),
        _ => throw new ArgumentException($"There is no common option {name}."),
    };

    /// <summary>Returns the value of an option; the default of its type if this verb doesn't have the option.</summary>
    private T? Read<T>(ParseResult parsed, string name) =>
        Options.OfType<Option<T>>().FirstOrDefault(option => option.Name == name) is { } option
            ? parsed.GetValue(option)
            : default;

    private BenchOptions Read(ParseResult parsed)
    {
        var path = Read<string>(parsed, "--path");
        var compression = Read<string>(parsed, "--compression") is { } kind
            ? $"actor-udp {{ compression = {kind}, tls.allow-compression = on }}\n"
            : "";
        var managed = Read<bool>(parsed, "--managed") ? "actor-udp.batch-io = off\n" : "";
        return _defaults with
        {
            Rivals = Read<IReadOnlyList<Subject>>(parsed, "--vs") ?? _defaults.Rivals,
            Size = Read<int?>(parsed, "--size") ?? _defaults.Size,
            PingSize = Read<int?>(parsed, "--ping-size") ?? _defaults.PingSize,
            Content = Read<string>(parsed, "--content"),
            Tells = path == "tell",
            InBatches = path == "batches" || Read<bool>(parsed, "--batches"),
            Window = Read<int?>(parsed, "--window") ?? 0,
            Interval = Read<TimeSpan?>(parsed, "--interval") ?? _defaults.Interval,
            PingDispatcher = Read<string>(parsed, "--dispatcher") == "default"
                ? Dispatchers.DefaultDispatcherId
                : UdpTransport.Dispatcher,
            Runs = Read<int?>(parsed, "--runs") ?? _defaults.Runs,
            Time = Read<TimeSpan?>(parsed, "--seconds") ?? _defaults.Time,
            WarmUp = Read<TimeSpan?>(parsed, "--warm-up") ?? _defaults.WarmUp,
            ConfigFile = Read<string>(parsed, "--config") is { } file ? Path.GetFullPath(file) : null,
            Settings = $"{_defaults.Settings}{compression}{Read<string>(parsed, "--set")}\n{managed}",
        };
    }
}
