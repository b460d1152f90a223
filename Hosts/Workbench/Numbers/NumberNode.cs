using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Processes;
using ActorUdp.Endpoints;
using Process = System.Diagnostics.Process;

namespace ActorUdp.Workbench.Numbers;

/// <summary>
/// A node that exchanges numbered messages with others, for the soak test and for specs. A process can have several.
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
    private readonly HostSystem _host;
    private readonly NumberLedger _ledger;
    private readonly SteppingTime? _time;
    private readonly ConcurrentDictionary<PeerAddress, int> _peers;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _sending = [];
    private readonly PeriodicTimer _samples = new(TimeSpan.FromSeconds(1));

    private NumberNode(NumberNodeOptions options, HostSystem host, NumberLedger ledger, SteppingTime? time, ConcurrentDictionary<PeerAddress, int> peers)
    {
        _options = options;
        _host = host;
        _ledger = ledger;
        _time = time;
        _peers = peers;
        for (var recipient = 0; recipient < Recipients; recipient++)
            host.Transport.Register(RecipientOf(recipient), (in ReceivedPayload message) => ledger.Receive(message.Payload));
        host.Transport.Register(EchoName, (in ReceivedPayload message) => message.ReplyTo?.TrySend(message.Payload));
        if (options.Files is { } folder)
            host.Transport.ReceiveStreams(new StreamFolder(folder));
        if (options.IsSampled)
            _ = SampleAsync();
    }

    /// <summary>Runs a process with such nodes. Each command contains the name of its node.</summary>
    public static async Task RunAsync()
    {
        var nodes = new Dictionary<string, NumberNode>();
        await new ProcessCommands()
            .On("start", async command =>
            {
                var node = await StartAsync(command["options"].Deserialize<NumberNodeOptions>()!).ConfigureAwait(false);
                nodes.Add(node._options.Name, node);
                var transport = node._host.Transport;
                return new JsonObject { ["address"] = transport.LocalAddress.ToString(), ["endPoint"] = transport.Core.Listener.LocalEndPoint.ToString() };
            })
            .On("send", async command => new JsonObject
            {
                ["accepted"] = await NodeOf(command).SendAsync(command["series"].Deserialize<NumberSeries>()!).ConfigureAwait(false),
            })
            .On("stop", command => NodeOf(command).StopAsync())
            .On("flush", async command => new JsonObject
            {
                ["all"] = await NodeOf(command).FlushAsync(TimeSpan.FromSeconds((double)command["seconds"]!)).ConfigureAwait(false),
            })
            .On("report", command => NodeOf(command).Report())
            .On("stream", command => NodeOf(command).StreamAsync((string)command["peer"]!, (string)command["file"]!))
            .On("crash", command => NodeOf(command)._host.System.ActorSelection($"/system/actor-udp/{command["actor"]}").Tell(Kill.Instance))
            .On("jump", command => NodeOf(command)._time!.Jump(TimeSpan.FromSeconds((double)command["seconds"]!)))
            .RunAsync().ConfigureAwait(false);
        await Task.WhenAll(nodes.Values.Select(node => node.DisposeAsync().AsTask())).ConfigureAwait(false);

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
        await StopAsync().ConfigureAwait(false);
        await _host.DisposeAsync().ConfigureAwait(false);
        _ledger.Dispose();
    }

    private static string RecipientOf(int series) => $"numbers{series % Recipients}";

    private static async Task<NumberNode> StartAsync(NumberNodeOptions options)
    {
        var ledger = NumberLedger.Create(options.Ledger);
        var time = options.HasSteppingClock ? new SteppingTime() : null;
        var peers = new ConcurrentDictionary<PeerAddress, int>();
        var hostOptions = new HostOptions
        {
            DefaultName = options.Name,
            Name = options.Name,
            Listen = PeerAddress.Parse(options.Listen),
            ConfigFile = options.ConfigFile,
            TlsFolder = options.TlsFolder,
            Settings = options.Settings,
        };
        var host = await HostSystem.StartAsync(hostOptions, system =>
        {
            if (time is not null)
                TransportEnvironment.Attach(system, new TransportEnvironment { Time = time });
            HostSystem.OpenEvents(system, OnEvent);
        }).ConfigureAwait(false);
        return new NumberNode(options, host, ledger, time, peers);

        void OnEvent(object happened)
        {
            if (happened is MessagesUndelivered undelivered && peers.TryGetValue(undelivered.Peer, out var peer))
                ledger.AddUndelivered(peer, undelivered.Count);
            if (EventLog.ToJson(happened) is { } json)
                Tell(options.Name, json);
        }
    }

    private static void Tell(string node, JsonObject happened)
    {
        happened["node"] = node;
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
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_sending).ConfigureAwait(false);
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
                    while (await channel.SendAsync(message, stop).ConfigureAwait(false) != SendResult.Accepted)
                        await Task.Delay(_retryInterval, stop).ConfigureAwait(false);
                    accepted++;
                }
                if (series.Interval > TimeSpan.Zero && accepted < series.Count)
                    await pace.WaitForNextTickAsync(stop).ConfigureAwait(false);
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
        (await Task.WhenAll(_peers.Keys.Select(peer => _host.Transport.FlushAsync(peer, limit))).ConfigureAwait(false)).All(isFlushed => isFlushed);

    private async Task<JsonObject> StreamAsync(string peer, string path)
    {
        var file = new FileInfo(path);
        var result = await _host.Transport.SendStreamAsync(PeerAddress.Parse(peer), file.Name, file).ConfigureAwait(false);
        return FileOutcome.Of(file.Name, file.Length, result).ToJson();
    }

    private async Task SampleAsync()
    {
        while (await _samples.WaitForNextTickAsync().ConfigureAwait(false))
        {
            var sample = Report();
            sample["event"] = "Sample";
            Tell(_options.Name, sample);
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
