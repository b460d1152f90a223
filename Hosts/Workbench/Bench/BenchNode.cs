using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Flood;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Remote;
using ActorUdp.Workbench.Bench.Streams;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Bench.Subjects.Actors;
using ActorUdp.Workbench.Bench.Subjects.Raw;
using ActorUdp.Workbench.Compare;

namespace ActorUdp.Workbench.Bench;

/// <summary>A process of the bench: one end of a transport.</summary>
internal sealed class BenchNode
{
    /// <summary>The hidden verb that runs it.</summary>
    public const string VerbName = "bench-node";

    private readonly ProcessCommands _commands = new();
    private IReceivingEnd? _receiving;
    private ISendingEnd? _sending;
    private ProcessUse _begun;
    private TcpCopy? _tcpCopy;

    private IEnd? End => _receiving is not null ? _receiving : _sending;

    public async Task RunAsync()
    {
        await _commands
            .On("listen", ListenAsync)
            .On("connect", async command => { _sending = await EndFactory.ConnectAsync((string)command["address"]!, OptionsOf(command), _commands.Ended).ConfigureAwait(false); })
            .On("disconnect", command => DisconnectAsync())
            .On("begin", command => BeginAsync())
            .On("send", SendAsync)
            .On("ping", async command => Json(await _sending!.PingAsync(_commands.Ended).ConfigureAwait(false)))
            .On("count", CountAsync)
            .On("ping-pong", PingPongAsync)
            .On("expect", Timetable.ExpectAsync)
            .On("pace", command => ((RemoteSender)_sending!).PaceAsync(command))
            .On("runtime", command => new JsonObject { ["text"] = WebSettings.Describe() })
            .On("end", command => EndRun())
            .On("memory", command => Json(MemoryUse.Now()))
            .On("peak", command => new JsonObject { ["bytes"] = MemoryUse.Peak })
            .On("dial", async command => new JsonObject
            {
                ["peers"] = await ((PeersSender)_sending!).DialAsync((int)command["count"]!, (int)command["messages"]!, _commands.Ended).ConfigureAwait(false),
            })
            .On("flood", async command => new JsonObject
            {
                ["handshakes"] = await ((HandshakeAttacker)_sending!).FloodAsync(TimeOf(command), (int)command["rate"]!, _commands.Ended).ConfigureAwait(false),
            })
            .On("tls-failures", command => new JsonObject { ["problems"] = ((UdpReceiver)_receiving!).TlsFailures() })
            .On("datagrams", command => new JsonObject
            {
                ["seconds"] = ((RawDatagrams)_sending!).Send((int)command["count"]!, (bool)command["connected"]!, (bool)command["trains"]!).TotalSeconds,
            })
            .On("store", Store)
            .On("copy", CopyAsync)
            .RunAsync().ConfigureAwait(false);
        await DisconnectAsync().ConfigureAwait(false);
        _tcpCopy?.Dispose();
    }

    private static BenchOptions OptionsOf(JsonObject command) => command["options"].Deserialize<BenchOptions>()!;

    private static JsonObject Json<T>(T value) => (JsonObject)JsonSerializer.SerializeToNode(value)!;

    private static TimeSpan TimeOf(JsonObject command) => TimeSpan.FromSeconds((double)command["seconds"]!);

    private async Task<JsonObject> ListenAsync(JsonObject command)
    {
        _receiving = await EndFactory.ListenAsync(OptionsOf(command)).ConfigureAwait(false);
        return new JsonObject { ["address"] = _receiving.Address };
    }

    private async Task DisconnectAsync()
    {
        var end = End;
        _receiving = null;
        _sending = null;
        if (end is not null)
            await end.DisposeAsync().ConfigureAwait(false);
    }

    private async Task BeginAsync()
    {
        _receiving?.Arrivals.Reset();
        if (End is { } end)
        {
            await end.WhenOnPathAsync(_commands.Ended).ConfigureAwait(false);
            _ = end.CheckPath();
        }
        _begun = ProcessUse.Now(End?.WireBytes);
    }

    private JsonObject EndRun()
    {
        var used = ProcessUse.Now(End?.WireBytes) - _begun;
        return End?.CheckPath() is { } problem ? throw new CommandException(problem) : Json(used);
    }

    private async Task<JsonObject> SendAsync(JsonObject command)
    {
        var started = Stopwatch.GetTimestamp();
        var sent = await _sending!.SendAsync(TimeOf(command), _commands.Ended).ConfigureAwait(false);
        return new JsonObject { ["messages"] = sent, ["startedAt"] = started };
    }

    private async Task<JsonObject> CountAsync(JsonObject command)
    {
        await _receiving!.WhenArrivedAsync(_commands.Ended).ConfigureAwait(false);

        // Messages to other recipients than the last one may still be on their way.
        while (_receiving.Arrivals.Messages < (long)command["sent"]! && _receiving is not RawReceiver)
            await Task.Delay(1, _commands.Ended).ConfigureAwait(false);
        return new JsonObject { ["messages"] = _receiving.Arrivals.Messages, ["lastAt"] = _receiving.Arrivals.LastAt };
    }

    private async Task<JsonObject> PingPongAsync(JsonObject command)
    {
        (var answered, var time) = await ((RemoteSender)_sending!).PingPongAsync(
            (int)command["clients"]!, (int)command["underWay"]!, TimeOf(command), _commands.Ended).ConfigureAwait(false);
        return new JsonObject { ["answered"] = answered, ["seconds"] = time.TotalSeconds };
    }

    private JsonObject Store(JsonObject command)
    {
        var folder = (string)command["folder"]!;
        (_receiving as UdpReceiver)?.StoreIn(folder);
        _tcpCopy = _receiving is UdpReceiver ? null : new TcpCopy(folder);
        return new JsonObject { ["address"] = _tcpCopy?.Address ?? _receiving!.Address };
    }

    private async Task<JsonObject> CopyAsync(JsonObject command)
    {
        var started = Stopwatch.GetTimestamp();
        var file = (string)command["file"]!;
        if (_sending is UdpSender streams)
            await streams.CopyAsync(file, (long)command["rate"]!, _commands.Ended).ConfigureAwait(false);
        else
            TcpCopy.Send((string)command["address"]!, file);
        return new JsonObject { ["seconds"] = Stopwatch.GetElapsedTime(started).TotalSeconds, ["senderPeak"] = MemoryUse.Peak };
    }
}
