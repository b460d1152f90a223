using System.Runtime.CompilerServices;

namespace ActorUdp.Json;

/// <summary>The types whose JSON is a text, a number or a truth value. Thread-safe.</summary>
internal static class SimpleTypes
{
    private static readonly HashSet<Type> _others =
    [
        typeof(string), typeof(bool), typeof(char), typeof(int), typeof(long), typeof(ulong), typeof(float), typeof(double),
        typeof(decimal), typeof(int?), typeof(float?), typeof(decimal?), typeof(Guid), typeof(TimeSpan), typeof(DateTime),
        typeof(DateTimeOffset),
    ];

    /// <summary>Whether compiled code has a format of its own for a type, which isn't that of an object.</summary>
    public static bool Contain(Type type) => _others.Contains(type) || IsLikeLong(type);

    public static bool IsLikeLong(Type type) => type.IsEnum || Type.GetTypeCode(type)
        is TypeCode.SByte or TypeCode.Byte or TypeCode.Int16 or TypeCode.UInt16 or TypeCode.UInt32;

    /// <summary>Whether Akka's reader gives a simple value its own type in a member of type <c>object</c>.</summary>
    public static bool KeepsTypeAsObject(object value) => value switch
    {
        string text => !MayBeDate(text),
        double number => double.IsFinite(number),
        _ => value is int or long or bool or decimal or float or DateTime or byte[],
    };

    /// <summary>Newtonsoft reads a text that looks like a date as one, unless it knows the type.</summary>
    public static bool MayBeDate(string text) =>
        text is [>= '0' and <= '9', _, _, _, '-', _, _, '-', _, _, 'T', ..] or ['/', 'D', 'a', 't', 'e', '(', ..];

    /// <summary>Returns the value with which a field begins: 0, <c>false</c>, <c>null</c>, or a struct of those.</summary>
    public static object? ZeroOf(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? RuntimeHelpers.GetUninitializedObject(type) : null;

    /// <summary>Whether a value is <see cref="ZeroOf"/> its declared type. It calls no <c>Equals</c>.</summary>
    public static bool IsZero(object? value, Type declared) => value is null || RuntimeHelpers.Equals(value, ZeroOf(declared));
}
