using ActorUdp.Workbench.Bench.Subjects;
using Shop;

namespace ActorUdp.Workbench.Bench.Records;

/// <summary>A format of the messages between Akka's actors. To measure another one, add it to <see cref="All"/>.</summary>
/// <param name="Name">The name on the command line and in results.</param>
/// <param name="Create">Creates a message from a number (<see cref="OrderNumber"/>).</param>
/// <param name="Hocon">The configuration that both nodes need for it.</param>
internal sealed record MessageFormat(string Name, Func<long, object> Create, string Hocon = "")
{
    /// <summary>
    /// Bytes of an <see cref="Order"/> with Akka's default serializer. Byte arrays in the same comparison are as long.
    /// </summary>
    public const int RecordSize = 553;

    public const string BytesName = "bytes";

    /// <summary>Akka's default serializer, without any configuration.</summary>
    public static readonly MessageFormat Default = new("default", Order.Create);

    /// <summary>ActorUdp.FastMessages, for types without attributes.</summary>
    public static readonly MessageFormat Fast = new("messagepack", Order.Create, SelectNamespaceOf<Order>());

    /// <summary>A serializer of the application, with default settings.</summary>
    public static readonly MessageFormat Own =
        new("own", Order.Create, Bind<Order>(NameOf<OrderSerializer>())) { RivalName = "own" };

    private static readonly string _text = string.Concat(Enumerable.Repeat("0123456789", 10));

    /// <summary>A short text, with Akka's serializer for texts.</summary>
    public static readonly MessageFormat Text = new("text", static _ => _text);

    /// <summary>The messages for the comparison with Proto.Actor.</summary>
    public static readonly MessageFormat Protobuf =
        new("protobuf", static number => ProtobufMessages.Text(OrderNumber.IsLast(number)));

    /// <summary>The formats of the record.</summary>
    public static IReadOnlyList<MessageFormat> All { get; } =
    [
        Default,
        new("hyperion", Order.Create, Bind<Order>("Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion")),
        Fast,
        new("memorypack", PackedOrder.Create, SelectNamespaceOf<PackedOrder>()),
        Own,
        Own with { Name = "own-parallel", Hocon = $"{Own.Hocon}\nactor-udp.thread-safe-serializers = [measured]" },
        Bytes(RecordSize),
    ];

    /// <summary>The format with which DotNetty is measured beside this one, in the parts with the record.</summary>
    public string RivalName { get; private init; } = "default";

    /// <summary>Byte arrays.</summary>
    public static MessageFormat Bytes(int size) => new(BytesName, number =>
    {
        var bytes = new byte[size];
        bytes[0] = OrderNumber.IsLast(number) ? ArrivalTally.Last : ArrivalTally.More;
        if (size > 1)
            bytes[1] = (byte)OrderNumber.EntityOf(number);
        return bytes;
    });

    public static MessageFormat Of(string name) => All.Append(Text).Append(Protobuf).First(format => format.Name == name);

    private static string Bind<T>(string serializer) => $$"""
        akka.actor {
          serializers.measured = "{{serializer}}"
          serialization-bindings { "{{NameOf<T>()}}" = measured }
        }
        """;

    /// <summary>The line of HOCON that selects messages for ActorUdp.FastMessages.</summary>
    private static string SelectNamespaceOf<T>() =>
        $"actor-udp.fast-messages = [\"{typeof(T).Namespace}.*, {typeof(T).Assembly.GetName().Name}\"]";

    private static string NameOf<T>() => $"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}";
}
