using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Harness;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Lab.Acceptance;
using ActorUdp.Workbench.Lab.Messages;
using ActorUdp.Workbench.Lab.TcpModel;
using ActorUdp.Workbench.Lab.Topology;
using ActorUdp.Workbench.Replicas;

namespace ActorUdp.Workbench.Lab;

/// <summary>
/// <c>actorudp lab</c>: compares ActorUdp with kernel TCP over an emulated path, in its own network namespaces.
/// </summary>
internal static class LabCommand
{
    // Below the default give-up timeout of ActorUdp.
    private const double MaximumCutSeconds = 20;

    // Small enough for several messages per second on a slow path.
    private const int Size = 16 * 1024;

    public static Command Create()
    {
        var loss = Verb.Number(
            "--loss", "The share of packets that are lost in each direction, in percent. Default: 1.",
            "PERCENT", 0, LabText.MaximumLossPercent);
        var rtt = Verb.Number(
            "--rtt", "The round-trip time of the path in milliseconds. Default: 50.", "MS", 0, LabText.MaximumRttMs);
        var jitter = Verb.Number(
            "--jitter", "The maximum random delay that is added in each direction, in milliseconds. Default: 0.",
            "MS", 0, LabText.MaximumRttMs);
        var rate = Parsed(
            "--rate", "The rate of the path in each direction. Default: 100mbit.", "RATE", LabText.Rate, "1gbit, 512kbit, none");
        var queue = QueueOption();
        var matrix = Parsed(
            "--matrix", "Measures each loss in percent with each round-trip time in milliseconds. Replaces --loss and --rtt.",
            "LOSSESxRTTS", LabText.Matrix, $"0,1,5x1,20,100, and at most {LabText.MaximumLossPercent}x{LabText.MaximumRttMs}");
        var versus = ListOption.Create<Subject>(
            "--vs", "The rival, or none", "tcp", "RIVAL", [Subject.Tcp], SubjectNames.NameOf, canBeNone: true);
        var hosts = Verb.Number(
            "--hosts", "The number of hosts. A third one sends large messages to the same receiver. Default: 2.", "N", 2, 3);
        var replicas = new Option<bool>("--replicas")
        {
            Description = "Sends messages of 100 bytes between replicas instead of large ones. TCP then has Dragonboat's design.",
        };
        var cut = Verb.Number(
            "--cut", "How long the path is interrupted during the transfer, in seconds; 0: never. Default: 5.",
            "SECONDS", 0, MaximumCutSeconds);
        var congestion = Parsed(
            "--congestion", "The congestion control of ActorUdp. Default: as configured.", "NAME", name => name,
            "bounded, cubic, fixed");
        var markdown = MarkdownOption();
        var verb = new BenchVerb(
            "lab", "Compares ActorUdp with kernel TCP over an emulated path. Needs Linux and root. "
                + "The exit code is 77 if something that it needs is missing.",
            new() { Kind = BenchKind.Bulk, Rivals = [Subject.Tcp], Runs = 1, Time = TimeSpan.FromSeconds(10), IsInLab = true },
            "--runs", "--seconds", "--config", "--tls")
        {
            loss, rtt, jitter, rate, queue, matrix, versus, hosts, replicas, cut, congestion, markdown,
            MessageContent.Compression(), MessageContent.Option(MessageContent.Random),
            new AkkaVerb().Command, AcceptanceVerb.Create(), TcpModelVerb.Create(),
        };
        verb.Validators.Add(result =>
        {
            if (result.GetValue(replicas) && (result.GetResult(hosts) is not null || result.GetResult(cut) is not null))
                result.AddError("--replicas can't be combined with --hosts and --cut");
            CheckFormat(result);
        });
        return verb.Does(session => RunAsync(session, async say =>
        {
            (var parsed, var options, var json, var cancelled) = session;
            options = parsed.GetValue(replicas)
                ? options with { Kind = BenchKind.Replicas, Size = RaftMessage.UsualLength }
                : options with { OnlyShard = 0, Size = Size };
            if (parsed.GetValue(congestion) is { } name)
                options = options with { Settings = $"{options.Settings}actor-udp.congestion-control = {name}\n" };
            var cutTime = TimeSpan.FromSeconds(parsed.GetValue(replicas) ? 0 : parsed.GetValue(cut) ?? 5);
            var single = new LabPath(
                parsed.GetValue(loss) ?? 1, parsed.GetValue(rtt) ?? 50, parsed.GetValue(jitter) ?? 0,
                parsed.GetValue(rate) ?? 100_000_000, parsed.GetValue(hosts) ?? 2);
            single = single with { Queue = parsed.GetValue(queue) ?? single.Queue };
            var cells = parsed.GetValue(matrix)!.Select(
                cell => single with { LossPercent = cell.LossPercent, RttMs = cell.RttMs });
            PathMeasurement[] paths =
                [.. cells.DefaultIfEmpty(single).Select(path => new PathMeasurement(path, options, cutTime, cancelled))];
            say($"this takes about {Human.Duration(TimeSpan.FromSeconds(paths.Sum(path => path.Expected.TotalSeconds)))}");
            List<PathReport> reports = [];
            foreach (var path in paths)
                reports.Add(await path.RunAsync(step => say($"{step} …")));
            if (!json)
                PathReport.Print(reports, parsed.GetValue(markdown));
            else if (!cells.Any())
                Output.Json(JsonResult.Of(reports[0]));
            else
                Output.Line(new JsonArray([.. reports.Select(JsonResult.Of)]).ToString());
            return reports.TrueForAll(report => report.ActorUdp.Delivery.IsRight);
        }));
    }

    /// <summary>Runs a measurement if this machine can, and returns the exit code.</summary>
    /// <param name="session">The run of the verb.</param>
    /// <param name="measure">Gets a function that reports progress, and returns whether ActorUdp has passed.</param>
    public static async Task<int> RunAsync(BenchSession session, Func<Action<string>, Task<bool>> measure)
    {
        if (LabRequirements.Missing() is { Count: > 0 } missing)
            return Skip(missing, session.IsJson);
        NetworkNamespaces.RemoveLeftovers();
        try
        {
            return await measure(session.IsJson ? _ => { } : Output.Note) ? ExitCode.Success : ExitCode.Failure;
        }
        catch (ToolException e)
        {
            throw new CommandException(e.Message, ExitCode.Failure, e);
        }
    }

    /// <summary>Refuses options before the name of a subcommand, because they would have no effect.</summary>
    public static void CheckSubcommand(CommandResult result)
    {
        if ((result.Parent as CommandResult)?.Children.OfType<OptionResult>().FirstOrDefault(o => !o.Implicit) is { } early)
            result.AddError($"write {early.Option.Name} after '{result.Command.Name}'");
        CheckFormat(result);
    }

    public static Option<QueueSize?> QueueOption() => Parsed(
        "--queue", "The queue at the bottleneck: bytes, time or bandwidth-delay products. At least 16 packets. Default: bdp.",
        "SIZE", LabText.Queue, "64KiB, 20ms, bdp, 0.5bdp");

    public static Option<bool> MarkdownOption() => new("--markdown") { Description = "Prints the table as Markdown." };

    /// <summary>Creates an option whose value is invalid if <paramref name="read"/> returns null.</summary>
    public static Option<T> Parsed<T>(string name, string help, string label, Func<string, T> read, string examples) => new(name)
    {
        Description = $"{help} Examples: {examples}.",
        HelpName = label,
        CustomParser = result =>
        {
            var value = read(result.Tokens[0].Value);
            if (value is null)
                result.AddError($"invalid value '{result.Tokens[0].Value}' for {name}; examples: {examples}");
            return value;
        },
    };

    private static void CheckFormat(CommandResult result)
    {
        if (result.Children.Count(child => child is OptionResult { Implicit: false, Option.Name: "--markdown" or "--json" }) > 1)
            result.AddError("--markdown and --json can't be combined");
    }

    private static int Skip(IReadOnlyList<string> missing, bool json)
    {
        var text = "the lab needs what is missing here: " + string.Join(", ", missing);
        if (json)
            Output.Json(JsonResult.Of(new { Status = "Skipped", missing, text }));
        Output.Error(text);
        return ExitCode.Skipped;
    }
}
