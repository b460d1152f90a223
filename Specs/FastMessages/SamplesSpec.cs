using System.Collections.Concurrent;
using System.Text.Json;
using ActorUdp.Cli.Processes;
using ActorUdp.Specs.FastMessages.Samples;
using Akka.Event;

namespace ActorUdp.Specs.FastMessages;

/// <summary>All messages of the catalogue arrive as they were sent, or as over DotNetty if the log names their type.</summary>
[Trait("Category", "Slow")]
public sealed class SamplesSpec
{
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);

    /// <summary>Two nodes in this process.</summary>
    [Fact]
    [Trait("Runs", "Audit")]
    public async Task Messages_arrive_as_they_were_sent()
    {
        const int Rounds = 5;
        using ActorSystem a = SampleProgram.Start(0, "akka.stdout-loglevel = OFF"),
            b = SampleProgram.Start(0, "akka.stdout-loglevel = OFF");
        var arrivals = new ConcurrentQueue<Arrival>();
        b.ActorOf(Props.Create(() => new SampleSink(report => Array.ForEach(report, arrivals.Enqueue))), SampleSink.Name);
        var log = new ConcurrentQueue<string>();
        a.EventStream.Subscribe(a.ActorOf(Props.Create(() => new Log(log))), typeof(Warning));
        var source = new SampleSource(a);
        var sink = await source.ConnectAsync(SampleProgram.AddressOf(b));
        for (var round = 0; round < Rounds; round++)
            await source.SendAsync(sink, round);

        Check(arrivals, Rounds, string.Join('\n', log));
    }

    /// <summary>Three processes in two time zones.</summary>
    [Fact]
    [Trait("Runs", "Audit")]
    public async Task Messages_arrive_as_they_were_sent_before_and_after_a_restart()
    {
        const int Rounds = 20;
        const string Here = "America/New_York", There = "Asia/Tokyo";
        using var sender = Start(Here);
        List<Arrival> arrivals = [];
        var port = "0";
        for (var first = 0; first < Rounds; first += Rounds / 2)
        {
            using var receiver = Start(There, port);
            var address = await ReadAsync(receiver, SampleProgram.Listening);
            port = address.Split(':')[^1];
            sender.WriteLine($"{address} {first} {first + (Rounds / 2) - 1}");
            await ReadAsync(sender, SampleProgram.Done, skipped: first / (Rounds / 2));
            for (var read = 0; read < Rounds / 2; read++)
                arrivals.AddRange(JsonSerializer.Deserialize<Arrival[]>(await ReadAsync(receiver, SampleProgram.Report, read))!);
        }

        Assert.True(await sender.EndAsync(_limit), sender.Errors);
        Check(arrivals, Rounds, sender.Text);
    }

    private static NodeProcess Start(string timeZone, params string[] arguments)
    {
        var start = NodeProcess.Dotnet(typeof(SampleProgram).Assembly.Location, arguments);
        start.Environment["TZ"] = timeZone;

        // The process compiles code for each of several hundred types, and runs it only a few times.
        start.Environment["DOTNET_JITMinOpts"] = "1";
        return new NodeProcess(timeZone, start, isText: true);
    }

    /// <summary>Waits for a line that starts with a text, and returns the rest of it.</summary>
    private static async Task<string> ReadAsync(NodeProcess process, string start, int skipped = 0) => (await process.LineAsync(
        line => line.StartsWith(start, StringComparison.Ordinal) && skipped-- == 0, _limit))[start.Length..];

    private static void Check(IEnumerable<Arrival> arrivals, int rounds, string log)
    {
        var samples = Catalogue.Create(ActorRefs.Nobody);
        var faults = new SampleReport(samples, log).Faults(arrivals, rounds);
        Assert.True(faults.Length == 0, $"{faults.Length} faults with {samples.Count} messages:\n{string.Join('\n', faults)}");
    }

    private sealed class Log : ReceiveActor
    {
        public Log(ConcurrentQueue<string> lines) => Receive<Warning>(warning => lines.Enqueue(warning.Message.ToString()!));
    }
}
