using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Pings;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Bench.Subjects.Actors;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary>Sends to the listener's actors, and measures. It only uses the clock of this machine.</summary>
internal sealed class NetworkSender
{
    private const string RecordRecipient = "records";
    private const int Attempts = 3;

    /// <summary>The listener's actors for records, for large messages, and for questions.</summary>
    public static readonly string[] Recipients = [RecordRecipient, CountingActor.Recipient, PingResponder.Recipient];

    public static readonly BenchOptions Records =
        new() { Kind = BenchKind.Throughput, Main = Subject.AkkaUdp, Size = MessageFormat.RecordSize };

    /// <summary>They fit DotNetty's default frame. Compression can't shorten them.</summary>
    public static readonly BenchOptions Large = Records with { Size = 100_000, Content = MessageContent.Random };

    /// <summary>The interval only applies beside large messages.</summary>
    public static readonly BenchOptions Questions =
        new() { Kind = BenchKind.Latency, WarmUp = TimeSpan.Zero, Interval = TimeSpan.FromMilliseconds(10) };

    private static readonly TimeSpan _attemptLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan _arrivalLimit = TimeSpan.FromSeconds(60);

    private readonly (IActorRef Teller, IActorRef Recipient) _records;
    private readonly (IActorRef Teller, IActorRef Recipient) _large;
    private readonly IActorRef _echo;

    private NetworkSender(ActorSystem system, IActorRef[] recipients)
    {
        var large = ArrivalTally.CreateMessage(Large);
        _records = Start(recipients[0], MessageFormat.Default.Create, Records);
        _large = Start(recipients[1], _ => large, Large);
        _echo = recipients[2];

        (IActorRef, IActorRef) Start(IActorRef recipient, Func<long, object> create, BenchOptions options) =>
            (system.ActorOf(Props.Create<TellingActor>(new[] { recipient }, create, 1, options)), recipient);
    }

    /// <summary>Creates the listener's actors.</summary>
    /// <returns>Their counts of one-way messages.</returns>
    public static ArrivalTally[] CreateRecipients(ActorSystem system)
    {
        ArrivalTally records = new(), large = new();
        system.ActorOf(Props.Create<CountingActor>(records, Records.Grant), RecordRecipient);
        system.ActorOf(Props.Create<CountingActor>(large, Large.Grant), CountingActor.Recipient);
        system.ActorOf(Props.Create<EchoActor>(), PingResponder.Recipient);
        return [records, large];
    }

    /// <returns>Null if the node at this host and port doesn't answer.</returns>
    public static async Task<NetworkSender?> TryConnectAsync(ActorSystem system, string node)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            try
            {
                return new NetworkSender(system, await Task.WhenAll(Recipients.Select(name =>
                    system.ActorSelection($"akka.tcp://{CompareSystem.Name}@{node}/user/{name}").ResolveOne(_attemptLimit))));
            }
            catch (ActorNotFoundException)
            {
                // Akka's TCP transport loses messages if a connection can't be opened at once.
            }
        }
        return null;
    }

    public async Task<PartFigures> MeasureAsync(PartRequest request, CancellationToken cancelled)
    {
        var questions = Questions with { Time = request.Time };
        if (request.Part == NetworkPart.Ask)
            return new PartFigures(0, 0, await AskAsync(questions with { Interval = TimeSpan.Zero }, cancelled));
        var sending = SendAsync(request.Part == NetworkPart.Records ? _records : _large, request.Time, cancelled);
        var latency = request.Part == NetworkPart.AskBesideLarge ? await AskAsync(questions, cancelled) : null;
        return await sending with { Latency = latency };
    }

    private static async Task<PartFigures> SendAsync(
        (IActorRef Teller, IActorRef Recipient) to, TimeSpan time, CancellationToken cancelled)
    {
        var started = Stopwatch.GetTimestamp();
        try
        {
            var sent = await TellingActor.RunAsync(to.Teller, time, cancelled).WaitAsync(time + _arrivalLimit, cancelled);

            // Messages to one actor arrive in order, so it has counted all of them when it answers.
            await to.Recipient.Ask<ActorIdentity>(new Identify(""), cancelled).WaitAsync(_arrivalLimit, cancelled);
            return new PartFigures(sent, sent / Stopwatch.GetElapsedTime(started).TotalSeconds, null);
        }
        catch (TimeoutException)
        {
            throw new CommandException(
                $"messages didn't arrive within {_arrivalLimit.TotalSeconds} s; the network has failed, or is too slow");
        }
    }

    private async Task<LatencyFigures> AskAsync(BenchOptions options, CancellationToken cancelled)
    {
        PingDriver driver = null!;
        driver = new PingDriver(options, ping => _ = AskOnceAsync(ping));
        return (await driver.RunAsync(cancelled)).Uncorrected;

        async Task AskOnceAsync(byte[] ping)
        {
            var answer = await _echo.Ask<byte[]>(ping, cancelled);
            lock (driver)
                driver.Answered(answer);
        }
    }
}
