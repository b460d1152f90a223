namespace ActorUdp.FastMessages.Contracts;

/// <summary>Describes an enum for a schema.</summary>
internal static class EnumValues
{
    /// <summary>The names with their numbers.</summary>
    public static string Of(Type type) => string.Join(
        ',', Enum.GetNames(type).Order(StringComparer.Ordinal).Select(name => $"{name}={(Enum)Enum.Parse(type, name):D}"));
}
