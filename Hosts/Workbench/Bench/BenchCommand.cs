using System.CommandLine;
using ActorUdp.Workbench.Bench.Costs;
using ActorUdp.Workbench.Bench.Deploy;
using ActorUdp.Workbench.Bench.Failover;
using ActorUdp.Workbench.Bench.Features;
using ActorUdp.Workbench.Bench.Flood;
using ActorUdp.Workbench.Bench.Growth;
using ActorUdp.Workbench.Bench.ManyPeers;
using ActorUdp.Workbench.Bench.Nodes;
using ActorUdp.Workbench.Bench.Remote;
using ActorUdp.Workbench.Bench.Report;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Bench.Subjects.Actors;
using ActorUdp.Workbench.Replicas;

namespace ActorUdp.Workbench.Bench;

/// <summary><c>actorudp bench</c>: measures ActorUdp beside other transports on loopback.</summary>
internal static class BenchCommand
{
    private const int MaximumWindow = 1 << 20;
    private const int MaximumSize = 256 << 20;

    public static Command Create() => new(
        "bench", "Compares ActorUdp with other transports on loopback. Each transport runs in two processes.")
    {
        Throughput(),
        Latency(),
        HeadOfLine(),
        Bulk(),
        Replicas(),
        Peers(),
        Connected(),
        Flood(),
        RemoteVerb.Create(),
        FeatureBench.CreateVerb(),
        Stream(),
        Failover(),
        DeployVerb.Create(),
        NodesVerb.Create(),
        ClusterVerb.Create(),
        GrowthVerb.Create(),
        CostVerb.Create(),
    };

    private static BenchVerb Throughput()
    {
        var path = ListOption.OneOf(
            "--path", "The recipient: bytes (a handler), batches (a handler of batches) or tell (an actor). Default: bytes.",
            "PATH", "bytes", "batches", "tell");
        var window = Verb.Number(
            "--window", "With --path tell: the maximum number of messages on their way. "
                + "Default: as many as fit into 4 MiB, from 16 to 32768.", "N", 1, MaximumWindow);
        return Comparison(
            "throughput", "Measures messages per second in one direction, counted by the receiver.", minimumSize: 1,
            new BenchOptions { Kind = BenchKind.Throughput }, path, window);
    }

    private static BenchVerb Latency()
    {
        var interval = Verb.Duration(
            "--interval", "The time between pings. A round trip begins when the ping is due. "
                + "Default: each ping follows the answer to the previous one.");
        return Comparison(
            "latency",
            "Measures round trips between actors, as percentiles without coordinated omission.",
            PingDriver.MinimumSize,
            new BenchOptions { Kind = BenchKind.Latency }, interval, PingDispatcher());
    }

    private static BenchVerb HeadOfLine()
    {
        var defaults = new BenchOptions
        {
            Kind = BenchKind.Hol,
            Size = 10_000_000,
            PingSize = 100,
            Interval = TimeSpan.FromMilliseconds(10),
            Time = TimeSpan.FromSeconds(3),
        };
        var interval = Verb.Duration("--interval", "The time between pings. Default: 10ms.");
        var pingSize = Verb.Number(
            "--ping-size", $"The size of a ping in bytes. Default: {defaults.PingSize}.",
            "BYTES", PingDriver.MinimumSize, 1 << 20);
        var window = Verb.Number(
            "--window", "The maximum number of large messages on their way. Default: 4.", "N", 1, MaximumWindow);
        return Comparison(
            "hol", "Measures round trips while large messages fill the connection (head-of-line blocking).", minimumSize: 1024,
            defaults, interval, pingSize, PingDispatcher(), window);
    }

    private static BenchVerb Bulk() => Comparison(
        "bulk", "Measures large messages on the bulk channel (SendOwnedAsync) in MB/s.", minimumSize: 1024,
        new BenchOptions { Kind = BenchKind.Bulk, Size = 1 << 20 });

    private static BenchVerb Replicas()
    {
        var batches = new Option<bool>("--batches")
        {
            Description = "The engine gives its messages to ActorUdp in batches (SendBatch).",
        };
        var defaults = new BenchOptions
        {
            Kind = BenchKind.Replicas,
            Rivals = [Subject.Tcp],
            Size = RaftMessage.UsualLength,

            // As much as the TCP transport queues. With a longer queue, everything that is sent has left the processor's cache.
            Settings = "actor-udp.send-queue.replicas = 2 MiB\n",
        };
        return Comparison(
            "replicas", "Measures messages per second between replicas of a consensus engine, "
                + "also over TCP with the design of Dragonboat's transport.", RaftMessage.FieldsLength, defaults, batches);
    }

    private static Option<string?> PingDispatcher() => ListOption.OneOf(
        "--dispatcher", "The dispatcher of the actors that ping and answer over ActorUdp: transport "
            + "(UdpTransport.Dispatcher) or default (Akka's default dispatcher). Default: transport.",
        "WHERE", "transport", "default");

    /// <summary>A verb that compares ActorUdp with any of several transports.</summary>
    private static BenchVerb Comparison(
        string name, string description, int minimumSize, BenchOptions defaults, params Option[] own)
    {
        var rivals = ListOption.Create(
            "--vs", "The transports to compare with",
            defaults.Rivals is [var rival] ? SubjectNames.NameOf(rival) : "none", "RIVALS",
            SubjectNames.RivalsIn(defaults.Kind), SubjectNames.NameOf, canBeNone: true);
        var managed = new Option<bool>("--managed")
        {
            Description = "ActorUdp sends and receives each datagram with its own system call (actor-udp.batch-io = off).",
        };
        var plot = new Option<string?>("--plot") { Description = "Draws the result into this file.", HelpName = "FILE.svg" };
        var verb = new BenchVerb(name, description, defaults, "--runs", "--seconds", "--warm-up", "--config", "--set", "--tls")
        {
            rivals,
            Verb.Number(
                "--size", $"The size of a message in bytes. Default: {defaults.Size}.", "BYTES", minimumSize, MaximumSize),
            MessageContent.Compression(),
            MessageContent.Option("zeros"),
            managed,
            plot,
        };
        foreach (var option in own)
            verb.Add(option);
        verb.Validators.Add(result =>
        {
            var chosen = result.GetResult(rivals)?.Tokens.SelectMany(
                token => token.Value.Split(',', StringSplitOptions.TrimEntries));
            if (!result.GetValue<bool>("--tls") && chosen?.FirstOrDefault(name => name is "plain" or "tcp-tls") is { } first)
                result.AddError($"--vs {first} needs --tls");
        });
        return verb.Runs(async session =>
        {
            var options = session.Options;
            var report = await session.MeasureAsync(
                options.Runs * options.Subjects.Count(),
                progress => BenchRun.RunAsync(run => run.MeasureAsync(options), progress, session.Cancelled));
            if (session.Parsed.GetValue(plot) is { } file)
                BenchPlot.Draw(report).Write(file);
            return report.ToJson();
        });
    }

    private static BenchVerb Peers()
    {
        var defaults = new BenchOptions { Kind = BenchKind.Peers, Runs = 1, Time = TimeSpan.FromSeconds(20) };
        var count = Verb.Number("--count", "The number of peers. Default: 1000.", "N", 2, LoopbackNames.All.Length);
        var messages = Verb.Number(
            "--messages", "The number of messages of 1 KiB that each peer first receives. Default: 1.", "N", 0, 100_000);
        var seconds = Verb.Duration("--seconds", $"How long the peers are idle. Default: {defaults.Time.TotalSeconds}s.");
        return new BenchVerb(
            "peers", "Measures what idle peers cost. One node connects to another one under many names; each name is a peer.",
            defaults, "--config", "--set", "--tls") { count, messages, seconds }.Reports((session, _) => PeersBench.RunAsync(
                session.Options, session.Parsed.GetValue(count) ?? 1_000,
                session.Parsed.GetValue(messages) ?? 1, session.Cancelled));
    }

    private static BenchVerb Connected()
    {
        var count = Verb.Number("--count", "The number of datagrams in each run. Default: 1000000.", "N", 10, 100_000_000);
        var size = Verb.Number("--size", "The size of a datagram in bytes. Default: 100.", "BYTES", 1, 1_400);
        return new BenchVerb(
            "connected",
            "Compares connected with unconnected UDP sockets: for single datagrams, for batches of them, and for ActorUdp.",
            new BenchOptions { Kind = BenchKind.Throughput }, "--runs", "--seconds", "--config", "--set", "--tls") { count, size }
            .Reports((session, progress) => BenchRun.RunAsync(
                run => ConnectedBench.RunAsync(run, session.Options, session.Parsed.GetValue(count) ?? 1_000_000),
                progress,
                session.Cancelled));
    }

    private static BenchVerb Flood()
    {
        var defaults = new BenchOptions
        {
            Kind = BenchKind.Latency,
            Interval = TimeSpan.FromMilliseconds(1),
            Runs = 1,
            Time = TimeSpan.FromSeconds(60),

            // Code for TLS is compiled during the first handshakes.
            WarmUp = TimeSpan.FromSeconds(3),
        };
        var rate = Verb.Number("--rate", "The number of handshakes that begin per second. Default: 500.", "N", 1, 100_000);
        return new BenchVerb(
            "flood",
            "Measures round trips between two nodes with TLS: undisturbed, and while one of them receives many "
                + "handshakes that fail.",
            defaults, "--runs", "--seconds", "--warm-up", "--config", "--set") { rate }.Reports(async (session, progress) =>
        {
            using var certificates = new RunCertificates();
            var options = session.Options with { TlsFolder = certificates.NodeFolder };
            return await BenchRun.RunAsync(
                run => FloodBench.RunAsync(run, options, session.Parsed.GetValue(rate) ?? 500), progress, session.Cancelled);
        });
    }

    private static BenchVerb Failover()
    {
        var defaults = new BenchOptions { Kind = BenchKind.Region, Runs = 5, Rivals = [Subject.Akka] };
        var rivals = ListOption.Create(
            "--vs", "The transport to compare with, or none",
            SubjectNames.NameOf(Subject.Akka), "RIVAL", defaults.Rivals, SubjectNames.NameOf,
            canBeNone: true);
        var onlyLosses = new Option<bool>("--losses") { Description = "Only counts the lost messages." };
        return new BenchVerb(
            "failover",
            "Measures for how long sharded entities don't answer after a node is killed. Each run takes three minutes. "
                + "Then counts the messages that a crash and a cut network lose, once, in five minutes.",
            defaults, "--runs", "--set") { rivals, onlyLosses }.Runs(async session =>
        {
            var times = new FailoverBench(session.Options, session.Cancelled);
            var json = session.Parsed.GetValue(onlyLosses)
                ? []
                : (await session.MeasureAsync(times.Runs, times.RunAsync)).ToJson();
            var losses = new LossBench(session.Options, session.Cancelled);
            json["losses"] = (await session.MeasureAsync(losses.Runs, losses.RunAsync)).ToJson()["losses"]!.DeepClone();
            return json;
        });
    }

    private static BenchVerb Stream()
    {
        const int MaximumMebibytes = 1 << 20;
        var size = Verb.Number("--size", "The size of the file in MiB. Default: 1024.", "MIB", 1, MaximumMebibytes);
        var files = Verb.Number(
            "--files", "The number of files of 100 KB in the snapshot. Default: 10 for each MiB of --size, at most 10,000.",
            "N", 1, 250_000);
        var rate = Verb.Number("--rate", "The maximum rate of streams in MB/s. Default: no limit.", "MB", 1, MaximumMebibytes);
        var replicas = new Option<bool>("--replicas")
        {
            Description = "Measures the round trips during a copy between replicas of a consensus engine.",
        };
        var defaults = new BenchOptions
        {
            Kind = BenchKind.Latency,
            Interval = TimeSpan.FromMilliseconds(1),
            Time = TimeSpan.FromSeconds(5),
        };
        return new BenchVerb(
            "stream",
            "Compares a stream with a TCP connection. Both copy a large file and many small ones between two processes, "
                + "calculate their SHA-256, and flush them to the disk.",
            defaults, "--runs", "--set", "--tls") { size, files, rate, replicas }.Reports(
                (session, progress) => StreamBench.RunAsync(
                    session.Options with
                    {
                        Kind = session.Parsed.GetValue(replicas) ? BenchKind.Replicas : defaults.Kind,
                        Size = defaults.Size,
                    },
                    session.Parsed.GetValue(size) ?? 1024,
                    session.Parsed.GetValue(files) ?? Math.Min(10_000, 10 * (session.Parsed.GetValue(size) ?? 1024)),
                    (session.Parsed.GetValue(rate) ?? 0) * 1_000_000L,
                    progress, session.Cancelled));
    }
}
