using System.Globalization;
using System.Reflection;
using System.Text;
using ActorUdp.Remote;
using Akka.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>The public settings have the same effect as in Akka's serializer, whenever they are changed.</summary>
public sealed class ChangedSettingsSpec(DefaultFormatSpec.Shared shared) : IClassFixture<DefaultFormatSpec.Shared>
{
    private static readonly Dictionary<string, Action<NewtonSoftJsonSerializer>> _changes = new()
    {
        ["add a converter"] = json => json.Settings.Converters.Add(new StringEnumConverter()),
        ["add a converter for items"] = json => json.Settings.Converters.Insert(0, new DefaultFormatSpec.LineConverter()),
        ["replace a converter"] = json => json.Settings.Converters[1] = new UnixDateTimeConverter(),
        ["remove Akka's converter"] = json => json.Settings.Converters.RemoveAt(0),
        ["replace the converters"] = json => json.Settings.Converters = [new StringEnumConverter()],
        ["no converters"] = json => json.Settings.Converters = null!,
        ["replace the resolver"] = json => json.Settings.ContractResolver = new CamelCasePropertyNamesContractResolver(),
        ["no resolver"] = json => json.Settings.ContractResolver = null,
        ["naming strategy"] = json => ResolverOf(json).NamingStrategy = new SnakeCaseNamingStrategy(true, true),
        ["generated members"] = json => ResolverOf(json).SerializeCompilerGeneratedMembers = true,
        ["serializable attribute"] = json => ResolverOf(json).IgnoreSerializableAttribute = false,
        ["should serialize"] = json => ResolverOf(json).IgnoreShouldSerializeMembers = true,
        ["rename a member"] = json => MemberOf(ResolverOf(json)).PropertyName = "renamed",
        ["ignore a member"] = json => MemberOf(((JsonSerializer)json.Serializer).ContractResolver).Ignored = true,
        ["converter of a contract"] = json =>
            ResolverOf(json).ResolveContract(typeof(DayOfWeek)).Converter = new StringEnumConverter(),
        ["binder"] = json => json.Settings.SerializationBinder = new ShortNames(),
        ["low depth"] = json => json.Settings.MaxDepth = 2,
        ["culture"] = json => json.Settings.Culture = (CultureInfo)CultureInfo.InvariantCulture.Clone(),
        ["date format"] = json => json.Settings.DateFormatString = "yyyy",
        ["comparer"] = json => json.Settings.EqualityComparer = EqualityComparer<object>.Create((_, _) => true),
        ["references"] = json =>
            json.Settings.ReferenceResolverProvider = () => Calls.Add("resolver", new JsonSerializer().ReferenceResolver),
        ["errors"] = json => json.Settings.Error = (_, e) => e.ErrorContext.Handled = true,
    };

    private static readonly Plan _plan = new(
        "ä<", DayOfWeek.Friday, DateTime.UnixEpoch, double.NaN, [new("a", 1, 2)], new() { ["SomeKey"] = 1.5 }, null, 0);

    // The first message only declares a type that the second one contains, so its contract doesn't exist yet.
    private static readonly object[] _messages =
        [_plan, _plan with { Extras = [new("b")] }, new Old(), new Conditional { Number = -1 }];

    public static TheoryData<string> Changes => [.. _changes.Keys];

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Changes))]
    public void A_change_has_the_same_effect_before_the_first_message_and_later(string change)
    {
        CompareAfter(_changes[change], messagesBefore: 0);
        CompareAfter(_changes[change], messagesBefore: 1);
    }

    [Fact]
    public void Each_setting_with_a_choice_has_the_same_effect_after_code_is_compiled()
    {
        (var akkas, var ours) = Create();
        Compare(akkas, ours, _plan);
        foreach (var setting in typeof(JsonSerializerSettings).GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            var type = setting.PropertyType;
            foreach (var value in type.IsEnum ? Enum.GetValues(type) : type == typeof(bool) ? new[] { true } : [])
            {
                var before = setting.GetValue(akkas.Settings);
                Set(value);
                Compare(akkas, ours, _plan);
                Set(before);
            }

            void Set(object? value)
            {
                setting.SetValue(akkas.Settings, value);
                setting.SetValue(ours.Settings, value);
            }
        }
    }

    [Fact]
    public void A_converter_can_change_its_types()
    {
        (var akkas, var ours) = Create();
        var converter = new Switched();
        akkas.Settings.Converters.Add(converter);
        ours.Settings.Converters.Add(converter);
        Compare(akkas, ours, _plan);

        converter.IsOn = true;

        Compare(akkas, ours, _plan);
    }

    [Fact]
    public void Systems_have_their_own_resolvers()
    {
        AkkaJsonSerializer[] both = [new(System), new(System)];
        var bytes = both[0].ToBinary(_plan);
        both[1].ToBinary(_plan);

        MemberOf(ResolverOf(both[1])).Ignored = true;

        Assert.Equal(bytes, both[0].ToBinary(_plan));
    }

    [Fact]
    public void The_resolver_of_an_application_reads_a_stored_event()
    {
        new AkkaJsonSerializer(System).ToBinary(_plan);
        var json = new AkkaJsonSerializer(System);
        var stored = $$"""{"$type":"{{typeof(Extra).FullName}}, ActorUdp.Specs.Remote","long_name":"a"}""";

        json.Settings.ContractResolver = new DefaultContractResolver { NamingStrategy = new SnakeCaseNamingStrategy() };

        Assert.Equal(new Extra("a"), json.FromBinary(Encoding.UTF8.GetBytes(stored), null!));
    }

    [Fact]
    public void A_setup_can_allow_more_levels()
    {
        var setup = NewtonSoftJsonSerializerSetup.Create(settings => settings.MaxDepth = 1_000);
        using var serializers = new SerializerPair(setup: setup);
        var deep = Enumerable.Range(0, 250).Aggregate(new Node(), (inner, _) => new Node { Tag = inner });
        var bytes = serializers.Ours.ToBinary(deep);

        Assert.Equal(bytes, serializers.Ours.ToBinary(serializers.Ours.FromBinary(bytes, null!)));
    }

    [Fact]
    public void Compiled_code_remains_in_use_with_converters_for_other_types_and_a_higher_depth()
    {
        (var akkas, var ours) = Create();
        ours.ToBinary(new Queue<int>());
        ours.Settings.Converters.Add(new VersionConverter());
        ours.Settings.MaxDepth = 1_000;

        Assert.InRange(Allocated(ours), 1, Allocated(akkas) / 4);

        static long Allocated(Serializer json)
        {
            json.FromBinary(json.ToBinary(_plan), null!);
            var before = GC.GetAllocatedBytesForCurrentThread();
            json.FromBinary(json.ToBinary(_plan), null!);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private ExtendedActorSystem System => shared.Serializers.System;

    private static DefaultContractResolver ResolverOf(NewtonSoftJsonSerializer json) =>
        (DefaultContractResolver)json.Settings.ContractResolver!;

    private static JsonProperty MemberOf(IContractResolver resolver) =>
        ((JsonObjectContract)resolver.ResolveContract(typeof(Line))).Properties[nameof(Line.Article)];

    private static void Compare(Serializer akkas, Serializer ours, object message, byte[]? stored = null)
    {
        byte[]? bytes = null;
        SerializerPair.AssertSame(
            0, message, () => bytes = akkas.ToBinary(message), () => ours.ToBinary(message), Encoding.UTF8.GetString);
        foreach (var read in new[] { bytes, stored }.OfType<byte[]>())
        {
            SerializerPair.AssertSame(
                0, message, () => akkas.FromBinary(read, null!), () => ours.FromBinary(read, null!), ObjectText.Of);
        }
    }

    private void CompareAfter(Action<NewtonSoftJsonSerializer> change, int messagesBefore)
    {
        (var akkas, var ours) = Create();
        for (var i = 0; i < messagesBefore; i++)
            Compare(akkas, ours, _plan);

        change(akkas);
        change(ours);

        foreach (var message in _messages)
            Compare(akkas, ours, message, stored: shared.Serializers.Akkas.ToBinary(message));
    }

    private (NewtonSoftJsonSerializer Akkas, NewtonSoftJsonSerializer Ours) Create() =>
        (new(System),
            new AkkaJsonSerializer(
                System, NewtonSoftJsonSerializerSettings.Default, usesBeforeCompiling: 0, compilesAtOnce: true));

    public sealed record Plan(
        string Text, DayOfWeek Day, DateTime At, double Ratio, List<Line> Lines, Dictionary<string, object> Table,
        List<Extra>? Extras, long Zero);

    public sealed record Extra(string LongName);

    private sealed class Switched : StringEnumConverter
    {
        public bool IsOn { get; set; }

        public override bool CanConvert(Type objectType) => IsOn && base.CanConvert(objectType);
    }

    private sealed class ShortNames : DefaultSerializationBinder
    {
        public override void BindToName(Type serializedType, out string? assemblyName, out string? typeName) =>
            (assemblyName, typeName) = (null, serializedType.Name);
    }
}
