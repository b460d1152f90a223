using System.CommandLine;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench;

namespace ActorUdp.Workbench.Lab.Messages;

/// <summary><c>actorudp lab akka</c>: Akka's messages on ActorUdp and DotNetty, over a shared or policed path.</summary>
internal sealed class AkkaVerb
{
    private const int MaximumFlows = 32;
    private const string Together = "together";

    private readonly Option<double?> _loss = Verb.Number(
        "--loss", "The share of packets that are lost in each direction, in percent. Default: 0.",
        "PERCENT", 0, LabText.MaximumLossPercent);

    private readonly Option<double?> _rtt = Verb.Number(
        "--rtt", "The round-trip time that the path adds, in milliseconds. Default: 2.", "MS", 0, LabText.MaximumRttMs);

    private readonly Option<long?> _rate = LabCommand.Parsed(
        "--rate", "The rate of the path in each direction. Default: none.", "RATE", LabText.Rate, "200mbit, 1gbit, none");

    private readonly Option<QueueSize?> _queue = LabCommand.QueueOption();

    private readonly Option<Policer?> _policer = LabCommand.Parsed(
        "--policer", "Drops what exceeds a rate of bytes or packets on the way to the receiver, without a queue.",
        "RATE", LabText.Policer, "25MB/s, 200mbit, 20000pps, and at least 15kB/s or 10pps");

    private readonly Option<BucketSize?> _bucket = LabCommand.Parsed(
        "--bucket", "The burst that the policer allows: deep (1 s of its rate), shallow (5 ms), or a size. Default: deep.",
        "SIZE", LabText.Bucket, "deep, shallow, 20ms, 64kB, 5packets, and at most 10s or 1000MB");

    private readonly Option<int?> _flows = Verb.Number(
        "--flows", "The number of competing flows of kernel TCP with CUBIC. Default: 0.", "N", 0, MaximumFlows);

    private readonly Option<string?> _flowsStart = ListOption.OneOf(
        "--flows-start", "When the flows start: before the nodes connect, or together with the messages. Default: before.",
        "WHEN", "before", Together);

    private readonly Option<TimeSpan?> _afterFlows = Verb.Duration(
        "--after-flows", "Ends the flows after the measurement, waits for this time, and measures again.");

    private readonly Option<int?> _senders = Verb.Number(
        "--senders", "The number of nodes that send large messages to the receiver. Default: 1.",
        "N", 1, AkkaScenario.MaximumSenders);

    private readonly Option<long?> _receiveBuffer = LabCommand.Parsed(
        "--receive-buffer", "The receive buffer of ActorUdp's sockets, as if net.core.rmem_max had this value.",
        "SIZE", LabText.ReceiveBuffer, "208KiB, 1MiB, from 64KiB to 1024MiB");

    private readonly Option<string?> _sharded = ListOption.OneOf(
        "--sharded", "One sharded entity has requests or answers of 4 MB, one at a time. The entities of other shards are asked.",
        "LARGE", AkkaScenario.Requests, AkkaScenario.Answers);

    private readonly Option<bool> _onlyAsk = new("--only-ask") { Description = "Sends no large messages." };
    private readonly Option<bool> _markdown = LabCommand.MarkdownOption();

    public AkkaVerb()
    {
        var verb = new BenchVerb(
            "akka",
            "Sends Akka messages of 100 kB one way, and asks with a record 500 times a second, over ActorUdp and DotNetty.",
            AkkaMeasurement.Defaults, "--runs", "--seconds", "--warm-up", "--config", "--set", "--tls")
        {
            _loss, _rtt, _rate, _queue, _policer, _bucket, _flows, _flowsStart, _afterFlows, _senders, _receiveBuffer, _onlyAsk,
            ListOption.Create<Subject>("--vs", "The rival, or none", "dotnetty", "RIVAL", [Subject.Akka], _ => "dotnetty", true),
            _sharded, _markdown,
        };
        verb.Validators.Add(LabCommand.CheckSubcommand);
        verb.Validators.Add(result =>
        {
            (Option, Option)[] needs = [(_queue, _rate), (_bucket, _policer), (_flowsStart, _flows)];
            foreach ((var option, var needed) in needs)
            {
                if (Has(option) && !Has(needed))
                    result.AddError($"{option.Name} needs {needed.Name}");
            }
            foreach ((var one, var other) in ((Option, Option)[])[(_policer, _rate), (_onlyAsk, _senders), (_sharded, _senders)])
            {
                if (Has(one) && Has(other))
                    result.AddError($"{one.Name} and {other.Name} can't be combined");
            }

            bool Has(Option option) => result.GetResult(option) is { Implicit: false };
        });
        Command = verb.Does(session => LabCommand.RunAsync(session, async say =>
        {
            var report = await new AkkaMeasurement(ScenarioOf(session.Parsed), session.Options, session.Cancelled).RunAsync(say);
            if (session.IsJson)
                Output.Json(JsonResult.Of(report));
            else
                report.Print(session.Parsed.GetValue(_markdown));
            return !report.ActorUdp.Problems.Any();
        }));
    }

    public Command Command { get; }

    public AkkaScenario ScenarioOf(ParseResult parsed)
    {
        var path = new LabPath(
            parsed.GetValue(_loss) ?? 0, parsed.GetValue(_rtt) ?? 2, BitsPerSecond: parsed.GetValue(_rate) ?? 0);
        return new AkkaScenario(path with { Queue = parsed.GetValue(_queue) ?? path.Queue })
        {
            Policer = parsed.GetValue(_policer) is { } policer
                ? policer with { Bucket = parsed.GetValue(_bucket) ?? policer.Bucket }
                : null,
            Flows = parsed.GetValue(_flows) ?? 0,
            FlowsStartLate = parsed.GetValue(_flowsStart) == Together,
            AfterFlowsSeconds = parsed.GetValue(_afterFlows)?.TotalSeconds,
            Senders = parsed.GetValue(_senders) ?? 1,
            ReceiveBufferBytes = parsed.GetValue(_receiveBuffer),
            Sharded = parsed.GetValue(_sharded),
            OnlyAsks = parsed.GetValue(_onlyAsk),
        };
    }
}
