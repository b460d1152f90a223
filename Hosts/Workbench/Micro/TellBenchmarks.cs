using ActorUdp.Workbench.Bench.Remote;
using BenchmarkDotNet.Attributes;

namespace ActorUdp.Workbench.Micro;

/// <summary>A message with a member of type object, which fast messages have to examine in each <c>Tell</c>.</summary>
public sealed record AnyContent(object Content);

/// <summary>The time of <c>Tell</c> on the sender's thread. With fast messages, it should be at most twice as long.</summary>
[WarmupCount(300)]
[IterationCount(100)]
[MinColumn]
public class TellBenchmarks
{
    private const int Messages = 500;
    private const string Fast = """actor-udp.fast-messages = ["ActorUdp.Workbench.Micro.AnyContent, ActorUdp.Workbench"]""";

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(1);

    private RemoteSystem[] _nodes = [];
    private IActorRef[] _sinks = [];
    private AnyContent? _message;

    [Params("text", "dictionary")]
    public string Content { get; set; } = "";

    [GlobalSetup]
    public void SetUp()
    {
        _message = new AnyContent(Content == "text" ? "hello" : new Dictionary<string, string> { ["a"] = "b" });
        _nodes = [Start(""), Start(Fast), Start(Fast)];
        _nodes[2].System.ActorOf(Props.Create<Cli.Node.Port>(new Action<object>(_ => { })), "sink");
        var sink = $"{_nodes[2].Address}/user/sink";
        _sinks = [.. _nodes[..2].Select(node => Task.Run(() => node.System.ActorSelection(sink).ResolveOne(_limit)).Result)];
    }

    [Benchmark(Baseline = true, OperationsPerInvoke = Messages)]
    public void DefaultFormat() => Tell(_sinks[0]);

    [Benchmark(OperationsPerInvoke = Messages)]
    public void FastMessages() => Tell(_sinks[1]);

    [IterationCleanup]
    public void WaitForArrival() => Task.WaitAll(_sinks.Select(sink => sink.Ask<ActorIdentity>(new Identify(0), _limit)));

    [GlobalCleanup]
    public void CleanUp() => Task.WaitAll(_nodes.Select(node => Task.Run(() => node.DisposeAsync().AsTask())));

    private static RemoteSystem Start(string settings) => new(RemoteBench.Defaults, new NodePlace(Hocon: settings));

    private void Tell(IActorRef sink)
    {
        for (var i = 0; i < Messages; i++)
            sink.Tell(_message);
    }
}
