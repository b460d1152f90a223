using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using System.Text;
using ActorUdp.Hyperion;
using Akka.Configuration;
using Akka.Serialization;

namespace ActorUdp.Specs.Hyperion;

public sealed record Allowed(int Number, Part[] Parts);

public sealed record Part(string Name);

public sealed record NotAllowed(int Number);

public enum Color
{
    Blue,
    Red,
}

public abstract record Step(string Name);

public sealed record Packed(string Name, Color Color) : Step(Name);

/// <summary>
/// What people put into messages. Only the types of this file are listed, and no enum, interface or base class.
/// </summary>
public sealed record Typical(
    IActorRef Customer, List<IActorRef> Observers, TimeSpan Limit, Color? Color,
    Dictionary<Color, List<Part>> Stock, IReadOnlyList<Part> Parts, List<Step> Steps,
    Part[][] Boxes);

public sealed record Anything(object Value);

/// <summary>Hyperion with a list of types, as docs/reference/serializers.md recommends it.</summary>
public sealed class AllowListSpec : IAsyncDisposable
{
    private const string Restricted = "ActorUdp.Hyperion.AllowListHyperionSerializer, ActorUdp.Hyperion";
    private const string Unrestricted = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion";

    private const string Section = "akka.actor.serialization-settings.hyperion";

    private const string List = """
        akka.actor.serialization-settings.hyperion.allowed-types = [
          "ActorUdp.Specs.Hyperion.Allowed, ActorUdp.Specs.Hyperion"
          "ActorUdp.Specs.Hyperion.Part, ActorUdp.Specs.Hyperion"
          "ActorUdp.Specs.Hyperion.Packed, ActorUdp.Specs.Hyperion"
          "ActorUdp.Specs.Hyperion.Typical, ActorUdp.Specs.Hyperion"
          "ActorUdp.Specs.Hyperion.Anything, ActorUdp.Specs.Hyperion"
        ]
        """;

    private readonly List<ActorSystem> _systems = [];

    public static TheoryData<object> CommonValues { get; } =
    [
        TimeSpan.FromSeconds(1), new DateOnly(2030, 1, 2), new TimeOnly(3, 4),
        Guid.NewGuid(), BigInteger.Pow(10, 40), new Version(1, 2), (1, "a"), new Part("x"),
        new Address("akka.tcp", "shop", "a", 9000), KeyValuePair.Create("a", TimeSpan.Zero), Tuple.Create(1, new Part("x")),
        new int?[] { 1, null }, new object[] { 1, "a", TimeSpan.Zero },
        new List<TimeSpan> { TimeSpan.Zero }, new HashSet<string> { "a" }, new Queue<int>([1, 2]),
        new Stack<int>([1, 2]), new LinkedList<int>([1, 2]), new SortedSet<int> { 2, 1 }, new ReadOnlyCollection<int>([1, 2]),
        new Dictionary<string, Part> { ["a"] = new("x") }, new Dictionary<string, IReadOnlyList<int>> { ["a"] = [1, 2] },
        new SortedDictionary<string, int> { ["a"] = 1 },
        new SortedList<string, int> { ["a"] = 1 },
        new ConcurrentDictionary<string, int> { ["a"] = 1 },
        ImmutableArray.Create(1, 2), ImmutableList.Create(new Part("x")),
        ImmutableHashSet.Create("a"), ImmutableDictionary<string, int>.Empty.Add("a", 1),
        ImmutableSortedDictionary<string, int>.Empty.Add("a", 1), ImmutableSortedSet.Create(2, 1),
        ImmutableQueue.Create(1, 2), ImmutableStack.Create(1, 2),
    ];

    public static TheoryData<object> OtherValues { get; } =
    [
        new NotAllowed(1), new List<NotAllowed>(), new Dictionary<string, NotAllowed[]>(),
        (Func<int>)(() => 1), new Lazy<int>(1), new StringBuilder("a"),
        new Uri("http://shop"), new Memory<byte>([1]), new BitArray(3), typeof(NotAllowed), DayOfWeek.Friday,
    ];

    public async ValueTask DisposeAsync() => await Task.WhenAll(_systems.Select(s => s.Terminate()));

    [Fact]
    public void Allowed_types_are_serialized_and_deserialized()
    {
        var from = Start(Restricted, List).Serialization;
        var to = Start(Restricted, List).Serialization;
        var message = new Allowed(7, [new Part("x"), new Part("y")]);
        var serializer = from.FindSerializerFor(message);

        var read = (Allowed)to.Deserialize(
            serializer.ToBinary(message), serializer.Identifier, Serialization.ManifestFor(serializer, message));

        Assert.Equal(message.Number, read.Number);
        Assert.Equal(message.Parts, read.Parts);
    }

    [Fact]
    public void A_listed_message_needs_no_entries_for_the_types_of_others()
    {
        var system = Start(Restricted, List);
        var serializer = new AllowListHyperionSerializer((ExtendedActorSystem)system, system.Settings.Config.GetConfig(Section));
        var customer = system.ActorOf(Props.Empty, "customer");
        var part = new Part("x");
        var message = new Typical(
            customer, [customer, ActorRefs.Nobody], TimeSpan.FromSeconds(1), Color.Red,
            new() { [Color.Red] = [part] }, [part], [new Packed("x", Color.Red)], [[part]]);

        Assert.Equivalent(message, serializer.FromBinary(serializer.ToBinary(message), typeof(object)), strict: true);
    }

    [Theory]
    [MemberData(nameof(CommonValues))]
    public void Common_values_are_allowed(object value)
    {
        var system = Start(Restricted, List);
        var serializer = new AllowListHyperionSerializer((ExtendedActorSystem)system, system.Settings.Config.GetConfig(Section));

        var read = Assert.IsType<Anything>(serializer.FromBinary(serializer.ToBinary(new Anything(value)), typeof(object)));

        Assert.Equal(value.GetType(), read.Value.GetType());
        Assert.Equivalent(value, read.Value, strict: true);
        Assert.Equal($"{value}", $"{read.Value}");
    }

    [Fact]
    public void Addresses_of_pages_need_one_entry()
    {
        var system = (ExtendedActorSystem)Start(Restricted);
        var serializer = new AllowListHyperionSerializer(
            system, ConfigurationFactory.ParseString("allowed-types = [\"System.Uri, System\"]"));
        var page = new Uri("http://shop:80/order?id=7#top");
        Assert.Equal("shop", page.Host);

        Assert.Equal(page, serializer.FromBinary(serializer.ToBinary(page), typeof(object)));
    }

    [Theory]
    [MemberData(nameof(OtherValues))]
    public void Other_values_are_refused(object value)
    {
        var system = Start(Restricted, List);
        var restricted = new AllowListHyperionSerializer((ExtendedActorSystem)system, system.Settings.Config.GetConfig(Section));

        // It only checks the type of the message.
        var written = restricted.ToBinary(new Anything(value));

        Assert.Contains(
            "Unsafe Type",
            Assert.ThrowsAny<Exception>(() => restricted.FromBinary(written, typeof(object))).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Other_types_are_neither_serialized_nor_deserialized()
    {
        var restricted = Start(Restricted, List).Serialization.FindSerializerFor(new NotAllowed(1));
        var unrestricted = Start(Unrestricted).Serialization.FindSerializerFor(new NotAllowed(1));
        Assert.IsType<AllowListHyperionSerializer>(restricted);
        Assert.Equal(unrestricted.Identifier, restricted.Identifier);

        var written = unrestricted.ToBinary(new NotAllowed(1));

        Assert.ThrowsAny<Exception>(() => restricted.ToBinary(new NotAllowed(1)));
        var e = Assert.ThrowsAny<Exception>(() => restricted.FromBinary(written, typeof(object)));
        Assert.Contains(nameof(NotAllowed), e.Message, StringComparison.Ordinal);
        Assert.Equal(new NotAllowed(1), unrestricted.FromBinary(written, typeof(object)));
    }

    [Fact]
    public void An_empty_list_allows_nothing()
    {
        var restricted = Start(Restricted).Serialization.FindSerializerFor(new NotAllowed(1));

        Assert.ThrowsAny<Exception>(() => restricted.ToBinary(new NotAllowed(1)));
    }

    [Fact]
    public void A_type_that_does_not_exist_is_refused()
    {
        var system = (ExtendedActorSystem)Start(Unrestricted);
        var settings = ConfigurationFactory.ParseString("allowed-types = [\"No.Such.Type, Nowhere\"]");

        var e = Assert.Throws<ConfigurationException>(() => new AllowListHyperionSerializer(system, settings));

        Assert.Contains("No.Such.Type, Nowhere", e.Message, StringComparison.Ordinal);
    }

    private ActorSystem Start(string serializer, string settings = "")
    {
        var system = ActorSystem.Create("hyperion", $$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor {
                serializers.hyperion = "{{serializer}}"
                serialization-bindings {
                  "ActorUdp.Specs.Hyperion.Allowed, ActorUdp.Specs.Hyperion" = hyperion
                  "ActorUdp.Specs.Hyperion.NotAllowed, ActorUdp.Specs.Hyperion" = hyperion
                }
              }
            }
            {{settings}}
            """);
        _systems.Add(system);
        return system;
    }
}
