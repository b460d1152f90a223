using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Subjects;

namespace ActorUdp.Workbench.Bench;

/// <summary>The two processes of a transport.</summary>
internal sealed class SubjectPair : IAsyncDisposable
{
    // For everything but the run itself. Processes start slowly on a busy machine.
    private static readonly TimeSpan _margin = TimeSpan.FromMinutes(2);

    private readonly CancellationToken _cancelled;
    private BenchOptions _options = new() { Kind = BenchKind.Throughput };

    /// <summary>Starts the processes.</summary>
    public SubjectPair(Subject subject, CancellationToken cancelled)
    {
        Subject = subject;
        _cancelled = cancelled;
        Receiver = Start("receiver");
        Sender = Start("sender");

        NodeProcess Start(string end) => NodeProcess.Start(
            $"the {end} of {SubjectNames.NameOf(subject)}",
            subject == Subject.Orleans ? OrleansProgram.Start() : NodeProcess.ProgramOf<SubjectPair>(BenchNode.VerbName));
    }

    public Subject Subject { get; }

    public NodeProcess Receiver { get; }

    public NodeProcess Sender { get; }

    /// <summary>The address of the receiver.</summary>
    public string Address { get; private set; } = "";

    /// <summary>Connects the processes for a measurement. This ends the previous one.</summary>
    /// <param name="options">What is measured, with this transport as <see cref="BenchOptions.Main"/>.</param>
    /// <exception cref="CommandException">The receiver can't listen, or the sender can't connect.</exception>
    public async Task ConnectAsync(BenchOptions options)
    {
        _options = options;
        await AskBothAsync("disconnect").ConfigureAwait(false);
        var json = JsonSerializer.SerializeToNode(options)!;
        Address = (string)(await AskAsync(Receiver, "listen", ("options", json)).ConfigureAwait(false))["address"]!;
        await AskAsync(Sender, "connect", ("options", json.DeepClone()), ("address", Address)).ConfigureAwait(false);
    }

    /// <summary>Works without measuring, so that code is compiled and buffers have their size.</summary>
    public async Task WarmUpAsync()
    {
        // Each run of pings has its own warm-up.
        if (_options.WarmUp <= TimeSpan.Zero || _options.Kind == BenchKind.Latency)
            return;
        await AskBothAsync("begin").ConfigureAwait(false);
        await SendAsync(_options.WarmUp).ConfigureAwait(false);
    }

    /// <summary>Measures once.</summary>
    public async Task<RunFigures> RunAsync()
    {
        await AskBothAsync("begin").ConfigureAwait(false);
        var pinging = _options.Kind is BenchKind.Latency or BenchKind.Hol ? AskAsync(Sender, "ping") : null;

        // Large messages are sent as long as the pings, including their warm-up.
        var time = _options.Kind == BenchKind.Hol ? _options.WarmUp + _options.Time : _options.Time;
        var traffic = _options.Kind is BenchKind.Latency ? null : await SendAsync(time).ConfigureAwait(false);
        var pinged = pinging is null ? null : (await pinging.ConfigureAwait(false)).Deserialize<PingResult>();
        (var sender, var receiver) = await AskBothAsync("end").ConfigureAwait(false);
        return new RunFigures
        {
            Traffic = traffic,
            Latency = pinged?.Corrected,
            Uncorrected = pinged?.Uncorrected,
            Curve = pinged?.Curve ?? [],
            Messages = traffic?.Received ?? pinged!.Sent,
            Sender = sender.Deserialize<ProcessUse>(),
            Receiver = receiver.Deserialize<ProcessUse>(),
        };
    }

    /// <summary>Sends a command of <see cref="BenchNode"/> to one of the processes.</summary>
    public Task<JsonObject> AskAsync(NodeProcess process, string command, params (string Key, JsonNode Value)[] arguments) =>
        process.AskAsync(command, _options.WarmUp + _options.Time + _margin, _cancelled, arguments);

    /// <summary>Sends a command to both processes.</summary>
    public async Task<(JsonObject Sender, JsonObject Receiver)> AskBothAsync(string command)
    {
        var sender = await AskAsync(Sender, command).ConfigureAwait(false);
        return (sender, await AskAsync(Receiver, command).ConfigureAwait(false));
    }

    /// <summary>Clients send messages back and forth.</summary>
    /// <returns>The number of answered messages, and the time.</returns>
    public async Task<(long Answered, TimeSpan Time)> PingPongAsync(int clients, int underWay, TimeSpan time)
    {
        var done = await AskAsync(
            Sender, "ping-pong", ("clients", clients), ("underWay", underWay), ("seconds", time.TotalSeconds),
            ("text", _options.Size == MessageFormat.RecordSize ? "" : (string)MessageFormat.Text.Create(0))).ConfigureAwait(false);
        return ((long)done["answered"]!, TimeSpan.FromSeconds((double)done["seconds"]!));
    }

    /// <summary>Sends records at a fixed rate, and measures how long after their due time they arrive.</summary>
    public async Task<LatencyFigures> PaceAsync(int rate, TimeSpan time)
    {
        await AskBothAsync("begin").ConfigureAwait(false);

        // Both processes need a moment to read the command.
        var start = Stopwatch.GetTimestamp() + (Stopwatch.Frequency / 10);
        var count = Math.Max((long)(rate * time.TotalSeconds), 1);
        var arrived = AskAsync(Receiver, "expect", ("start", start), ("rate", rate), ("count", count));
        await AskAsync(Sender, "pace", ("start", start), ("rate", rate), ("count", count)).ConfigureAwait(false);
        var figures = (await arrived.ConfigureAwait(false)).Deserialize<LatencyFigures>()!;
        await AskBothAsync("end").ConfigureAwait(false);
        return figures;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_cancelled.IsCancellationRequested)
            await Task.WhenAll(Sender.EndAsync(), Receiver.EndAsync()).ConfigureAwait(false);
        Sender.Dispose();
        Receiver.Dispose();
    }

    private async Task<Traffic> SendAsync(TimeSpan time)
    {
        if (_options.Kind == BenchKind.PingPong)
        {
            (var answered, var taken) = await PingPongAsync(_options.Clients, _options.UnderWay, time).ConfigureAwait(false);
            return new Traffic(answered, answered, 0, (long)(taken.TotalSeconds * Stopwatch.Frequency), _options.Size);
        }
        var sent = await AskAsync(Sender, "send", ("seconds", time.TotalSeconds)).ConfigureAwait(false);
        var messages = (long)sent["messages"]!;
        var counted = await AskAsync(Receiver, "count", ("sent", messages)).ConfigureAwait(false);
        var traffic = new Traffic(messages, (long)counted["messages"]!, (long)sent["startedAt"]!, (long)counted["lastAt"]!, _options.Size);
        return Subject == Subject.Raw || traffic.Sent == traffic.Received
            ? traffic
            : throw new CommandException($"{SubjectNames.NameOf(Subject)} was given {traffic.Sent} messages, and {traffic.Received} arrived");
    }
}
