using System.ComponentModel;
using System.Runtime.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Linq;
using Stj = System.Text.Json.Serialization;

namespace ActorUdp.Specs.FastMessages.Samples;

/// <summary>Attributes and methods that change the JSON of a message.</summary>
internal static class AttributeSamples
{
    public static object[] Create() =>
    [
        new RenamedMembers { Name = "a", Value = 2 }, new RenamedMembers(),
        new RenamedParameter("a", 1), new RenamedParameter(null, 0),
        new Ignored { Name = "a", Secret = "s" }, new Ignored(),
        new IgnoredParameter("a", "s"), new IgnoredParameter("a", null),
        new ConditionallySent { Name = "a", Password = "p", Level = 5 },
        new ConditionallySent { Name = "a", Password = null, Level = 0 },
        new NotSerializedField { Name = "a", Cache = 5 }, new NotSerializedField(),
        new ChosenConstructor("a", 1), new ChosenConstructor(null, 0),
        ChosenHiddenConstructor.Of("a", 1), ChosenHiddenConstructor.Of("", 0),
        new ConvertedMember { Level = Priority.High, Day = DayOfWeek.Sunday }, new ConvertedMember(),
        new ConvertedType("5"), new ConvertedType(""),
        new MemberOfConvertedType(new ConvertedType("5")), new MemberOfConvertedType(null),
        new DefaultValues { Count = 5, Name = "none" },
        new DefaultValues { Count = 0, Name = null },
        new DefaultValues { Count = 1, Name = "" },
        new DefaultValuesWithoutInitialOnes { Count = 5 },
        new DefaultValuesWithoutInitialOnes { Count = 0 },
        new DefaultValuesWithoutInitialOnes { Count = 1 },
        new AlwaysWritten { Count = 0, Name = null }, new AlwaysWritten { Count = 2, Name = "a" },
        new Contract { Name = "a", Value = 1, Other = "o" }, new Contract(),
        new ContractWithPrivateMember("secret", 1), new ContractWithPrivateMember(null, 0),
        new ContractWithIgnored { Name = "a", Other = 1 }, new ContractWithIgnored(),
        new OptIn { Sent = 1, NotSent = 2 }, new OptIn(),
        new AllFields("a", 5), new AllFields(null, 0),
        new PrivateProperty("secret") { Name = "n" }, new PrivateProperty(null) { Name = null },
        new WithCallback { First = "a", Last = "b" }, new WithCallback(),
        new WithSerializingCallback { Name = "a" }, new WithSerializingCallback(),
        new OwnSerialization("a", 5), new OwnSerialization("", 0),
        new ExtensionData { Name = "a", Rest = new Dictionary<string, JToken> { ["x"] = 1 } }, new ExtensionData { Name = "a" },
        new RequiredJson { Name = "a" }, new RequiredJson { Name = "" },
        new ReferenceMember { Inner = new Address("a", "b", null) }, new ReferenceMember(),
        new WithoutTypeNames { Step = new MoveTo(1, 2) }, new WithoutTypeNames(),
        new SystemTextJson { Name = "a", Secret = "s", Count = 5 }, new SystemTextJson(),
        new SystemTextJsonConstructor("a", 1), new SystemTextJsonConstructor("", 0),
        new Old { Name = "a" }, new Old(),
        new Specified { Count = 5, CountSpecified = true }, new Specified { Count = 5, CountSpecified = false }, new Specified(),
        new ByTypeConverter("7"), new ByTypeConverter(""),
        new OrderedMembers { B = 1, A = 2 }, new OrderedMembers(),
        new CamelCase { FirstName = "a" }, new CamelCase(),
    ];
}

public sealed class RenamedMembers
{
    [JsonProperty("n")]
    public string? Name { get; set; } = "initial";

    [JsonProperty(PropertyName = "Name")]
    public int Value { get; set; } = 1;
}

public sealed class RenamedParameter(string? name, int value)
{
    [JsonProperty("n")]
    public string? Name { get; } = name;

    public int Value { get; } = value;
}

public sealed class Ignored : ILikeDotNetty
{
    public string? Name { get; set; }

    [JsonIgnore]
    public string? Secret { get; set; } = "initial";
}

public sealed record IgnoredParameter(string Name, [property: JsonIgnore] string? Secret) : ILikeDotNetty;

public sealed class ConditionallySent : ILikeDotNetty
{
    public string? Name { get; set; }

    public string? Password { get; set; } = "initial";

    public int Level { get; set; } = 1;

    public bool ShouldSerializePassword() => false;

    public bool ShouldSerializeLevel() => Level > 3;
}

public sealed class NotSerializedField : ILikeDotNetty
{
    [NonSerialized]
    public int Cache = 1;

    public string? Name { get; set; }
}

public sealed class ChosenConstructor
{
    public ChosenConstructor()
        : this("default", 1)
    {
    }

    [JsonConstructor]
    public ChosenConstructor(string? name, int value) => (Name, Value) = (name, value);

    public string? Name { get; }

    public int Value { get; }
}

public sealed class ChosenHiddenConstructor
{
    [JsonConstructor]
    private ChosenHiddenConstructor(string name, int value) => (Name, Value) = (name, value);

    public string Name { get; }

    public int Value { get; }

    public static ChosenHiddenConstructor Of(string name, int value) => new(name, value);
}

public sealed class ConvertedMember
{
    [JsonConverter(typeof(StringEnumConverter))]
    public Priority Level { get; set; } = Priority.Low;

    [JsonConverter(typeof(StringEnumConverter))]
    public DayOfWeek Day { get; set; } = DayOfWeek.Monday;
}

[JsonConverter(typeof(Converter))]
public sealed class ConvertedType(string text)
{
    private readonly string _text = text;

    private sealed class Converter : JsonConverter<ConvertedType>
    {
        public override void WriteJson(JsonWriter writer, ConvertedType? value, JsonSerializer serializer) =>
            writer.WriteValue(value!._text);

        public override ConvertedType ReadJson(
            JsonReader reader, Type objectType, ConvertedType? existingValue, bool hasExistingValue, JsonSerializer serializer) =>
            new((string)reader.Value!);
    }
}

public sealed record MemberOfConvertedType(ConvertedType? Member);

public sealed class DefaultValues
{
    [DefaultValue(5)]
    public int Count { get; set; } = 5;

    [DefaultValue("none")]
    public string? Name { get; set; } = "none";
}

public sealed class DefaultValuesWithoutInitialOnes
{
    [DefaultValue(5)]
    public int Count { get; set; }
}

public sealed class AlwaysWritten
{
    [JsonProperty(DefaultValueHandling = DefaultValueHandling.Include)]
    public int Count { get; set; } = 5;

    [JsonProperty(NullValueHandling = NullValueHandling.Include, DefaultValueHandling = DefaultValueHandling.Include)]
    public string? Name { get; set; } = "initial";
}

[DataContract]
public sealed class Contract : ILikeDotNetty
{
    [DataMember(Name = "n", Order = 2)]
    public string? Name { get; set; } = "initial";

    [DataMember(Order = 1)]
    public int Value { get; set; }

    public string? Other { get; set; } = "initial";
}

[DataContract]
public sealed class ContractWithPrivateMember(string? secret, int value)
{
    [DataMember]
    private string? _secret = secret;

    [DataMember]
    private int Value { get; set; } = value;

    public bool Knows(string secret) => _secret == secret && Value > 0;

    public void Forget() => _secret = null;
}

public sealed class ContractWithIgnored : ILikeDotNetty
{
    public string? Name { get; set; }

    [IgnoreDataMember]
    public int Other { get; set; } = 3;
}

[JsonObject(MemberSerialization.OptIn)]
public sealed class OptIn : ILikeDotNetty
{
    [JsonProperty]
    public int Sent { get; set; }

    public int NotSent { get; set; } = 5;
}

[JsonObject(MemberSerialization.Fields)]
public sealed class AllFields(string? name, int count)
{
    private readonly string? _name = name;
    private readonly int _count = count;

    public bool Is(string name) => _name == name && _count > 0;
}

public sealed class PrivateProperty
{
    public PrivateProperty(string? secret) => Secret = secret;

    private PrivateProperty()
    {
    }

    public string? Name { get; set; } = "initial";

    [JsonProperty]
    private string? Secret { get; set; }
}

public sealed class WithCallback : ILikeDotNetty
{
    private string? _full;

    public string? First { get; set; }

    public string? Last { get; set; }

    public string Full => _full ??= $"{First} {Last}";

    [OnDeserialized]
    internal void Complete(StreamingContext context) => _full = $"{First} {Last}";
}

public sealed class WithSerializingCallback : ILikeDotNetty
{
    public string? Name { get; set; }

    public int Writes { get; set; }

    [OnSerializing]
    internal void Count(StreamingContext context) => Writes = 1;
}

[Serializable]
public sealed class OwnSerialization : ISerializable
{
    private readonly int _value;

    public OwnSerialization(string name, int value) => (Name, _value) = (name, value);

    private OwnSerialization(SerializationInfo info, StreamingContext context)
    {
        Name = info.GetString("n")!;
        _value = info.GetInt32("v");
    }

    public string Name { get; }

    public void GetObjectData(SerializationInfo info, StreamingContext context)
    {
        info.AddValue("n", Name);
        info.AddValue("v", _value);
    }
}

public sealed class ExtensionData
{
    public string? Name { get; set; }

    [JsonExtensionData]
    public IDictionary<string, JToken>? Rest { get; set; }
}

public sealed class RequiredJson
{
    [JsonRequired]
    public string? Name { get; set; }
}

public sealed class ReferenceMember
{
    [JsonProperty(IsReference = false)]
    public Address? Inner { get; set; }
}

public sealed class WithoutTypeNames
{
    [JsonProperty(TypeNameHandling = TypeNameHandling.None)]
    public object? Step { get; set; }
}

/// <summary>Akka ignores the attributes of System.Text.Json.</summary>
public sealed class SystemTextJson
{
    [Stj.JsonPropertyName("n")]
    public string? Name { get; set; } = "initial";

    [Stj.JsonIgnore]
    public string? Secret { get; set; } = "initial";

    [Stj.JsonConverter(typeof(Stj.JsonStringEnumConverter))]
    public DayOfWeek Day { get; set; }

    [Stj.JsonInclude]
    public int Count { get; internal set; }
}

[method: Stj.JsonConstructor]
public sealed class SystemTextJsonConstructor(string name, int value)
{
    public string Name { get; } = name;

    [Stj.JsonIgnore(Condition = Stj.JsonIgnoreCondition.WhenWritingDefault)]
    public int Value { get; } = value;
}

[Serializable]
public sealed class Old
{
    public string? Name { get; set; }
}

public sealed class Specified : ILikeDotNetty
{
    public int Count { get; set; } = 1;

    public bool CountSpecified { get; set; }
}

[TypeConverter(typeof(Converter))]
public sealed class ByTypeConverter(string text)
{
    public string Text { get; } = text;

    private sealed class Converter : TypeConverter
    {
        public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) => sourceType == typeof(string);

        public override object ConvertFrom(
            ITypeDescriptorContext? context, System.Globalization.CultureInfo? culture, object value) =>
            new ByTypeConverter((string)value);

        public override object ConvertTo(
            ITypeDescriptorContext? context, System.Globalization.CultureInfo? culture, object? value, Type destinationType) =>
            ((ByTypeConverter)value!).Text;
    }
}

public sealed class OrderedMembers
{
    [JsonProperty(Order = 2)]
    public int A { get; set; }

    [JsonProperty(Order = 1)]
    public int B { get; set; }
}

[JsonObject(NamingStrategyType = typeof(Newtonsoft.Json.Serialization.CamelCaseNamingStrategy))]
public sealed class CamelCase
{
    public string? FirstName { get; set; } = "initial";
}
