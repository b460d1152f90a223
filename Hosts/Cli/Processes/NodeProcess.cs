using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;

namespace ActorUdp.Cli.Processes;

/// <summary>
/// A child process that reads commands from stdin and writes events to stdout. Both are JSON objects, one per line. For other
/// programs, each line of text is an event. Disposing kills the process if it still runs. Thread-safe.
/// </summary>
internal class NodeProcess : IDisposable
{
    private const int ErrorsKept = 20;

    private static readonly TimeSpan _endLimit = TimeSpan.FromSeconds(10);

    // With `dotnet PROGRAM.dll`, the process is dotnet.
    private static readonly bool _isDotnet =
        Path.GetFileNameWithoutExtension(Environment.ProcessPath!).Equals("dotnet", StringComparison.OrdinalIgnoreCase);

    private readonly Process _process;
    private readonly Lock _gate = new();
    private readonly List<ProcessEvent> _events = [];
    private readonly Queue<string> _errors = [];
    private readonly Func<ProcessEvent, bool>? _takes;
    private readonly bool _isText;
    private readonly Task _read;
    private TaskCompletionSource _changed = NewSignal();
    private bool _ended;
    private int _disposed;
    private int _commands;

    /// <summary>Starts a process.</summary>
    /// <param name="name">The name of the process in error messages.</param>
    /// <param name="start">The program, its arguments and its environment. Its streams are redirected.</param>
    /// <param name="takes">Handles each event immediately, and returns true to discard it. Null: all events are kept.</param>
    /// <param name="isText">Whether each line of stdout and stderr is an event with the property <c>line</c>.</param>
    /// <param name="output">Gets stdout, which then has no events.</param>
    public NodeProcess(
        string name, ProcessStartInfo start, Func<ProcessEvent, bool>? takes = null, bool isText = false, Stream? output = null)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        // A killed process leaves the pipes of .NET's diagnostics behind. To trace a process, set this variable to 1.
        start.Environment.TryAdd("DOTNET_EnableDiagnostics", "0");
        (Name, _takes, _isText) = (name, takes, isText);
        _process = Process.Start(start) ?? throw new NodeProcessException($"{name} could not be started");
        var (stdout, stderr) = (_process.StandardOutput, _process.StandardError);
        _read = Task.Run(async () =>
        {
            var errors = Task.Run(() => ReadAsync(stderr, hasJson: false));
            await (output is null ? ReadAsync(stdout, hasJson: !isText) : stdout.BaseStream.CopyToAsync(output));
            await errors;
            Change(() => _ended = true);
        });
    }

    public string Name { get; }

    public int Id => _process.Id;

    /// <summary>The number of events so far. <see cref="WaitAsync"/> can skip them.</summary>
    public int Mark
    {
        get
        {
            lock (_gate)
                return _events.Count;
        }
    }

    /// <summary>The last lines that the process has written to stderr.</summary>
    public string Errors
    {
        get
        {
            lock (_gate)
                return string.Join('\n', _errors.Select(Human.Clean));
        }
    }

    /// <summary>All lines of a process with text.</summary>
    public string Text => string.Concat(Events(_ => true).Select(e => $"{e.Text("line")}\n"));

    protected Stream Input => _process.StandardInput.BaseStream;

    /// <summary>Whether the process has ended.</summary>
    public bool HasEnded => _process.HasExited;

    /// <summary>The processor time that the process has used. Zero after it has ended.</summary>
    public TimeSpan ProcessorTime => Look(p => p.TotalProcessorTime);

    /// <summary>The memory that the process uses in RAM, in bytes. 0 after it has ended.</summary>
    public long ResidentBytes => Look(p => p.WorkingSet64);

    /// <summary>The number of threads. 0 after the process has ended.</summary>
    public int Threads => Look(p => p.Threads.Count);

    /// <summary>Starts a process whose events are JSON.</summary>
    public static NodeProcess Start(string name, ProcessStartInfo start, Func<ProcessEvent, bool>? takes = null) =>
        new(name, start, takes);

    /// <summary>
    /// Describes how to start the program that contains <typeparamref name="T"/>, in the same way as this process was started.
    /// </summary>
    public static ProcessStartInfo ProgramOf<T>(params ReadOnlySpan<string> arguments) =>
        _isDotnet ? Dotnet(typeof(T).Assembly.Location, arguments) : new(Environment.ProcessPath!, [.. arguments]);

    /// <summary>Describes how to start an assembly. Its path is absolute, or relative to the folder of this program.</summary>
    public static ProcessStartInfo Dotnet(string assembly, params ReadOnlySpan<string> arguments) =>
        new(_isDotnet ? Environment.ProcessPath! : "dotnet", [Path.Combine(AppContext.BaseDirectory, assembly), .. arguments]);

    public void Do(string command, params ReadOnlySpan<(string Key, JsonNode Value)> arguments)
    {
        var json = new JsonObject { ["do"] = command };
        foreach ((var key, var value) in arguments)
            json[key] = value;
        WriteLine(json.ToJsonString());
    }

    public void WriteLine(string line)
    {
        try
        {
            lock (_process)
                _process.StandardInput.WriteLine(line);
        }
        catch (IOException)
        {
            throw new NodeProcessException($"{Name} has ended: {Errors}");
        }
    }

    /// <summary>Sends a command to the <see cref="ProcessCommands"/> of the process, and waits for the result.</summary>
    /// <exception cref="NodeProcessException">The command failed or took too long, or the process has ended.</exception>
    public async Task<JsonObject> AskAsync(
        string command, TimeSpan limit, CancellationToken cancellationToken, params (string Key, JsonNode Value)[] arguments)
    {
        var id = Interlocked.Increment(ref _commands);
        var mark = Mark;
        Do(command, [("id", id), .. arguments]);
        var done = await WaitAsync(mark, e => (int?)e.Json["id"] == id, limit, $"has done '{command}'", cancellationToken)
            .ConfigureAwait(false);
        return done.Json["error"] is { } error ? throw new NodeProcessException($"{Name}: {error}") : done.Json;
    }

    /// <summary>Waits for the first matching event after <paramref name="mark"/>.</summary>
    /// <exception cref="NodeProcessException">The event didn't occur in time, or the process has ended.</exception>
    public async Task<ProcessEvent> WaitAsync(
        int mark, Func<ProcessEvent, bool> matches, TimeSpan limit, string what, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        for (var next = mark; ;)
        {
            Task changed;
            lock (_gate)
            {
                for (; next < _events.Count; next++)
                {
                    if (matches(_events[next]))
                        return _events[next];
                }

                if (_ended)
                    throw new NodeProcessException($"{Name} ended before it said that it {what}: {Errors}");
                changed = _changed.Task;
            }
            var left = limit - Stopwatch.GetElapsedTime(started);
            if (left <= TimeSpan.Zero)
            {
                throw new NodeProcessException(
                    $"{Name} did not say within {Human.Duration(limit)} that it "
                        + $"{what}{(Errors is { Length: > 0 } errors ? $": {errors}" : "")}");
            }
            await changed.WaitAsync(left, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Waits for the first matching line of a process with text.</summary>
    public async Task<string> LineAsync(Func<string, bool> matches, TimeSpan limit, int mark = 0) =>
        (await WaitAsync(mark, e => matches(e.Text("line")), limit, "has got that far", CancellationToken.None)).Text("line");

    /// <summary>Asks the process to end, with SIGTERM. Unix only.</summary>
    public void Terminate() => Signal("-TERM");

    /// <summary>Pauses the process with SIGSTOP until <see cref="Resume"/>. Unix only.</summary>
    public void Pause() => Signal("-STOP");

    /// <summary>Continues a paused process with SIGCONT. Unix only.</summary>
    public void Resume() => Signal("-CONT");

    /// <summary>Kills the process with SIGKILL, or its equivalent on Windows, and waits until it has ended.</summary>
    public void Kill(bool withChildren = false)
    {
        _process.Kill(withChildren);
        _process.WaitForExit();
    }

    /// <summary>Returns the <see cref="Mark"/> directly after an event.</summary>
    public int MarkAfter(ProcessEvent happened)
    {
        lock (_gate)
            return _events.IndexOf(happened) + 1;
    }

    /// <summary>Returns the matching events so far.</summary>
    public IReadOnlyList<ProcessEvent> Events(Func<ProcessEvent, bool> matches)
    {
        lock (_gate)
            return [.. _events.Where(matches)];
    }

    /// <summary>Waits until the process has ended by itself, and all of its output is read.</summary>
    /// <returns>Its exit code.</returns>
    /// <exception cref="TimeoutException">The process didn't end in time.</exception>
    public async Task<int> WaitForExitAsync(TimeSpan limit)
    {
        var ended = Task.WhenAll(_process.WaitForExitAsync(), _read);
        await ended.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ended.IsCompleted ? _process.ExitCode : throw new TimeoutException($"{Name} hasn't ended: {Errors}");
    }

    /// <summary>Closes stdin, so that the process ends by itself, and waits for it.</summary>
    /// <param name="within">The time limit. Null: ten seconds.</param>
    /// <returns>Whether the process ended in time, with exit code 0.</returns>
    public async Task<bool> EndAsync(TimeSpan? within = null)
    {
        try
        {
            _process.StandardInput.Close();
            return await WaitForExitAsync(within ?? _endLimit).ConfigureAwait(false) == 0;
        }
        catch (Exception e) when (e is TimeoutException or IOException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
            return;
        if (!_process.HasExited)
            Kill();
        _process.Dispose();
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void Signal(string signal)
    {
        using var kill = Process.Start("kill", [signal, Id.ToString(CultureInfo.InvariantCulture)]);
        kill.WaitForExit();
        if (kill.ExitCode != 0)
        {
            var cause = _process.HasExited ? $", because it has ended with exit code {_process.ExitCode}: {Errors}" : "";
            throw new NodeProcessException($"{Name} did not take {signal}{cause}");
        }
    }

    private T Look<T>(Func<Process, T> look)
        where T : struct
    {
        try
        {
            _process.Refresh();
            return _process.HasExited ? default : look(_process);
        }
        catch (InvalidOperationException)
        {
            return default;
        }
    }

    private async Task ReadAsync(StreamReader stream, bool hasJson)
    {
        while (await stream.ReadLineAsync().ConfigureAwait(false) is { } line)
        {
            // Akka.Hosting prints to stdout why it can't start, and some programs log there.
            var json = hasJson && line.StartsWith("{\"", StringComparison.Ordinal) ? (JsonObject?)JsonNode.Parse(line) : null;
            if (json is null)
                Change(() => AddError(line));
            if (json is null && !_isText)
                continue;
            var happened = new ProcessEvent(json ?? new() { ["line"] = line }, Stopwatch.GetTimestamp());
            if (_takes?.Invoke(happened) != true)
                Change(() => _events.Add(happened));
        }
    }

    private void AddError(string line)
    {
        _errors.Enqueue(line);
        if (_errors.Count > ErrorsKept)
            _errors.Dequeue();
    }

    private void Change(Action change)
    {
        TaskCompletionSource changed;
        lock (_gate)
        {
            change();
            (changed, _changed) = (_changed, NewSignal());
        }
        changed.SetResult();
    }
}
