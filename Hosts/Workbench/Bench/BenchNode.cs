using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Bench.Features;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Flood;
using ActorUdp.Workbench.Bench.ManyPeers;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Remote;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Bench.Subjects.Actors;
using ActorUdp.Workbench.Bench.Subjects.Raw;
using ActorUdp.Workbench.Compare;
using ActorUdp.Workbench.Compare.Network;
using ActorUdp.Workbench.Lab;
using ActorUdp.Workbench.Lab.Messages;

namespace ActorUdp.Workbench.Bench;

/// <summary>A process of the bench, the lab or <c>compare</c>: one end of a transport.</summary>
internal sealed class BenchNode
{
    /// <summary>The hidden verb that runs it.</summary>
    public const string VerbName = "bench-node";

    private readonly ProcessCommands _commands = new();
    private readonly CancellationTokenSource _stop = new();
    private IReceivingEnd? _receiving;
    private ISendingEnd? _sending;
    private ProcessUse _begun;
    private PingSeries[] _pings = [];

    private IEnd? End => _receiving is not null ? _receiving : _sending;

    public async Task RunAsync()
    {
        CompareEnd.AddTo(_commands);
        LoadEnd.AddTo(_commands);
        TcpFlows.AddTo(_commands);
        await _commands
            .On("listen", ListenAsync)
            .On("connect", async command => { _sending = await ConnectAsync((string)command["address"]!, OptionsOf(command)); })
            .On("disconnect", command => DisconnectAsync())
            .On("begin", command => BeginAsync())
            .On("send", SendAsync)
            .On("stop", command => _stop.Cancel())
            .On("ping", async command => Value(await _sending!.PingAsync(_commands.Ended)))
            .On("count", command => _receiving!.CountAsync((long)command["sent"]!))
            .On("ping-pong", command => ((RemoteSender)_sending!).PingPongAsync(new Questions(command), _commands.Ended))
            .On("expect", Timetable.ExpectAsync)
            .On("pace", command => ((RemoteSender)_sending!).PaceAsync(command))
            .On("pace-requests", command => ((RemoteSender)_sending!).PaceRequestsAsync(command))
            .On("pace-peers", command => ((MeasuredNode)_sending!).PaceAsync(command))
            .On("exchange", command => ((RemoteSender)_sending!).ExchangeAsync(command))
            .On("feature", command => ((FeatureSender)_sending!).UseAsync(command))
            .On("runtime", command => new JsonObject { ["text"] = WebSettings.Describe() })
            .On("end", command => EndRun())
            .On("memory", command => Value(MemoryUse.Now()))
            .On("peak", command => Value(Process.GetCurrentProcess().PeakWorkingSet64))
            .On("dial", command =>
                ((UdpSender)_sending!).DialAsync((int)command["count"]!, (int)command["messages"]!, _commands.Ended))
            .On("flood", async command =>
                Value(await ((HandshakeAttacker)_sending!).FloodAsync(TimeOf(command), (int)command["rate"]!, _commands.Ended)))
            .On("tls-failures", command => Value(((UdpReceiver)_receiving!).TlsFailures()))
            .On("datagrams", command => Value(((RawSender)_sending!)
                .SendDatagrams((int)command["count"]!, (bool)command["connected"]!, (bool)command["trains"]!)))
            .On("copy", command => CopyAsync((string)command["file"]!, (long)command["rate"]!))
            .On("probe", command => Value(PathMeasurement.Probe((int)command["timeout"]!)))
            .On("start-pings", command => { _pings = [.. Enumerable.Range(0, (int)command["count"]!).Select(StartPings)]; })
            .On("ping-logs", command => Value(_pings.Select(pings => pings.Log())))
            .On("arrived", command => Value(((CheckingEnd)_receiving!).Arrived()))
            .On("statistics", command => Value(_sending is UdpSender udp ? JsonResult.Of(udp.Statistics) : null))
            .RunAsync();
        await _stop.CancelAsync();
        await DisconnectAsync();
    }

    public static BenchOptions OptionsOf(JsonObject command) => command["options"].Deserialize<BenchOptions>()!;

    /// <summary>The result of a command that returns a single value.</summary>
    public static JsonObject Value<T>(T value) => new() { ["value"] = JsonSerializer.SerializeToNode(value) };

    private static TimeSpan TimeOf(JsonObject command) => TimeSpan.FromSeconds((double)command["seconds"]!);

    private async Task<JsonObject> ListenAsync(JsonObject command)
    {
        var options = OptionsOf(command);
        if (options.Release is { Version: var expected } && expected != ReleaseProgram.Version)
            throw new CommandException($"it has loaded ActorUdp {ReleaseProgram.Version} instead of {expected}");
        _receiving = options.Main switch
        {
            Subject.ActorUdp or Subject.Unix or Subject.Plain =>
                new UdpReceiver(await HostSystem.StartAsync(options.GetHostOptions(isSender: false)), options),
            Subject.Raw => new RawReceiver(options),
            Subject.Tcp or Subject.TcpTls => new TcpReceiver(options),
            _ when options.Kind == BenchKind.Cluster => new PeerNodes(options),
            _ when options.Kind == BenchKind.Features => await FeatureReceiver.StartAsync(options),
            _ => await RemoteReceiver.StartAsync(options, new NodePlace()),
        };
        return new JsonObject { ["address"] = _receiving.Address };
    }

    private async Task<ISendingEnd> ConnectAsync(string address, BenchOptions options) => options.Main switch
    {
        Subject.ActorUdp when options.Kind == BenchKind.Flood => new HandshakeAttacker(address),
        Subject.ActorUdp or Subject.Unix or Subject.Plain => await UdpSender.ConnectAsync(address, options, _commands.Ended),
        Subject.Raw => new RawSender(address, options),
        Subject.Tcp or Subject.TcpTls => new TcpSender(address, options),
        _ when options.Kind == BenchKind.Cluster => await MeasuredNode.ConnectAsync(address, options),
        _ when options.Kind == BenchKind.Features => await FeatureSender.ConnectAsync(address, options),
        _ => await RemoteSender.ConnectAsync(address, options),
    };

    private async Task DisconnectAsync()
    {
        var end = End;
        (_receiving, _sending) = (null, null);
        if (end is not null)
            await end.DisposeAsync();
    }

    private async Task BeginAsync()
    {
        _receiving?.Arrivals.Reset();
        if (End is { } end)
        {
            await end.WhenOnPathAsync(_commands.Ended);
            _ = end.CheckPath();
        }
        _begun = ProcessUse.Now(End?.WireBytes);
    }

    private JsonObject EndRun()
    {
        var used = ProcessUse.Now(End?.WireBytes) - _begun;
        return End?.CheckPath() is { } problem
            ? throw new CommandException(problem)
            : JsonSerializer.SerializeToNode(used)!.AsObject();
    }

    private async Task<JsonObject> SendAsync(JsonObject command)
    {
        var started = Stopwatch.GetTimestamp();
        var sent = await _sending!.SendAsync(TimeOf(command), _stop.Token);
        return new JsonObject { ["messages"] = sent, ["startedAt"] = started };
    }

    private Task CopyAsync(string file, long rate) => _sending is UdpSender streams
        ? streams.CopyAsync(file, rate, _commands.Ended)
        : Task.Run(() => ((TcpSender)_sending!).Copy(file));

    private PingSeries StartPings(int way) =>
        new(answered => ((PingingEnd)_sending!).OpenPings(answered, isUrgent: way == 0), _commands.Ended);
}
