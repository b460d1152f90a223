using System.Collections;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;
using Shop.Fast;

namespace Shop;

/// <summary>Answers each message with a text that has all its values.</summary>
public sealed class Desk : UntypedActor
{
    /// <summary>The settings of both programs. No code names the serializer for Hyperion.</summary>
    public const string Settings = """
        akka.loglevel = WARNING
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        actor-udp { fast-messages = ["Shop.Fast.*, Shop"], traces = on }
        akka.actor {
          serializers.hyperion = "ActorUdp.Hyperion.AllowListHyperionSerializer, ActorUdp.Hyperion"
          serialization-bindings { "Shop.Invoice, Shop" = hyperion }
          serialization-settings.hyperion.allowed-types = [
            "Shop.Invoice, Shop", "Shop.Fast.Details, Shop", "Shop.Fast.Line, Shop"
          ]
        }
        """;

    // Code for a type of JSON is compiled after 200 messages.
    private const int Rounds = 500;

    public static TimeSpan TimeLimit { get; } = TimeSpan.FromMinutes(2);

    /// <summary>Sends messages of each format, and prints whether they have arrived unchanged.</summary>
    public static async Task AskAsync(ActorSystem system, IActorRef desk)
    {
        Console.WriteLine($"Invoice has {system.Serialization.FindSerializerForType(typeof(Invoice)).GetType().Name}");
        object[] messages =
        [
            new Order("tea", 2, Details.Sample, desk),
            new Payment(150, DateTimeOffset.UnixEpoch, ["paid"], new() { ["tax"] = 20 }),
            new Report(Details.Sample, (Half)0.5, Int128.MaxValue),
            new Options(false, Guid.NewGuid(), new([1, 2, 3]), new byte[] { 7 }, new() { [(1, 2)] = "Ada" }) { IsOpen = false },
            new Invoice(Details.Sample, System.Numerics.BigInteger.Pow(7, 40)),
        ];
        foreach (var message in messages)
        {
            HashSet<string> answers = [];
            for (var i = 0; i < Rounds; i++)
                answers.Add(await desk.Ask<string>(message, TimeLimit));
            var result = answers.SetEquals([TextOf(message)]) ? "unchanged" : $"as {string.Join(" and ", answers)}";
            Console.WriteLine($"{message.GetType().Name} arrives {result}");
        }
    }

    protected override void OnReceive(object message) => Sender.Tell(TextOf(message));

    private static string TextOf(object? value) => value switch
    {
        null or string or IFormattable => $"{value?.GetType().Name} {value}",
        IActorRef actor => actor.Path.Name,
        ReadOnlyMemory<byte> bytes => TextOf(bytes.ToArray()),
        IDictionary pairs => $"{TextOf(pairs.Keys)} {TextOf(pairs.Values)}",
        IEnumerable items => $"[{string.Join(", ", items.Cast<object>().Select(TextOf))}]",
        bool or ITuple => $"{value}",
        _ => TextOf(value.GetType().GetProperties().Where(property => !property.GetMethod!.IsStatic)
            .Select(property => property.GetValue(value))),
    };
}

/// <summary>Prints errors, and warnings that a fast format or a feature is off. A busy machine causes other warnings.</summary>
public sealed class Warnings : ReceiveActor, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
{
    public Warnings()
    {
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(line =>
        {
            if (line is Error || Regex.IsMatch($"{line.Message}", "Akka's format|is dropped|Upgrade ActorUdp"))
                Console.WriteLine($"logged: {line.Message} {line.Cause}");
        });
    }
}
