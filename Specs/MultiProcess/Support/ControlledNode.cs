using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench;
using ActorUdp.Workbench.Lab.Topology;
using ActorUdp.Workbench.Numbers;

namespace ActorUdp.Specs.MultiProcess.Support;

/// <summary>A <see cref="NumberNode"/> in another process. Disposing ends the node.</summary>
internal sealed class ControlledNode : IAsyncDisposable
{
    /// <summary>Much longer than any step takes, also on a busy machine.</summary>
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(90);

    public static readonly IdleProcesses Idle = new();

    // Messages may be sent during a whole spec.
    private static readonly TimeSpan _sendLimit = TimeSpan.FromDays(1);

    private readonly NodeProcess _process;
    private readonly string _name;
    private readonly bool _isReusable;
    private bool _isPaused;
    private bool _isDisposed;

    private ControlledNode(NodeProcess process, string address, NumberNodeOptions options, bool isReusable)
    {
        _process = process;
        _isReusable = isReusable;
        _name = options.Name;
        Address = address;
        Ledger = NumberLedger.Open(options.Ledger);
    }

    /// <summary><c>udp://host:port</c>, as in events.</summary>
    public string Address { get; }

    /// <summary>The same for <see cref="NumberNodeOptions.Listen"/>.</summary>
    public string HostAndPort => PeerAddress.Parse(Address).HostAndPort;

    /// <summary>What the node has sent and received. It can also be read when the process was killed.</summary>
    public NumberLedger Ledger { get; }

    public int Mark => _process.Mark;

    public long ResidentBytes => _process.ResidentBytes;

    public int Threads => _process.Threads;

    public TimeSpan ProcessorTime => _process.ProcessorTime;

    /// <summary>Returns the names of the threads. Linux only.</summary>
    public string[] ThreadNames() =>
        [.. Directory.GetDirectories($"/proc/{_process.Id}/task").Select(ThreadName).OfType<string>()];

    /// <summary>Starts a new process with some nodes.</summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="environment">Environment variables of the process.</param>
    /// <param name="host">The network namespace of the process. Null: that of this one.</param>
    public static Task<ControlledNode[]> Start(
        NumberNodeOptions[] nodes, IReadOnlyDictionary<string, string>? environment = null, string? host = null) =>
        StartIn(NewProcess(environment, host), nodes, isReusable: false);

    /// <summary>Starts a node in a process that later specs can reuse.</summary>
    /// <param name="node">The node.</param>
    /// <param name="process">A process without nodes. Null: a new one.</param>
    public static async Task<ControlledNode> StartReusable(NumberNodeOptions node, NodeProcess? process) =>
        (await StartIn(process ?? NewProcess(environment: null, host: null), [node], isReusable: true))[0];

    /// <summary>Begins to send numbered messages to each of the peers.</summary>
    public Sending Send(
        string[] peers,
        int count = int.MaxValue,
        int size = 100,
        ushort series = 1,
        ChannelKind channel = ChannelKind.Ordinary,
        int burst = 1,
        TimeSpan interval = default)
    {
        return new Sending(
            this,
            [.. peers.Select((peer, number) => Ask("send", _sendLimit, ("series", JsonSerializer.SerializeToNode(new NumberSeries
            {
                Address = peer,
                Peer = number,
                Channel = channel,
                Series = series,
                Count = count,
                Size = size,
                Burst = burst,
                Interval = interval,
            })!)))]);
    }

    /// <summary>Waits until the peers have acknowledged all messages.</summary>
    public async Task Flush()
    {
        var flushed = await Ask("flush", 2 * TimeLimit, ("seconds", TimeLimit.TotalSeconds));
        Assert.True((bool)flushed["all"]!, $"{_name} did not deliver all messages");
    }

    /// <summary>Waits until the node has received this number of messages, including duplicates.</summary>
    public Task Received(long total) => Eventually.Holds(
        () => Ledger.Messages >= total,
        () => $"{_name} has received {Ledger.Messages} messages instead of {total}: {_process.Errors}");

    public async Task<NodeReport> Report() => new(await Ask("report", TimeLimit));

    /// <summary>Sends a file to a peer.</summary>
    /// <returns>The result, as <c>actorudp send --json</c> prints it.</returns>
    public Task<JsonObject> Stream(string peer, string file) => Ask("stream", TimeLimit, ("peer", peer), ("file", file));

    /// <summary>Makes endpoint actors fail.</summary>
    /// <param name="actor">The name, in which * stands for any characters.</param>
    public void Crash(string actor) => _process.Do("crash", ("node", _name), ("actor", actor));

    /// <summary>Makes the monotonic clock of the node jump ahead.</summary>
    public void Jump(TimeSpan ahead) => _process.Do("jump", ("node", _name), ("seconds", ahead.TotalSeconds));

    /// <summary>SIGSTOP.</summary>
    public void Pause()
    {
        _isPaused = true;
        _process.Pause();
    }

    /// <summary>SIGCONT.</summary>
    public void Resume()
    {
        _process.Resume();
        _isPaused = false;
    }

    /// <summary>SIGKILL. Returns when the process has ended.</summary>
    public void Kill() => _process.Kill();

    /// <summary>Waits for an event.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="mark">Ignores events before this <see cref="Mark"/>.</param>
    public Task<ProcessEvent> Event(string name, int mark = 0) =>
        _process.WaitAsync(mark, e => IsMine(e, name), TimeLimit, $"has reported {name}", CancellationToken.None);

    /// <summary>Returns the <see cref="Mark"/> after an event.</summary>
    public int MarkAfter(ProcessEvent happened) => _process.MarkAfter(happened);

    /// <summary>Returns the events with a name so far.</summary>
    public IReadOnlyList<ProcessEvent> Events(string name) => _process.Events(e => IsMine(e, name));

    /// <summary>Returns how many messages the node has reported as undelivered.</summary>
    public long Undelivered(string? reason = null) =>
        Events("MessagesUndelivered").Where(e => reason is null || e.Text("reason") == reason).Sum(e => (long)e.Json["count"]!);

    /// <summary>Ends the process as a user would.</summary>
    public async Task End() =>
        Assert.True(await _process.EndAsync(), $"{_name} did not end in time with exit code 0: {_process.Errors}");

    /// <summary>
    /// Ends a process with a <see cref="FakeClock"/>, whose exit code means nothing: libfaketime releases memory that other
    /// threads still use.
    /// </summary>
    public async Task EndWithFakeClock() =>
        Assert.True(await _process.EndAsync() || _process.HasEnded, $"{_name} did not end in time: {_process.Errors}");

    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        var isIdle = false;
        try
        {
            if (_isReusable && !_isPaused && !_process.HasEnded)
            {
                await Ask("end", TimeLimit);
                Idle.Enqueue(_process);
                isIdle = true;
            }
        }
        finally
        {
            if (!isIdle)
                _process.Dispose();
            Ledger.Dispose();
        }
    }

    private static NodeProcess NewProcess(IReadOnlyDictionary<string, string>? environment, string? host)
    {
        var start = host is null
            ? NodeProcess.ProgramOf<NumberNode>(NumberNode.VerbName)
            : LabNetwork.ProgramOn(host, NumberNode.VerbName);
        foreach ((var name, var value) in environment ?? new Dictionary<string, string>())
            start.Environment[name] = value;
        return NodeProcess.Start(NumberNode.VerbName, start);
    }

    private static async Task<ControlledNode[]> StartIn(NodeProcess process, NumberNodeOptions[] nodes, bool isReusable)
    {
        try
        {
            var started = new List<ControlledNode>();
            foreach (var options in nodes)
            {
                var result = await process.AskAsync(
                    "start", TimeLimit, CancellationToken.None, ("options", JsonSerializer.SerializeToNode(options)!));
                started.Add(new ControlledNode(process, (string)result["address"]!, options, isReusable));
            }
            return [.. started];
        }
        catch
        {
            process.Dispose();
            throw;
        }
    }

    /// <returns>The name of a thread. Null: it has just ended.</returns>
    private static string? ThreadName(string task)
    {
        try
        {
            return File.ReadAllText(Path.Combine(task, "comm")).TrimEnd();
        }
        catch (IOException)
        {
            return null;
        }
    }

    private bool IsMine(ProcessEvent happened, string name) => happened.Is(name) && happened.Text("node") == _name;

    private Task<JsonObject> Ask(string command, TimeSpan limit, params (string Key, JsonNode Value)[] arguments) =>
        _process.AskAsync(command, limit, CancellationToken.None, [("node", _name), .. arguments]);

    /// <summary>Messages that are being sent.</summary>
    public sealed class Sending(ControlledNode node, Task<JsonObject>[] sent)
    {
        /// <summary>Waits until all are accepted.</summary>
        /// <returns>How many messages were accepted for each peer.</returns>
        public async Task<int> End(TimeSpan? timeLimit = null) =>
            (int)(await Task.WhenAll(sent).WaitAsync(timeLimit ?? TimeLimit))[0]["accepted"]!;

        /// <summary>Ends all messages of the node.</summary>
        /// <inheritdoc cref="End"/>
        public async Task<int> Stop()
        {
            await node.Ask("stop", TimeLimit);
            return await End();
        }
    }
}
