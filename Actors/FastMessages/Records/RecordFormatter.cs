using System.Linq.Expressions;
using System.Reflection;
using MessagePack;
using MessagePack.Formatters;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// Writes an object as a map from the names of its members to their values, as an <see cref="InnerMessage"/> if its type is
/// derived, or as the number of an earlier object. The code is generated once for each type. Thread-safe.
/// </summary>
/// <typeparam name="T">A type that has a <see cref="RecordShape"/>.</typeparam>
internal sealed class RecordFormatter<T> : IMessagePackFormatter<T?>, IPrepared
{
    private static readonly ParameterExpression _writer =
        Expression.Parameter(typeof(MessagePackWriter).MakeByRefType(), "writer");
    private static readonly ParameterExpression _reader =
        Expression.Parameter(typeof(MessagePackReader).MakeByRefType(), "reader");
    private static readonly ParameterExpression _options = Expression.Parameter(typeof(MessagePackSerializerOptions), "options");

    private readonly bool _mayBeDerived = !typeof(T).IsValueType && !typeof(T).IsSealed;
    private readonly Lock _preparing = new();
    private RecordMember[] _members = [];
    private Write _write = null!;
    private Read _read = null!;
    private Lazy<FlatCode<T>?> _flat = null!;

    private delegate void Write(ref MessagePackWriter writer, T value, MessagePackSerializerOptions options);

    private delegate T Read(ref MessagePackReader reader, MessagePackSerializerOptions options);

    /// <summary>For the items of lists; null if the type isn't flat.</summary>
    public FlatCode<T>? Flat => _flat.Value;

    /// <inheritdoc/>
    public void Serialize(ref MessagePackWriter writer, T? value, MessagePackSerializerOptions options)
    {
        var state = (RecordOptions)options;
        if (value is null)
        {
            writer.WriteNil();
        }
        else if (typeof(T).IsValueType)
        {
            _write(ref writer, value, options);
        }
        else if (_mayBeDerived && value.GetType() != typeof(T))
        {
            InnerMessage.Write(ref writer, value, typeof(T), options);
        }
        else if (state.TryEnter(ref writer, value))
        {
            _write(ref writer, value, options);
            state.Leave(value);
        }
        if (state.Problem is not null && value is not null)
            state.Locate(value, _members);
    }

    /// <inheritdoc/>
    public T? Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options)
    {
        if (typeof(T).IsValueType)
            return _read(ref reader, options);
        if (reader.TryReadNil())
            return default;
        var state = (RecordOptions)options;
        if (reader.NextMessagePackType == MessagePackType.Integer)
            return (T)state.Find(reader.ReadInt32());
        if (_mayBeDerived && reader.NextMessagePackType == MessagePackType.Array)
            return InnerMessage.Read<T>(ref reader, options);
        options.Security.DepthStep(ref reader);
        var value = _read(ref reader, options);
        reader.Depth--;
        state.Remember(value!);
        return value;
    }

    /// <inheritdoc/>
    public void Prepare()
    {
        // Each thread that sends the first message would generate the same code.
        lock (_preparing)
        {
            if (_read is null)
                Generate();
        }
    }

    private static Write CreateWrite(RecordMember[] members, MemberNames names)
    {
        var value = Expression.Parameter(typeof(T), "value");
        List<Expression> body =
            [Expression.Call(_writer, nameof(MessagePackWriter.WriteMapHeader), null, Expression.Constant(members.Length))];
        for (var i = 0; i < members.Length; i++)
        {
            Expression member = Expression.MakeMemberAccess(value, members[i].Member);
            body.Add(Expression.Call(
                typeof(DirectOutput), nameof(DirectOutput.WriteName), null, _writer, Expression.Constant(names[i])));
            body.Add(WriteValue(member));
        }
        return Expression.Lambda<Write>(Expression.Block(body), _writer, value, _options).Compile();
    }

    private static MethodCallExpression WriteValue(Expression value)
    {
        if (value.Type == typeof(string))
            return Expression.Call(typeof(TextFormatter), nameof(TextFormatter.Write), null, _writer, value, _options);
        if (value.Type.IsEnum)
            return WriteValue(Expression.Convert(value, Enum.GetUnderlyingType(value.Type)));
        if (value.Type == typeof(decimal) || value.Type == typeof(Guid))
            return Expression.Call(typeof(DirectOutput), nameof(DirectOutput.WriteMemory), [value.Type], _writer, value);
        return Primitive(nameof(MessagePackWriter.Write), value.Type) is { } write
            ? Expression.Call(_writer, write, value)
            : Expression.Call(FormatterOf(value.Type), "Serialize", null, _writer, value, _options);
    }

    private static Read CreateRead(ConstructorInfo? constructor, RecordMember[] members, MemberNames names)
    {
        var left = Expression.Variable(typeof(int), "left");
        var index = Expression.Variable(typeof(int), "index");
        ParameterExpression[] values = [.. members.Select(member => Expression.Variable(member.Type, member.Member.Name))];
        ParameterExpression[] found = [.. members.Select(member => Expression.Variable(typeof(bool)))];
        SwitchCase[] cases = [.. members.Select((member, i) => Expression.SwitchCase(
            Expression.Block(
                typeof(void),
                Expression.Assign(values[i], ReadValue(member.Type)),
                Expression.Assign(found[i], Expression.Constant(true))),
            Expression.Constant(i)))];
        var end = Expression.Label();
        Expression next = Expression.Block(
            Expression.IfThen(
                Expression.LessThan(Expression.PreDecrementAssign(left), Expression.Constant(0)), Expression.Break(end)),
            Expression.Assign(index, Expression.Call(Expression.Constant(names), nameof(MemberNames.Read), null, _reader, index)),
            cases.Length == 0
                ? Expression.Call(_reader, nameof(MessagePackReader.Skip), null)
                : Expression.Switch(
                    typeof(void), index, Expression.Call(_reader, nameof(MessagePackReader.Skip), null), null, cases));

        List<Expression> body =
        [
            Expression.Assign(left, Expression.Call(Expression.Constant(names), nameof(MemberNames.ReadHeader), null, _reader)),
            Expression.Assign(index, Expression.Constant(-1)),
            ReadInOrder(names, left, values, found),
            Expression.Loop(next, end),
            RecordCreation.Of(typeof(T), constructor, members, values, found),
        ];
        return Expression.Lambda<Read>(Expression.Block([left, index, .. values, .. found], body), _reader, _options).Compile();
    }

    /// <summary>
    /// Reads members for as long as they are in this version's order. The loop behind it reads those that are left.
    /// </summary>
    private static BlockExpression ReadInOrder(
        MemberNames names, ParameterExpression left, ParameterExpression[] values, ParameterExpression[] found)
    {
        var input = Expression.Variable(typeof(DirectInput), "input");
        var end = Expression.Label();
        Expression takeOver = Expression.Assign(
            input, Expression.Call(typeof(DirectInput), nameof(DirectInput.TakeOver), null, _reader, _options));
        Expression handBack = Expression.Call(input, nameof(DirectInput.HandBack), null, _reader);
        List<Expression> body = [takeOver];
        foreach (var (i, value) in values.Index())
        {
            Expression isNext = Expression.AndAlso(
                Expression.GreaterThan(left, Expression.Constant(0)),
                Expression.Call(input, nameof(DirectInput.TrySkip), null, Expression.Constant(names[i])));
            Expression byReader = Expression.Block(handBack, Expression.Assign(value, ReadValue(value.Type)), takeOver);
            body.Add(Expression.IfThen(Expression.Not(isNext), Expression.Goto(end)));
            body.Add(ReadDirectly(input, value, byReader));
            body.Add(Expression.Assign(found[i], Expression.Constant(true)));
            body.Add(Expression.PreDecrementAssign(left));
        }
        return Expression.Block([input], [.. body, Expression.Label(end), handBack]);
    }

    private static Expression ReadDirectly(Expression input, Expression value, Expression otherwise)
    {
        if (DirectInput.ReaderOf(value.Type) is not { } method)
            return otherwise;
        var read = Expression.Variable(DirectInput.UnderlyingTypeOf(value.Type));
        Expression take = Expression.Assign(value, Expression.Convert(read, value.Type));
        return Expression.Block([read], Expression.IfThenElse(Expression.Call(input, method, read), take, otherwise));
    }

    private static Expression ReadValue(Type type) => type == typeof(string)
        ? Expression.Call(_reader, nameof(MessagePackReader.ReadString), null)
        : Primitive(nameof(MessagePackWriter.Write), type) is not null
            ? Expression.Call(_reader, $"Read{type.Name}", null)
            : Expression.Call(FormatterOf(type), "Deserialize", null, _reader, _options);

    /// <summary>The method of the writer for a value. The reader has one for the same types.</summary>
    private static MethodInfo? Primitive(string name, Type type) =>
        type.IsPrimitive || type == typeof(string) ? typeof(MessagePackWriter).GetMethod(name, [type]) : null;

    private static ConstantExpression FormatterOf(Type type) =>
        Expression.Constant(RecordResolver.FormatterOf(type), typeof(IMessagePackFormatter<>).MakeGenericType(type));

    private void Generate()
    {
        var shape = RecordShape.Of(typeof(T));
        RecordMember[] members = [.. shape.Members.Where(member => member.IsWritten)];
        var names = new MemberNames(members.Select(member => member.Name));
        (_members, _write) = (members, CreateWrite(members, names));
        _flat = new(() => FlatCode<T>.Create(shape.Constructor, members));
        _read = CreateRead(shape.Constructor, members, names);
    }
}
