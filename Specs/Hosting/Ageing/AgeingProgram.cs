using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Specs.Hosting.Ageing;

/// <summary>The processes of <see cref="AgeingSpec"/>: the node that stays, or all its peers.</summary>
internal sealed class AgeingProgram(string provider)
{
    public const int Staying = 8;

    private const int UnderWay = 25, MessagesOfEachActor = 3;

    private static readonly TimeSpan _timeout = TimeSpan.FromMinutes(2);

    // Each series that an exporter has ever seen.
    private static readonly ConcurrentDictionary<int, bool> _series = [];
    private static readonly MeterListener _metrics = new();

    private Task<IActorRef>[]? _staying;

    public static async Task Main(string[] arguments)
    {
        // DotNetty's pool grows in steps of 16 MiB, whenever a busy machine makes a node try TCP. That would hide or fake a leak.
        Environment.SetEnvironmentVariable("io.netty.allocator.maxOrder", "4");
        var program = new AgeingProgram(arguments[0]);
        await new ProcessCommands()
            .On("stay", _ => program.Stay())
            .On("measure", _ => new JsonObject { ["series"] = ReadMetrics(), ["bytes"] = GC.GetTotalMemory(true) })
            .On("visit", command => program.Visit((string)command["home"]!, (int)command["peers"]!))
            .On("work", command => program.Work((string)command["home"]!, (int)command["actors"]!))
            .RunAsync();
    }

    private static int ReadMetrics()
    {
        _metrics.RecordObservableInstruments();
        return _series.Count;
    }

    private static void Note<T>(Instrument metric, T value, ReadOnlySpan<KeyValuePair<string, object?>> labels, object? state) =>
        _series[HashCode.Combine(metric.Name, string.Concat(labels.ToArray()))] = true;

    private JsonObject Stay()
    {
        _metrics.InstrumentPublished = (metric, listener) =>
        {
            if (metric.Meter.Name == "ActorUdp")
                listener.EnableMeasurementEvents(metric);
        };
        _metrics.SetMeasurementEventCallback<long>(Note);
        _metrics.SetMeasurementEventCallback<double>(Note);
        _metrics.Start();
        var system = (ExtendedActorSystem)Start();
        system.ActorOf(Props.Create<Desk>(), "desk");
        return new() { ["address"] = $"{system.Provider.DefaultAddress}" };
    }

    private async Task Visit(string home, int peers)
    {
        List<Task> ends = [];
        for (var i = 0; i < peers; i++)
        {
            // Every second one can't be dialed, because nobody listens at its address.
            var system = Start(i % 2 == 0 ? "127.0.0.1" : "127.0.0.2");
            var echo = system.ActorOf(Props.Create<Echo>(), "echo");
            await system.ActorSelection($"{home}/user/desk").Ask(new Visitor(echo), _timeout);
            ends.Add(system.Terminate());
        }
        await Task.WhenAll(ends);
    }

    private Task Work(string home, int actors)
    {
        _staying ??= [.. Enumerable.Range(0, Staying).Select(_ => StartCustomers(home))];
        return Task.WhenAll(_staying.Select(async customers => await (await customers).Ask(actors / Staying, 5 * _timeout)));
    }

    private async Task<IActorRef> StartCustomers(string home)
    {
        var system = Start();
        var desk = await system.ActorSelection($"{home}/user/desk").ResolveOne(_timeout);
        return system.ActorOf(Props.Create<Customers>(desk), "customers");
    }

    private ActorSystem Start(string advertised = "127.0.0.1") => ActorSystem.Create("shop", $$"""
        akka {
          loglevel = OFF, stdout-loglevel = OFF, actor.provider = "{{provider}}"
          remote.dot-netty.tcp { hostname = 127.0.0.1, public-hostname = {{advertised}}, port = 0 }
        }
        """);

    private sealed record Visitor(IActorRef Echo);

    private sealed record Request<TFirst, TSecond>;

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    /// <summary>Sends 25 types of request to a visitor, and starts a clerk for each customer.</summary>
    private sealed class Desk : ReceiveActor
    {
        public Desk()
        {
            Type[] parts = [typeof(int), typeof(long), typeof(bool), typeof(byte), typeof(char)];
            var types = parts.SelectMany(_ => parts, (first, second) => typeof(Request<,>).MakeGenericType(first, second));
            ReceiveAsync<Visitor>(async visitor =>
            {
                await Task.WhenAll(types.Select(type => visitor.Echo.Ask(Activator.CreateInstance(type), _timeout)));
                Sender.Tell(ReadMetrics());
            });
            Receive<int>(left => Context.ActorOf(Props.Create<Talker>()).Forward(left));
        }
    }

    /// <summary>Starts a number of customers, and answers when all have stopped.</summary>
    private sealed class Customers(IActorRef desk) : UntypedActor
    {
        private IActorRef _caller = ActorRefs.Nobody;
        private int _left, _running;

        protected override void OnReceive(object message)
        {
            if (message is int count)
            {
                _caller = Sender;
                _left = count;
            }
            else
            {
                _running--;
            }
            for (; _left > 0 && _running < UnderWay; _left--, _running++)
                desk.Tell((2 * MessagesOfEachActor) - 1, Context.Watch(Context.ActorOf(Props.Create<Talker>())));
            if (_running == 0)
                _caller.Tell("done");
        }
    }

    /// <summary>A clerk or a customer. They count down in turns, and stop.</summary>
    private sealed class Talker : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var left = (int)message;
            if (left > 0)
                Sender.Tell(left - 1);
            if (left <= 1)
                Context.Stop(Self);
        }
    }
}
