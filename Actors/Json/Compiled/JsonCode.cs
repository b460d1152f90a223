using System.Linq.Expressions;

namespace ActorUdp.Json;

/// <summary>
/// Creates the code that writes and reads a value. <see cref="JsonOutput"/> and <see cref="JsonInput"/> have a method for each of
/// the <see cref="SimpleTypes"/>.
/// </summary>
internal static class JsonCode
{
    private static readonly Dictionary<Type, MethodInfo> _writers = typeof(JsonOutput).GetMethods()
        .Where(method => method.Name == nameof(JsonOutput.Write))
        .ToDictionary(method => method.GetParameters()[0].ParameterType);

    private static readonly Dictionary<Type, MethodInfo> _readers = typeof(JsonInput).GetMethods()
        .Where(method => method.DeclaringType == typeof(JsonInput) && method.Name.StartsWith("Read", StringComparison.Ordinal))
        .ToDictionary(method => method.ReturnType);

    /// <summary>Creates the code that writes a value.</summary>
    /// <param name="formats">The formats.</param>
    /// <param name="output">The output.</param>
    /// <param name="value">The value.</param>
    /// <param name="hasNumber">Whether an object gets a number.</param>
    public static Expression Write(JsonFormats formats, Expression output, Expression value, bool hasNumber = true)
    {
        var type = value.Type;
        if (!IsSupported(formats, type))
            return Expression.Call(output, nameof(JsonOutput.Fail), null);
        if (_writers.TryGetValue(type, out var method))
            return Expression.Call(output, method, value);
        if (SimpleTypes.IsLikeLong(type))
        {
            var number = type.IsEnum && Enum.GetUnderlyingType(type) == typeof(ulong) ? typeof(ulong) : typeof(long);
            return Expression.Call(output, _writers[number], Expression.Convert(value, number));
        }
        if (Nullable.GetUnderlyingType(type) is not null)
        {
            return Expression.IfThenElse(
                Expression.Property(value, nameof(Nullable<>.HasValue)),
                Write(formats, output, Expression.Property(value, nameof(Nullable<>.Value))),
                Expression.Call(output, nameof(JsonOutput.WriteNull), null));
        }
        return Expression.Call(
            Expression.Constant(new JsonSlot(formats, type)),
            nameof(JsonSlot.Write),
            null,
            output,
            Expression.Convert(value, typeof(object)),
            Expression.Constant(hasNumber));
    }

    /// <summary>Creates the code that reads a value.</summary>
    public static Expression Read(JsonFormats formats, Expression input, Type type)
    {
        if (!IsSupported(formats, type))
            return Expression.Block(Expression.Call(input, nameof(JsonInput.Fail), null), Expression.Default(type));
        if (_readers.TryGetValue(type, out var method) && type != typeof(object))
            return Expression.Call(input, method);
        if (SimpleTypes.IsLikeLong(type))
            return Expression.ConvertChecked(Expression.Call(input, _readers[typeof(long)]), type);
        if (Nullable.GetUnderlyingType(type) is { } plain)
        {
            return Expression.Condition(
                Expression.Call(input, nameof(JsonInput.TryReadNull), null),
                Expression.Default(type),
                Expression.Convert(Read(formats, input, plain), type));
        }
        Expression slot = Expression.Constant(new JsonSlot(formats, type));
        return type.IsValueType
            ? Expression.Call(slot, nameof(JsonSlot.ReadStruct), [type], input)
            : Expression.Convert(Expression.Call(slot, nameof(JsonSlot.Read), null, input), type);
    }

    /// <summary>
    /// Creates the code that writes the value of a member while a <see cref="JsonPen"/> is lowered. It isn't null.
    /// </summary>
    public static Expression WriteMember(JsonFormats formats, Expression output, Expression pen, Expression value, bool hasNumber)
    {
        var type = DirectTypeOf(formats, value.Type);
        if (type is not null)
        {
            return Expression.Call(
                pen, typeof(JsonPen).GetMethod(nameof(JsonPen.Write), [type])!, Expression.Convert(value, type));
        }
        return Lifted(pen, Write(formats, output, value, hasNumber));
    }

    /// <summary>
    /// Creates the code that reads the value of a member into a variable while a <see cref="JsonScanner"/> is lowered.
    /// </summary>
    public static Expression ReadMember(JsonFormats formats, Expression input, Expression scanner, Expression value)
    {
        var type = DirectTypeOf(formats, value.Type);
        if (type is not null)
        {
            return Expression.Assign(
                value, Expression.ConvertChecked(Expression.Call(scanner, $"Read{type.Name}", null), value.Type));
        }
        return Lifted(scanner, Expression.Assign(value, Read(formats, input, value.Type)));
    }

    /// <summary>Creates the code that lifts a pen or a scanner while other code runs.</summary>
    public static Expression Lifted(Expression tool, Expression code) =>
        Expression.Block(
            Expression.Call(tool, nameof(JsonPen.Lift), null), code, Expression.Call(tool, nameof(JsonPen.Lower), null));

    /// <summary>Creates the code that says whether Akka writes a value, and passes it to a setter.</summary>
    public static Expression HasValue(Expression value)
    {
        Expression nothing = Expression.Default(value.Type);

        // Newtonsoft compares characters with the number 0, and writes all.
        if (value.Type == typeof(char))
            return Expression.Constant(true);
        if (!value.Type.IsValueType)
            return Expression.ReferenceNotEqual(value, nothing);
        if (SimpleTypes.Contain(value.Type))
            return Expression.NotEqual(value, nothing);
        if (Nullable.GetUnderlyingType(value.Type) is not null)
            return Expression.Property(value, nameof(Nullable<>.HasValue));
        var boxed = Expression.Convert(value, typeof(object));
        return Expression.Not(Expression.Call(boxed, nameof(Equals), null, Expression.Convert(nothing, typeof(object))));
    }

    /// <summary>The type as which pens and scanners handle a value; null: they don't.</summary>
    private static Type? DirectTypeOf(JsonFormats formats, Type type)
    {
        if (!IsSupported(formats, type))
            return null;
        var code = Type.GetTypeCode(type);
        if (SimpleTypes.IsLikeLong(type))
            return code == TypeCode.UInt64 ? null : typeof(long);
        return code is TypeCode.String or TypeCode.Int32 or TypeCode.Int64 or TypeCode.Decimal ? type : null;
    }

    private static bool IsSupported(JsonFormats formats, Type type) => formats.ContractOf(type) is not null
        && (Nullable.GetUnderlyingType(type) is not { } plain || IsSimple(formats, plain));

    private static bool IsSimple(JsonFormats formats, Type type) =>
        SimpleTypes.Contain(type) && formats.ContractOf(type) is not null;
}
