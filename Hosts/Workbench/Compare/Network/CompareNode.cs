using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Remote;
using ActorUdp.Workbench.Bench.Subjects;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary>
/// A process with one transport on one machine. Its commands come only from its parent, never from the network.
/// </summary>
internal sealed class CompareNode
{
    /// <summary>The hidden verb that runs it.</summary>
    public const string VerbName = "compare-node";

    private readonly ProcessCommands _commands = new();
    private ActorSystem? _system;
    private ArrivalTally[] _arrivals = [];
    private NetworkSender? _sender;
    private long _datagramsOverTcp;

    public Task RunAsync() => _commands
        .On("start", command => Value(Start(Argument<NodeOptions>(command))))
        .On("connect", async command =>
            Value((_sender = await NetworkSender.TryConnectAsync(_system!, Argument<string>(command))) is not null))
        .On("measure", async command => Value(await _sender!.MeasureAsync(Argument<PartRequest>(command), _commands.Ended)))
        .On("status", command => Value(new NodeStatus(HasUsedTcp(), _arrivals.Sum(arrivals => arrivals.Messages))))
        .On("runtime", command => Value(WebSettings.Describe()))
        .RunAsync();

    private static T Argument<T>(JsonObject command) => command["value"].Deserialize<T>()!;

    private static JsonObject Value<T>(T value) => new() { ["value"] = JsonSerializer.SerializeToNode(value) };

    private int Start(NodeOptions options)
    {
        _system = CompareSystem.Create(options);
        if (options.IsListener)
            _arrivals = NetworkSender.CreateRecipients(_system);
        return ((ExtendedActorSystem)_system).Provider.DefaultAddress.Port!.Value;
    }

    private bool HasUsedTcp()
    {
        if (UdpRemoting.Of(_system!) is not { } remoting)
            return true;
        var before = _datagramsOverTcp;
        _datagramsOverTcp = remoting.Binding.Socket.Sent;
        return _datagramsOverTcp != before || RemotePeerStatus.Of(_system!).Any(peer => peer.Path == RemotePath.AkkaRemote);
    }
}

/// <summary>The state of a <see cref="CompareNode"/>. The listener sends it as a line, such as <c>udp 1500</c>.</summary>
/// <param name="HasUsedTcp">Whether the node has sent anything over TCP since the previous status.</param>
/// <param name="Received">The number of one-way messages since the start.</param>
internal sealed record NodeStatus(bool HasUsedTcp, long Received)
{
    /// <exception cref="ControlException">The line is invalid.</exception>
    public static NodeStatus Parse(string line) =>
        line.Split(' ') is [("udp" or "tcp") and var path, var count]
        && long.TryParse(count, NumberStyles.None, null, out var received)
            ? new NodeStatus(path == "tcp", received)
            : throw new ControlException($"it has sent the invalid status '{line}'");

    public override string ToString() => $"{(HasUsedTcp ? "tcp" : "udp")} {Received}";
}
