using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Processes;
using ActorUdp.Endpoints;
using Process = System.Diagnostics.Process;

namespace ActorUdp.Workbench.Numbers;

/// <summary>The machine's monotonic clock, which can also jump ahead. Thread-safe.</summary>
internal sealed class SteppingTime : TimeProvider
{
    private long _ahead;

    public override long GetTimestamp() => System.GetTimestamp() + Volatile.Read(ref _ahead);

    /// <summary>Jumps ahead, as after a suspension of a virtual machine.</summary>
    public void Jump(TimeSpan ahead)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(ahead, TimeSpan.Zero);
        Interlocked.Add(ref _ahead, (long)(ahead.TotalSeconds * TimestampFrequency));
    }
}

/// <summary>
/// A node that exchanges numbered messages with others, for the soak test and specs. A process can have several.
/// </summary>
internal sealed class NumberNode : IAsyncDisposable
{
    /// <summary>The hidden verb that runs a process with such nodes.</summary>
    public const string VerbName = "number-nodes";

    /// <summary>The recipient that returns each message to its sender.</summary>
    public const string EchoName = "echo";

    // Recipients with different names use different ordinary lanes.
    private const int Recipients = 4;

    private static readonly TimeSpan _retryInterval = TimeSpan.FromMilliseconds(10);

    private readonly NumberNodeOptions _options;
    private readonly NumberLedger _ledger;
    private readonly SteppingTime _time = new();
    private readonly ConcurrentDictionary<PeerAddress, int> _peers = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _sending = [];
    private readonly PeriodicTimer _samples = new(TimeSpan.FromSeconds(1));
    private HostSystem _host = null!;

    private NumberNode(NumberNodeOptions options) => (_options, _ledger) = (options, NumberLedger.Create(options.Ledger));

    /// <summary>Runs a process with such nodes. Each command contains the name of its node.</summary>
    public static async Task RunAsync()
    {
        var nodes = new ConcurrentDictionary<string, NumberNode>();
        await new ProcessCommands()
            .On("start", async command =>
            {
                var node = new NumberNode(command["options"].Deserialize<NumberNodeOptions>()!);
                await node.StartAsync();
                nodes[node._options.Name] = node;
                var transport = node._host.Transport;
                return new JsonObject
                {
                    ["address"] = transport.LocalAddress.ToString(),
                    ["endPoint"] = transport.Core.Listener.LocalEndPoint.ToString(),
                };
            })
            .On("send", async command => new JsonObject
            {
                ["accepted"] = await NodeOf(command).SendAsync(command["series"].Deserialize<NumberSeries>()!),
            })
            .On("stop", command => NodeOf(command).StopAsync())
            .On("end", command =>
                nodes.TryRemove((string)command["node"]!, out var node) ? node.DisposeAsync().AsTask() : Task.CompletedTask)
            .On("flush", async command => new JsonObject
            {
                ["all"] = await NodeOf(command).FlushAsync(TimeSpan.FromSeconds((double)command["seconds"]!)),
            })
            .On("report", command => NodeOf(command).Report())
            .On("stream", command => NodeOf(command).StreamAsync((string)command["peer"]!, (string)command["file"]!))
            .On("crash", command =>
                NodeOf(command)._host.System.ActorSelection($"/system/actor-udp/{command["actor"]}").Tell(Kill.Instance))
            .On("jump", command => NodeOf(command)._time.Jump(TimeSpan.FromSeconds((double)command["seconds"]!)))
            .RunAsync();
        await Task.WhenAll(nodes.Values.Select(node => node.DisposeAsync().AsTask()));

        NumberNode NodeOf(JsonObject command) => nodes[(string)command["node"]!];
    }

    /// <summary>Returns the memory, threads and handles that this process uses.</summary>
    public static JsonObject OwnFigures()
    {
        using var self = Process.GetCurrentProcess();
        return new JsonObject
        {
            ["rss"] = Environment.WorkingSet,
            ["heap"] = GC.GetGCMemoryInfo(GCKind.Any).HeapSizeBytes,
            ["threads"] = self.Threads.Count,
            ["handles"] = OperatingSystem.IsLinux() ? Directory.GetFileSystemEntries("/proc/self/fd").Length : self.HandleCount,
        };
    }

    public async ValueTask DisposeAsync()
    {
        _samples.Dispose();
        await StopAsync();
        await _host.DisposeAsync();
        _ledger.Dispose();
    }

    private static string RecipientOf(int series) => $"numbers{series % Recipients}";

    private async Task StartAsync()
    {
        var hostOptions = new HostOptions
        {
            DefaultName = _options.Name,
            Name = _options.Name,
            Listen = PeerAddress.Parse(_options.Listen),
            ConfigFile = _options.ConfigFile,
            TlsFolder = _options.TlsFolder,
            Settings = _options.Settings,
        };
        _host = await HostSystem.StartAsync(hostOptions, system =>
        {
            if (_options.HasSteppingClock)
                UdpTransport.UseEnvironment(system, new TransportEnvironment { Time = _time });
            HostSystem.OpenEvents(system, OnEvent);
        });
        for (var recipient = 0; recipient < Recipients; recipient++)
            _host.Transport.Register(RecipientOf(recipient), (in ReceivedPayload message) => _ledger.Receive(message.Payload));
        _host.Transport.Register(EchoName, (in ReceivedPayload message) => message.ReplyTo?.TrySend(message.Payload));
        if (_options.Files is { } folder)
            _host.Transport.ReceiveStreams(new StreamFolder(folder));
        if (_options.IsSampled)
            _ = SampleAsync();
    }

    private void OnEvent(object happened)
    {
        if (happened is MessagesUndelivered undelivered && _peers.TryGetValue(undelivered.Peer, out var peer))
            _ledger.AddUndelivered(peer, undelivered.Count);
        if (EventLog.ToJson(happened) is { } json)
            Tell(json);
    }

    private void Tell(JsonObject happened)
    {
        happened["node"] = _options.Name;
        ProcessCommands.Tell(happened);
    }

    /// <returns>How many messages were accepted.</returns>
    private Task<int> SendAsync(NumberSeries series)
    {
        var sent = Task.Run(() => SendAsync(series, _stop.Token));
        _sending.Add(sent);
        return sent;
    }

    /// <summary>Ends all series. Returns when no more messages are sent.</summary>
    private async Task StopAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_sending);
    }

    private async Task<int> SendAsync(NumberSeries series, CancellationToken stop)
    {
        var peer = PeerAddress.Parse(series.Address);
        _peers[peer] = series.Peer;
        var channel = _host.Transport.Open(peer, series.Channel, RecipientOf(series.Series));
        var stream = new NumberStream(_options.Origin, series.Series, series.Channel);
        var random = series.Seed is { } seed ? new Random(seed) : null;
        var buffer = new byte[series.Size];
        using var pace = new PeriodicTimer(series.Interval > TimeSpan.Zero ? series.Interval : Timeout.InfiniteTimeSpan);
        var accepted = 0;
        try
        {
            while (accepted < series.Count)
            {
                stop.ThrowIfCancellationRequested();
                for (var burst = random?.Next(1, series.Burst + 1) ?? series.Burst; burst > 0 && accepted < series.Count; burst--)
                {
                    var message = buffer.AsMemory(0, SizeOf(series, random));
                    NumberMessage.Write(message.Span, stream, accepted + 1, series.Count);
                    _ledger.Send(series.Peer, stream, accepted + 1);
                    while (await channel.SendAsync(message, stop) != SendResult.Accepted)
                        await Task.Delay(_retryInterval, stop);
                    accepted++;
                }
                if (series.Interval > TimeSpan.Zero && accepted < series.Count)
                    await pace.WaitForNextTickAsync(stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            _ledger.Send(series.Peer, stream, accepted);
        }
        return accepted;
    }

    private static int SizeOf(NumberSeries series, Random? random) => random is null
        ? series.Size
        : NumberMessage.MinimumLength + (int)((series.Size - NumberMessage.MinimumLength) * Math.Pow(random.NextDouble(), 3));

    /// <summary>Waits until all peers have acknowledged the messages to them.</summary>
    private async Task<bool> FlushAsync(TimeSpan limit) =>
        (await Task.WhenAll(_peers.Keys.Select(peer => _host.Transport.FlushAsync(peer, limit)))).All(isFlushed => isFlushed);

    private async Task<JsonObject> StreamAsync(string peer, string path)
    {
        var file = new FileInfo(path);
        var result = await _host.Transport.SendStreamAsync(PeerAddress.Parse(peer), file.Name, file);
        return FileOutcome.Of(file.Name, file.Length, result).ToJson();
    }

    private async Task SampleAsync()
    {
        while (await _samples.WaitForNextTickAsync())
        {
            var sample = Report();
            sample["event"] = "Sample";
            Tell(sample);
        }
    }

    private JsonObject Report()
    {
        var report = OwnFigures();
        var peers = _host.Transport.Peers();
        var guardian = (ActorRefWithCell)((ExtendedActorSystem)_host.System).SystemGuardian;
        report["clock"] = DateTimeOffset.UtcNow;
        report["messages"] = _ledger.Messages;
        report["bytes"] = _ledger.Bytes;
        report["datagramsSent"] = _host.Transport.Counters.DatagramsSent;
        report["outbound"] = peers.Count;
        report["inbound"] = _host.Transport.Core.Connections.InboundCount;
        report["endpoints"] = ((ActorRefWithCell)guardian.GetSingleChild("actor-udp")).Children.Count();
        report["peers"] = new JsonArray([.. peers.Where(p => _peers.ContainsKey(p.Peer)).Select(p => new JsonObject
        {
            ["peer"] = _peers[p.Peer],
            ["rttMicroseconds"] = p.Statistics.Rtt.TotalMicroseconds,
            ["acknowledged"] = p.Statistics.MessagesAcknowledged,
            ["undelivered"] = p.Statistics.MessagesUndelivered,
            ["pathDatagramSize"] = p.Statistics.PathDatagramSize,
        })]);
        return report;
    }
}
