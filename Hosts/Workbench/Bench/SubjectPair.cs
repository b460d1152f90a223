using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Workbench.Bench;

/// <summary>The two processes of a transport.</summary>
internal sealed class SubjectPair : IAsyncDisposable
{
    private const int MaximumRounds = 20;

    // For everything but the run itself. Processes start slowly on a busy machine.
    private static readonly TimeSpan _margin = TimeSpan.FromMinutes(2);

    private readonly CancellationToken _cancelled;
    private readonly List<NodeProcess> _processes = [];
    private readonly bool _growsPool;
    private bool _isPaused;
    private string _address = "";
    private BenchOptions _options;

    /// <summary>Starts the processes: on the hosts of a lab, or beside this one.</summary>
    /// <param name="subject">The transport.</param>
    /// <param name="cancelled">Ends commands early.</param>
    /// <param name="lab">The network; null: loopback.</param>
    /// <param name="growsPool">The processes may raise their minimum of threads, which runtimeconfig.json would fix.</param>
    /// <param name="release">The version of ActorUdp; null: this one.</param>
    public SubjectPair(
        Subject subject, CancellationToken cancelled, LabPlan? lab = null, bool growsPool = false, BenchRelease? release = null)
    {
        _growsPool = growsPool;
        (_options, _cancelled) = (new() { Kind = BenchKind.Throughput, Main = subject, Release = release }, cancelled);
        (Receiver, Sender) = (Start("receiver", lab?.HostB), Start("sender", lab?.HostA));
    }

    public Subject Subject => _options.Main;

    /// <summary>What it was last connected for.</summary>
    public BenchOptions Options => _options;

    public bool IsConnected => _address.Length > 0;

    public NodeProcess Receiver { get; }

    public NodeProcess Sender { get; }

    /// <summary>Connects the processes for a measurement. This ends the previous one.</summary>
    /// <param name="options">What is measured, with this transport as <see cref="BenchOptions.Main"/>.</param>
    /// <param name="receivers">How many processes listen. With entities, they form one cluster.</param>
    /// <returns>Their addresses. The sender is connected to the first one.</returns>
    /// <exception cref="CommandException">The receiver can't listen, or the sender can't connect.</exception>
    public async Task<string[]> ConnectAsync(BenchOptions options, int receivers = 1)
    {
        _options = options;
        await DisconnectAsync();
        _address = await ListenAsync(Receiver, options);
        var others = await Task.WhenAll(Enumerable.Range(2, receivers - 1)
            .Select(number => ListenAsync(Start($"receiver {number}", host: null), options with { Seed = _address })));
        await AskAsync(Sender, "connect", ("options", Json(options with { Hosts = receivers })), ("address", _address));
        return [_address, .. others];

        async Task<string> ListenAsync(NodeProcess process, BenchOptions own) =>
            (string)(await AskAsync(process, "listen", ("options", Json(own))))["address"]!;
    }

    /// <summary>Ends the nodes of the last measurement. The processes stay.</summary>
    public async Task DisconnectAsync()
    {
        await AskBothAsync("disconnect");
        _address = "";
    }

    /// <summary>Starts a further process that connects to the receiver, in a network namespace or beside this one.</summary>
    public async Task<NodeProcess> AddSenderAsync(string name, BenchOptions options, string? host = null)
    {
        var sender = Start(name, host);
        await AskAsync(sender, "connect", ("options", Json(options)), ("address", _address));
        return sender;
    }

    /// <summary>Works without measuring, so that code is compiled and buffers have their size.</summary>
    /// <param name="time">How long; null: as the options say.</param>
    public async Task WarmUpAsync(TimeSpan? time = null)
    {
        // Each run of pings has its own warm-up.
        if (_options.WarmUp <= TimeSpan.Zero || _options.Kind == BenchKind.Latency)
            return;
        await AskBothAsync("begin");
        await SendAsync(time ?? _options.WarmUp);
    }

    /// <summary>Pauses the processes, or lets them continue. On Windows, they are merely idle.</summary>
    public void SetPaused(bool isPaused)
    {
        if (_isPaused == isPaused || OperatingSystem.IsWindows())
            return;
        _isPaused = isPaused;
        foreach (var process in _processes.Where(process => !process.HasEnded))
            (isPaused ? (Action)process.Pause : process.Resume)();
    }

    /// <summary>Asks until the rate has stopped rising for three rounds. Heap and thread pool adapt slowly.</summary>
    public async Task SettleAsync()
    {
        var (best, time) = (0.0, ((TimeSpan[])[2 * _options.WarmUp, 2 * _options.Time, TimeSpan.FromSeconds(1)]).Min());
        for (var (round, steady) = (0, 0); round < MaximumRounds && steady < 3 && time > TimeSpan.Zero; round++)
        {
            var (answered, taken) = await PingPongAsync(_options.Clients, _options.UnderWay, time);
            var rate = answered / taken.TotalSeconds;
            (best, steady) = rate > 1.05 * best ? (rate, 0) : (best, steady + 1);
        }
    }

    /// <summary>Measures once.</summary>
    public async Task<RunFigures> RunAsync()
    {
        await AskBothAsync("begin");
        var pinging = _options.Kind is BenchKind.Latency or BenchKind.Hol ? AskAsync<PingResult>(Sender, "ping") : null;

        // Large messages are sent as long as the pings, including their warm-up.
        var traffic = _options.Kind is BenchKind.Latency ? null : await SendAsync(_options.RunTime);
        var pinged = pinging is null ? null : await pinging;
        var used = await EndRunAsync();
        return new RunFigures(traffic, pinged, used[0], used[1]);
    }

    /// <summary>Returns what sender and receiver have used since the command <c>begin</c>.</summary>
    public async Task<ProcessUse[]> EndRunAsync() =>
        [.. (await AskBothAsync("end")).Select(used => used.Deserialize<ProcessUse>())];

    /// <summary>Sends a command of <see cref="BenchNode"/> to one of the processes.</summary>
    public Task<JsonObject> AskAsync(NodeProcess process, string command, params (string Key, JsonNode Value)[] arguments) =>
        process.AskAsync(command, _options.WarmUp + _options.Time + _margin, _cancelled, arguments);

    /// <summary>Sends a command whose result is a single value.</summary>
    public async Task<T> AskAsync<T>(NodeProcess process, string command, params (string Key, JsonNode Value)[] arguments) =>
        (await AskAsync(process, command, arguments))["value"].Deserialize<T>()!;

    /// <summary>Sends a command to the sender, and then to the receiver.</summary>
    public async Task<JsonObject[]> AskBothAsync(string command) =>
        [await AskAsync(Sender, command), await AskAsync(Receiver, command)];

    /// <inheritdoc cref="AskBothAsync(string)"/>
    public async Task<T[]> AskBothAsync<T>(string command) =>
        [await AskAsync<T>(Sender, command), await AskAsync<T>(Receiver, command)];

    /// <summary>Clients send messages back and forth.</summary>
    /// <returns>The number of answered messages, and the time.</returns>
    public async Task<(long Answered, TimeSpan Time)> PingPongAsync(int clients, int underWay, TimeSpan time)
    {
        var done = await AskAsync(
            Sender, "ping-pong", ("clients", clients), ("underWay", underWay), ("seconds", time.TotalSeconds),
            ("text", _options.Size == MessageFormat.RecordSize ? "" : (string)MessageFormat.Text.Create(0)));
        return ((long)done["answered"]!, TimeSpan.FromSeconds((double)done["seconds"]!));
    }

    /// <summary>Sends records at a fixed rate, and measures how long after their due time they arrive.</summary>
    public async Task<LatencyFigures> PaceAsync(int rate, TimeSpan time)
    {
        await AskBothAsync("begin");

        // Both processes need a moment to read the command.
        var start = Stopwatch.GetTimestamp() + (Stopwatch.Frequency / 10);
        var count = Math.Max((long)(rate * time.TotalSeconds), 1);
        var arrived = AskAsync(Receiver, "expect", ("start", start), ("rate", rate), ("count", count));
        await AskAsync(Sender, "pace", ("start", start), ("rate", rate), ("count", count));
        var figures = (await arrived).Deserialize<LatencyFigures>()!;
        await AskBothAsync("end");
        return figures;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_cancelled.IsCancellationRequested)
            await Task.WhenAll(_processes.Select(process => process.EndAsync()));
        _processes.ForEach(process => process.Dispose());
    }

    private static JsonNode Json(BenchOptions options) => JsonSerializer.SerializeToNode(options)!;

    /// <summary>Starts a further process, in a network namespace or beside this one. It ends with the others.</summary>
    public NodeProcess Start(string name, string? host)
    {
        var program = RivalProgram.Of(Subject) is { } rival ? rival.Start()
            : _options.Release is { } release ? NodeProcess.Dotnet(release.Program, BenchNode.VerbName)
            : host is null ? NodeProcess.ProgramOf<SubjectPair>(BenchNode.VerbName)
            : LabNetwork.ProgramOn(host, BenchNode.VerbName);
        if (_growsPool)
            program.Environment["DOTNET_ThreadPool_ForceMinWorkerThreads"] = "0";
        _processes.Add(NodeProcess.Start($"the {name} of {_options.Release?.Version ?? SubjectNames.NameOf(Subject)}", program));
        return _processes[^1];
    }

    private async Task<Traffic> SendAsync(TimeSpan time)
    {
        if (_options.Kind == BenchKind.PingPong)
        {
            (var answered, var taken) = await PingPongAsync(_options.Clients, _options.UnderWay, time);
            return new Traffic(answered, answered, 0, (long)(taken.TotalSeconds * Stopwatch.Frequency), _options.Size);
        }
        var sent = await AskAsync(Sender, "send", ("seconds", time.TotalSeconds));
        var messages = (long)sent["messages"]!;
        var counted = await AskAsync(Receiver, "count", ("sent", messages));
        var traffic = new Traffic(
            messages, (long)counted["messages"]!, (long)sent["startedAt"]!, (long)counted["lastAt"]!, _options.Size);
        return Subject == Subject.Raw || traffic.Sent == traffic.Received
            ? traffic
            : throw new CommandException(
                $"{SubjectNames.NameOf(Subject)} was given {traffic.Sent} messages, and {traffic.Received} arrived");
    }
}
