using System.Linq.Expressions;
using System.Reflection;
using MessagePack;
using MessagePack.Internal;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// The generated code for a <i>flat</i> class: one whose members are all simple values. It handles a whole object in one call, or
/// gives up, and the <see cref="RecordFormatter{T}"/> then begins again. No code of the application has run in that case.
/// Thread-safe.
/// </summary>
/// <param name="TryWrite">Returns the length; 0: it has given up.</param>
/// <param name="TryRead">Returns null if it has given up.</param>
internal sealed record FlatCode<T>(FlatCode<T>.Writer TryWrite, FlatCode<T>.Reader TryRead)
{
    public delegate int Writer(Span<byte> target, T value);

    public delegate T? Reader(ReadOnlySpan<byte> source, out int length);

    /// <summary>Returns null if the type isn't flat.</summary>
    public static FlatCode<T>? Create(ConstructorInfo? constructor, RecordMember[] members)
    {
        if (typeof(T).IsValueType || constructor is null)
            return null;
        var hasShortHeader = members.Length is > 0 and <= MessagePackRange.MaxFixMapCount;
        if (!hasShortHeader || !members.All(IsSimple))
            return null;
        EncodedName[] names = [.. members.Select((member, i) => NameOf(member, i == 0 ? members.Length : null))];
        return new(CreateWrite(members, names), CreateRead(constructor, members, names));
    }

    private static bool IsSimple(RecordMember member) =>
        DirectInput.ReaderOf(member.Type) is not null && TrivialCode.Is((member.Member as PropertyInfo)?.GetMethod, typeof(T));

    // The header of the map is a part of the first name.
    private static EncodedName NameOf(RecordMember member, int? count)
    {
        var name = CodeGenHelpers.GetEncodedStringBytes(member.Name);
        return new(count is null ? name : [(byte)(MessagePackCode.MinFixMap + count), .. name]);
    }

    private static Writer CreateWrite(RecordMember[] members, EncodedName[] names)
    {
        var target = Expression.Parameter(typeof(Span<byte>));
        var output = Expression.Variable(typeof(FlatOutput));
        var value = Expression.Parameter(typeof(T));
        List<Expression> steps = [];
        foreach (var (member, name) in members.Zip(names))
        {
            var type = DirectInput.UnderlyingTypeOf(member.Type);
            var write = typeof(FlatOutput).GetMethod(nameof(FlatOutput.TryWrite), [type])!;
            steps.Add(Expression.Call(output, nameof(FlatOutput.TryWriteName), null, Expression.Constant(name)));
            steps.Add(
                Expression.Call(output, write, Expression.Convert(Expression.MakeMemberAccess(value, member.Member), type)));
        }
        var begin = Expression.Assign(output, Expression.New(typeof(FlatOutput).GetConstructors()[0], target));
        var written = Expression.Property(output, nameof(FlatOutput.Written));
        var length = Expression.Condition(steps.Aggregate(Expression.AndAlso), written, Expression.Constant(0));
        return Expression.Lambda<Writer>(Expression.Block([output], begin, length), target, value).Compile();
    }

    private static Reader CreateRead(ConstructorInfo constructor, RecordMember[] members, EncodedName[] names)
    {
        var source = Expression.Parameter(typeof(ReadOnlySpan<byte>));
        var length = Expression.Parameter(typeof(int).MakeByRefType());
        var input = Expression.Variable(typeof(DirectInput));
        ParameterExpression[] read =
            [.. members.Select(member => Expression.Variable(DirectInput.UnderlyingTypeOf(member.Type)))];
        List<Expression> steps = [];
        for (var i = 0; i < members.Length; i++)
        {
            steps.Add(Expression.Call(input, nameof(DirectInput.TrySkip), null, Expression.Constant(names[i])));
            steps.Add(Expression.Call(input, DirectInput.ReaderOf(members[i].Type)!, read[i]));
        }
        Expression[] values = [.. members.Select((member, i) => Expression.Convert(read[i], member.Type))];
        Expression[] isFound = [.. members.Select(_ => Expression.Constant(true))];
        var create = RecordCreation.Of(typeof(T), constructor, members, values, isFound);
        var begin = Expression.Assign(input, Expression.New(typeof(DirectInput).GetConstructors()[0], source));
        var end = Expression.Assign(length, Expression.Property(input, nameof(DirectInput.Consumed)));
        var body = Expression.Condition(
            steps.Aggregate(Expression.AndAlso), Expression.Block(end, create), Expression.Default(typeof(T)));
        return Expression.Lambda<Reader>(Expression.Block([input, .. read], begin, body), source, length).Compile();
    }
}

/// <summary>Generates the code that creates an object from the values of its members.</summary>
internal static class RecordCreation
{
    /// <param name="type">The type.</param>
    /// <param name="constructor">Null for the default value of a struct.</param>
    /// <param name="members">The members in messages.</param>
    /// <param name="values">Their values.</param>
    /// <param name="isFound">
    /// Whether each is in the message. If not, it keeps the value that the constructor has given it.
    /// </param>
    public static Expression Of(
        Type type, ConstructorInfo? constructor, RecordMember[] members,
        IReadOnlyList<Expression> values, IReadOnlyList<Expression> isFound)
    {
        var result = Expression.Variable(type, "result");
        var created = constructor is null
            ? Expression.New(type)
            : Expression.New(constructor, constructor.GetParameters().Select(Argument));
        var setters = members.Index().Where(member => member.Item.IsSet).Select(member => Expression.IfThen(
            IsCalled(member.Index),
            Expression.Assign(Expression.MakeMemberAccess(result, member.Item.Member), values[member.Index])));
        return Expression.Block([result], [Expression.Assign(result, created), .. setters, result]);

        // As with JSON, only a setter that does nothing but store gets a zero.
        Expression IsCalled(int i) =>
            members[i].HasPlainSetter ? isFound[i] : Expression.AndAlso(isFound[i], JsonCode.HasValue(values[i]));

        Expression Argument(ParameterInfo parameter) =>
            Expression.Convert(
                values[Array.FindIndex(members, member => member.Parameter == parameter.Position)], parameter.ParameterType);
    }
}
