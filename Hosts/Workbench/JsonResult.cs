using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace ActorUdp.Workbench;

/// <summary>Turns records and anonymous objects into the results of <c>--json</c>.</summary>
internal static class JsonResult
{
    private static readonly JsonSerializerOptions _options = new(JsonSerializerDefaults.Web) { Converters = { new Rounding() } };

    /// <summary>Keys begin with a small letter. Fractions are rounded to six digits.</summary>
    public static JsonObject Of(object result) => JsonSerializer.SerializeToNode(result, _options)!.AsObject();

    /// <summary>Splits a key into words, for people.</summary>
    public static string WordsOf(string key) => JsonNamingPolicy.SnakeCaseLower.ConvertName(key).Replace('_', ' ');

    private sealed class Rounding : JsonConverter<double>
    {
        public override double Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetDouble();

        public override void Write(Utf8JsonWriter writer, double value, JsonSerializerOptions options) => writer.WriteNumberValue(
            double.IsFinite(value) ? Math.Round(value, (int)Math.Clamp(6 - Math.Log10(Math.Abs(value)), 0, 12)) : 0);
    }
}
