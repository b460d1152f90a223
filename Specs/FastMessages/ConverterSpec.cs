using ActorUdp.FastMessages;
using ActorUdp.Specs.FastMessages.Drawn;
using Akka.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Specs.FastMessages;

/// <summary>Types that the application's settings for JSON change are left to JSON. Others stay fast.</summary>
[Collection(nameof(ConverterSpec))]
public sealed class ConverterSpec
{
    private static readonly Card _card = new("5500 0004");
    private static readonly Card _masked = new("04");

    public static TheoryData<string> Sources =>
        ["HOCON", "setup", "settings", "default settings", "resolver", "Akka's contract", "value provider"];

    [Theory]
    [MemberData(nameof(Sources))]
    public async Task A_converter_applies_wherever_it_comes_from(string source)
    {
        await using Node a = Start(source), b = Start("");
        try
        {
            AddMask(a, source);

            Assert.Equal(new Envelope<Card>(_masked), await a.Send(b, new Envelope<Card>(_card)));
            Assert.Equal(new PackedEnvelope<Card>(_masked), await a.Send(b, new PackedEnvelope<Card>(_card)));
            Assert.Equal(new Any<int>(_masked), await a.Send(b, new Any<int>(_card)));
            await Arrives(a, b, new Envelope<int>(1), WireFormat.MessagePack);
            await Arrives(a, b, new Any<int>(new Cat(1)), WireFormat.MessagePack);
            await Arrives(a, b, new PackedEnvelope<int>(1), WireFormat.MemoryPack);
        }
        finally
        {
            JsonConvert.DefaultSettings = null;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_converter_of_the_receiver_applies(bool isAddedLater)
    {
        await using Node a = Start(""), b = Start("");
        if (isAddedLater)
        {
            await Arrives(a, b, new Envelope<Card>(_card), WireFormat.MessagePack);
            await Arrives(a, b, new PackedEnvelope<Card>(_card), WireFormat.MemoryPack);
        }

        b.JsonSettings.Converters.Add(new Mask(typeof(Card), reads: true));

        Assert.Equal(new Envelope<Card>(_masked), await a.Send(b, new Envelope<Card>(_card)));
        Assert.Equal(new PackedEnvelope<Card>(_masked), await a.Send(b, new PackedEnvelope<Card>(_card)));
    }

    [Fact]
    public async Task Ignored_members_stay_behind_and_do_not_cost_the_binary_format()
    {
        await using Node a = Start(""), b = Start("");
        var ignored = new Ignored<int>(1) { Secret = "secret" };
        var ignoredByBoth = new IgnoredByBoth<int>(1) { Secret = "secret" };

        Assert.Equal(new Ignored<int>(1), await a.Send(b, ignored));
        Assert.Equal(new IgnoredByBoth<int>(1), await a.Send(b, ignoredByBoth));
        Assert.Equal(WireFormat.MessagePack, a.FormatOf(b, ignored));
        Assert.Equal(WireFormat.MemoryPack, a.FormatOf(b, ignoredByBoth));
    }

    [Fact]
    public async Task The_constructor_has_the_last_word_as_with_JSON()
    {
        await using Node a = Start(""), b = Start("");
        var usual = new Defaulted<int>(1, "note");

        // The first message doesn't show what the constructor does.
        Assert.Equal(usual, await a.Send(b, usual));
        Assert.Equal(usual with { Note = "initial" }, await a.Send(b, usual with { Note = null }));
    }

    [Fact]
    public async Task Settings_for_times_apply()
    {
        await using Node a = Start(""), b = Start("");
        var day = new DateTime(2027, 1, 5);
        a.JsonSettings.DateFormatString = "yyyy-MM-dd";

        Assert.Equal(new Envelope<DateTime>(day), await a.Send(b, new Envelope<DateTime>(day.AddHours(9))));
        await Arrives(a, b, new Envelope<int>(1), WireFormat.MessagePack);
    }

    [Fact]
    public async Task A_binder_of_the_receiver_still_refuses_types()
    {
        await using Node a = Start(""), b = Start("");
        b.JsonSettings.SerializationBinder = new BinderWithoutCards();

        Assert.IsType<MessageDropped>(await a.Send(b, new Dog(_card)));
        await Arrives(a, b, new Cat(1), WireFormat.MemoryPack);
    }

    [Fact]
    public async Task Another_default_serializer_keeps_all_messages()
    {
        const string Settings = $$"""
            {{Node.Fast}}
            akka.actor {
              serializers.basket = "ActorUdp.Specs.FastMessages.MessagingSpec+BasketSerializer, ActorUdp.Specs.FastMessages"
              serialization-bindings { "System.Object" = basket }
            }
            """;
        await using Node a = Node.StartWithOwnJson(Settings), b = Node.StartWithOwnJson(Settings);

        // That serializer separates products by commas.
        var basket = (Messages.Basket)await a.Send(b, new Messages.Basket { Products = ["tea,cup"] });

        Assert.Equal(["tea", "cup"], basket.Products);
    }

    [Fact]
    public async Task A_binding_that_an_extension_adds_applies()
    {
        await using Node a = Start(""), b = Start("");
        var basket = new Messages.Basket { Products = ["tea,cup"] };
        var binding = ConfigurationFactory.ParseString("""
            akka.actor {
              serializers.basket = "ActorUdp.Specs.FastMessages.MessagingSpec+BasketSerializer, ActorUdp.Specs.FastMessages"
              serialization-bindings { "ActorUdp.Specs.FastMessages.Messages.Basket, ActorUdp.Specs.FastMessages" = basket }
            }
            """);
        Assert.Equal(["tea,cup"], ((Messages.Basket)await a.Send(b, basket)).Products);

        a.System.Settings.InjectTopLevelFallback(binding);
        b.System.Settings.InjectTopLevelFallback(binding);

        Assert.Equal(["tea", "cup"], ((Messages.Basket)await a.Send(b, basket)).Products);
    }

    private static async Task Arrives(Node sender, Node receiver, object message, WireFormat format)
    {
        Assert.Equal(message, await sender.Send(receiver, message));
        Assert.Equal(format, sender.FormatOf(receiver, message));
    }

    private static Node Start(string source) => source switch
    {
        "HOCON" => Node.StartWithOwnJson(
            $"{Node.Fast}\nakka.actor.serialization-settings.json.converters = [\"{TypeNames.Of(typeof(CardMask))}\"]"),
        "setup" => Node.StartWithOwnJson(
            Node.Fast, NewtonSoftJsonSerializerSetup.Create(settings => settings.Converters.Add(new CardMask()))),
        _ => Node.StartWithOwnJson(Node.Fast),
    };

    private static void AddMask(Node node, string source)
    {
        var settings = node.JsonSettings;
        switch (source)
        {
            case "settings":
                settings.Converters.Add(new CardMask());
                break;
            case "default settings":
                JsonConvert.DefaultSettings = () => new() { Converters = { new CardMask() } };
                break;
            case "resolver":
                settings.ContractResolver = OwnResolver.With(new CardMask());
                break;
            case "Akka's contract":
                settings.ContractResolver!.ResolveContract(typeof(Card)).Converter = new CardMask();
                break;
            case "value provider":
                var card = (JsonObjectContract)settings.ContractResolver!.ResolveContract(typeof(Card));
                card.Properties[nameof(Card.Number)].ValueProvider = new LastDigits();
                break;
        }
    }

    private sealed class LastDigits : IValueProvider
    {
        public object GetValue(object target) => ((Card)target).Number[^2..];

        public void SetValue(object target, object? value) => throw new NotSupportedException();
    }

    private sealed class BinderWithoutCards : DefaultSerializationBinder
    {
        public override Type BindToType(string? assemblyName, string typeName) => typeName == typeof(Card).FullName
            ? throw new JsonSerializationException("cards aren't allowed")
            : base.BindToType(assemblyName, typeName);
    }
}

/// <summary><see cref="JsonConvert.DefaultSettings"/> applies to the whole process.</summary>
[CollectionDefinition(nameof(ConverterSpec), DisableParallelization = true)]
public sealed class ConverterSpecCollection;
