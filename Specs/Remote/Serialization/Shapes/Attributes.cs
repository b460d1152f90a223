using System.ComponentModel;
using System.Runtime.Serialization;
using Newtonsoft.Json;

namespace ActorUdp.Specs.Remote.Json;

// Attributes.
public sealed class Defaulted
{
    [DefaultValue(5)]
    public int Number { get; set; } = 5;

    [JsonProperty(DefaultValueHandling = DefaultValueHandling.Populate), DefaultValue("x")]
    public string? Text { get; set; }
}

public sealed class Ordered
{
    [JsonProperty(Order = 2)]
    public int First { get; set; }

    [JsonProperty(Order = 1)]
    public int Second { get; set; }

    [JsonProperty("third")]
    public string? Third { get; private set; } = "x";

    [JsonProperty("Third")]
    public string? Fourth { get; private set; } = "y";
}

public sealed class Needed
{
    [JsonRequired]
    public string? Text { get; set; }

    [JsonProperty(NullValueHandling = NullValueHandling.Include)]
    public string? Null { get; set; } = "x";
}

[JsonObject(MemberSerialization.OptIn)]
public sealed class OptIn
{
    [JsonProperty]
    private readonly int _field = 5;

    [JsonProperty]
    public string? Text { get; private set; }

    public int Field => _field;
}

[JsonObject(MemberSerialization.Fields)]
public sealed class FieldsOnly(int number)
{
    private readonly int _number = number;

    public int Number => _number;
}

[Serializable]
public sealed class Old
{
    private int _number = 5;

    [NonSerialized]
    private int _lost = 6;

    public int Number
    {
        get => _number + _lost;
        set => _number = value;
    }
}

[DataContract]
public sealed record DataRecord([property: DataMember] string? Name, [property: DataMember(Name = "n")] int Number, int Lost = 3);

[JsonObject(ItemNullValueHandling = NullValueHandling.Include)]
public sealed class WithNulls
{
    public string? Text { get; set; } = "x";
}

[JsonObject(IsReference = false)]
public sealed record NoReference(string? Text, Line? Line);

[JsonObject(NamingStrategyType = typeof(Newtonsoft.Json.Serialization.SnakeCaseNamingStrategy))]
public sealed record Snake(string? FirstName, int SomeNumber, [property: JsonProperty("Own")] string? OtherName);

[TypeConverter(typeof(GuidConverter))]
public sealed record Converted(string? Text);

public sealed record Parameters(
    [JsonProperty("b")] string? A, [JsonProperty(Required = Required.AllowNull)] string? B, [property: JsonProperty("d")] int C);

public sealed class Conditional
{
    public string? Text { get; set; }

    public bool TextSpecified { get; set; } = true;

    public int Number { get; set; }

    public bool ShouldSerializeNumber() => Number > 0;
}
