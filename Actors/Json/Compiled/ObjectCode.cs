using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Akka.Util;

namespace ActorUdp.Json;

/// <summary>Creates the code that writes and reads the members of a class.</summary>
internal static class ObjectCode
{
    /// <summary>
    /// Creates the code that writes an object with a number, and with all members that don't have their default value.
    /// </summary>
    public static Action<JsonOutput, object, int> Write(
        JsonFormats formats, JsonObjectContract contract, byte[] name, List<JsonMember> members)
    {
        var output = Expression.Parameter(typeof(JsonOutput));
        var boxed = Expression.Parameter(typeof(object));
        var instance = Expression.Variable(contract.UnderlyingType);
        var end = Expression.Label();
        var number = Expression.Parameter(typeof(int));
        var pen = Expression.Variable(typeof(JsonPen));
        var room = name.Length + JsonPen.RoomOfValue + members.Sum(member => member.Name.Length + JsonPen.RoomOfValue);
        List<Expression> code =
        [
            Expression.Assign(instance, Expression.Convert(boxed, contract.UnderlyingType)),
            Expression.Assign(pen, Expression.New(typeof(JsonPen).GetConstructors()[0], output, Expression.Constant(room))),
            Expression.Call(pen, nameof(JsonPen.Lower), null),
            Expression.Call(pen, nameof(JsonPen.WriteHead), null, number),
            JsonPen.Write(pen, name),
        ];
        foreach (var member in members.Where(member => member.Contract.Readable))
        {
            // Newtonsoft gives objects no number if it can't read them again.
            var hasNumber = member.Contract.Writable || contract.CreatorParameters.Contains(member.Contract.PropertyName!);
            var value = Expression.Variable(member.Type);
            var get = member.Get(instance);
            if (!member.HasTrivialGetter)
            {
                Expression getter = Expression.Constant(RecordedGetter.Of(member.Contract));
                get = Expression.Convert(Expression.Call(output, nameof(JsonOutput.Get), null, getter, boxed), member.Type);
                code.Add(Expression.IfThen(Expression.Property(output, nameof(JsonOutput.HasFailed)), Expression.Return(end)));
            }
            code.Add(Expression.Block(
                [value],
                Expression.Assign(value, get),
                Expression.IfThenElse(
                    JsonCode.HasValue(value),
                    Expression.Block(
                        OnWritten(output, member),
                        JsonPen.Write(pen, member.Name),
                        JsonCode.WriteMember(formats, output, pen, value, hasNumber)),
                    OnOmitted(output, pen, member))));
        }
        code.Add(JsonPen.Write(pen, "}"u8.ToArray()));
        code.Add(Expression.Call(pen, nameof(JsonPen.Lift), null));
        code.Add(Expression.Label(end));
        return Expression.Lambda<Action<JsonOutput, object, int>>(Expression.Block([instance, pen], code), output, boxed, number)
            .Compile();
    }

    /// <summary>Creates the code that reads an object. Returns null if only Newtonsoft can create it.</summary>
    public static Func<JsonInput, int, object?>? Read(
        JsonFormats formats, JsonObjectContract contract, ObjectRules rules, List<JsonMember> members)
    {
        // Some versions of Newtonsoft call a struct's constructor without parameters, and some don't.
        var constructor = rules.Type.IsValueType && !rules.UsesParameters ? null : rules.Constructor;
        var parameters = constructor?.GetParameters() ?? [];
        var isPlain = TrivialCode.Is(constructor, contract.UnderlyingType);
        var canBeCreated = constructor is not null || IsEmptyStruct(contract.UnderlyingType);
        if (!canBeCreated || TrivialCode.HasFinalizer(contract.UnderlyingType))
            return null;

        // What Akka restores from a surrogate has a type, which must be checked. So a surrogate is never a placeholder.
        var isSurrogate = typeof(ISurrogate).IsAssignableFrom(contract.UnderlyingType);
        var runsNoCode = isPlain && members.All(member => member.HasTrivialSetter && member.HasTrivialComparison);
        if (isSurrogate && !runsNoCode)
            return null;
        if (!Fits(formats, contract, parameters, members))
            return null;
        var input = Expression.Parameter(typeof(JsonInput));
        var number = Expression.Parameter(typeof(int));
        var instance = Expression.Variable(contract.UnderlyingType);
        ParameterExpression[] values = [.. members.Select(member => Expression.Variable(member.Type))];
        ParameterExpression[] isRead = [.. members.Select(_ => Expression.Variable(typeof(bool)))];
        ParameterExpression[] isZero = [.. members.Select(_ => Expression.Variable(typeof(bool)))];
        Expression[] arguments = [.. parameters.Select((parameter, i) =>
            members.FindIndex(member => member.Parameter == i) is >= 0 and var from
                ? (Expression)values[from]
                : Expression.Default(parameter.ParameterType))];

        Expression create = constructor is null ? Expression.Default(instance.Type) : Expression.New(constructor, arguments);
        create = Expression.Assign(instance, Expression.Condition(RunsCode(isPlain), create, Placeholder(instance.Type)));

        // An object whose constructor has no parameters is created first, because its members can refer to it.
        var isFirst = parameters.Length == 0;
        Expression remember = Expression.Call(input, nameof(JsonInput.Remember), null, number, Boxed(instance));
        var done = remember;
        if (isFirst && !instance.Type.IsValueType)
        {
            create = Expression.Block(create, remember);
            done = Boxed(instance);
        }
        var loop = ReadMembers(contract, members, input, ReadValue, ReadZero);
        var setters = members.Index().Where(one => one.Item.Parameter < 0).Select(one => SetLater(one.Item, one.Index));
        var stores = members.Index().Where(one => one.Item.Added?.Stored is not null).Select(one => Expression.IfThen(
            Expression.AndAlso(Expression.OrElse(isRead[one.Index], isZero[one.Index]), RunsCode(isPlain: true)),
            StoreField(one.Item, input, instance, values[one.Index])));
        var result = Expression.Label(typeof(object));
        Expression stop = Expression.IfThen(
            Expression.Property(input, nameof(JsonInput.HasFailed)),
            Expression.Return(result, Expression.Constant(null)));
        Expression[] code = isFirst
            ? [create, loop, .. stores]
            : [loop, stop, create, CheckArguments(formats, rules, input), .. setters, .. stores];
        var body = Expression.Block([instance, .. values, .. isRead, .. isZero], [.. code, Expression.Label(result, done)]);
        return Expression.Lambda<Func<JsonInput, int, object?>>(body, input, number).Compile();

        Expression ReadValue(Expression scanner, int i)
        {
            var member = members[i];
            var read = JsonCode.ReadMember(formats, input, scanner, values[i]);
            var isSimple = SimpleTypes.Contain(Nullable.GetUnderlyingType(member.Type) ?? member.Type);
            var isSkipped = isFirst && !member.Contract.Writable && !isSimple;
            var byAkka = isSkipped ? JsonCode.Lifted(scanner, Expression.Call(input, nameof(JsonInput.SkipValue), null)) : read;
            if (member.Added?.Stored is not null)
                return ReadStored(input, isRead[i], read, byAkka, isSkipped: isFirst);
            return isFirst
                ? Expression.Block(CheckGetter(scanner, member), byAkka, Set(member, i))
                : Expression.Block(read, Expression.Assign(isRead[i], Expression.Constant(true)));
        }

        Expression ReadZero(int i) => Expression.Block(
            Expression.Assign(isZero[i], Expression.Property(input, nameof(JsonInput.IsMarked))),
            isFirst ? SetZero(members[i], i) : Expression.Empty());

        Expression SetLater(JsonMember member, int i) =>
            Expression.Block(Expression.IfThen(isRead[i], Set(member, i)), SetZero(member, i));

        Expression SetZero(JsonMember member, int i) => member.Added is not { TakesZero: true, Stored: null }
            ? Expression.Empty()
            : Expression.IfThen(Expression.AndAlso(isZero[i], RunsCode(isPlain: true)), Store(member, instance, values[i]));

        Expression RunsCode(bool isPlain) => isPlain && isSurrogate
            ? Expression.Constant(true)
            : Expression.Call(input, nameof(JsonInput.TryRunCode), null, Expression.Constant(isPlain));

        Expression CheckGetter(Expression scanner, JsonMember member) => member.IsReadBeforeSet
            ? JsonCode.Lifted(scanner, Expression.IfThen(
                Expression.AndAlso(Expression.Not(Expression.Property(input, nameof(JsonInput.IsAtNull))), RunsCode(false)),
                Expression.Call(
                    Expression.Constant(member.Contract.ValueProvider), nameof(IValueProvider.GetValue), null, instance)))
            : Expression.Empty();

        // Akka's reader doesn't set default values.
        Expression Set(JsonMember member, int i) => !member.Contract.Writable ? Expression.Empty() : Expression.IfThen(
            Expression.AndAlso(
                Expression.AndAlso(RunsCode(member.HasTrivialComparison), JsonCode.HasValue(values[i])),
                RunsCode(member.HasTrivialSetter)),
            Store(member, instance, values[i]));
    }

    /// <summary>Creates the code that tells the output if a member that is written needs the mark.</summary>
    private static Expression OnWritten(Expression output, JsonMember member) =>
        member.Added is { Stored: not null } added ? TryAdd(output, added) : Expression.Empty();

    /// <summary>Creates the code that names a zero that Akka leaves out.</summary>
    private static Expression OnOmitted(Expression output, Expression pen, JsonMember member) =>
        member.Added is { WritesZero: true } added
            ? Expression.IfThen(TryAdd(output, added), JsonPen.Write(pen, member.Zero!))
            : Expression.Empty();

    private static MethodCallExpression TryAdd(Expression output, AddedMember member) =>
        Expression.Call(output, nameof(JsonOutput.TryAdd), null, Expression.Constant(member.Name));

    /// <summary>Creates the code that reads the value of a readonly field, and finds out whether it may be stored.</summary>
    private static ConditionalExpression ReadStored(
        Expression input, Expression mayStore, Expression read, Expression byAkka, bool isSkipped)
    {
        var stored = Expression.Property(input, nameof(JsonInput.Stored));
        var outer = Expression.Variable(typeof(StoredValues.Place));
        return Expression.IfThenElse(Expression.ReferenceEqual(stored, Expression.Constant(null)), byAkka, Expression.Block(
            [outer],
            Expression.Assign(outer, Expression.Call(stored, nameof(StoredValues.Begin), null, Expression.Constant(isSkipped))),
            read,
            Expression.Assign(mayStore, Expression.Call(stored, nameof(StoredValues.End), null, outer))));
    }

    private static ConditionalExpression StoreField(JsonMember member, Expression input, Expression instance, Expression value)
    {
        var store = Expression.Call(
            Expression.Constant(member.Added), nameof(AddedMember.Store), null, Boxed(instance), Boxed(value));
        return Expression.IfThen(
            Expression.ReferenceNotEqual(Expression.Property(input, nameof(JsonInput.Stored)), Expression.Constant(null)),
            Expression.Assign(instance, Expression.Convert(store, instance.Type)));
    }

    /// <summary>Only Newtonsoft's contracts find out whether a constructor has changed a value for a readonly field.</summary>
    private static Expression CheckArguments(JsonFormats formats, ObjectRules rules, Expression input) =>
        rules.MayChangeArguments && formats.Plain.IsPlain(rules.Type)
            ? Expression.Call(input, nameof(JsonInput.FailIfStored), null)
            : Expression.Empty();

    /// <summary>
    /// Creates the code that reads members until the object ends. Akka writes them in the order of the contract.
    /// </summary>
    /// <param name="contract">The contract.</param>
    /// <param name="members">Its members.</param>
    /// <param name="input">The input.</param>
    /// <param name="readValue">
    /// Gets the scanner and the index of a member, and creates the code for what follows its name.
    /// </param>
    /// <param name="readZero">Gets the index of a member, and creates the code for when it is named as zero.</param>
    private static BlockExpression ReadMembers(
        JsonObjectContract contract, List<JsonMember> members, Expression input,
        Func<Expression, int, Expression> readValue, Func<int, Expression> readZero)
    {
        var scanner = Expression.Variable(typeof(JsonScanner));
        var last = Expression.Variable(typeof(int));
        var end = Expression.Label();
        List<Expression> round = [Expression.Call(scanner, nameof(JsonScanner.Lower), null)];
        foreach (var (i, member) in members.Index())
        {
            Expression index = Expression.Constant(i);
            round.Add(IfNext(member.Name, readValue(scanner, i)));
            if (member.Zero is { } zero)
                round.Add(IfNext(zero, readZero(i)));

            Expression IfNext(byte[] text, Expression then) => Expression.IfThen(
                Expression.AndAlso(Expression.LessThan(last, index), JsonScanner.TrySkip(scanner, text)),
                Expression.Block(then, Expression.Assign(last, index)));
        }
        round.Add(Expression.Call(scanner, nameof(JsonScanner.Lift), null));
        round.Add(Expression.IfThen(Expression.Call(input, nameof(JsonInput.TryEndObject), null), Expression.Break(end)));
        Expression isSkipped = Expression.Call(
            Expression.Constant(new MemberNames(contract)), nameof(MemberNames.TrySkipUnknown), null, input);
        round.Add(Expression.IfThen(Expression.Not(isSkipped), Expression.Break(end)));
        return Expression.Block(
            [scanner, last],
            Expression.Assign(scanner, Expression.New(typeof(JsonScanner).GetConstructors()[0], input)),
            Expression.Assign(last, Expression.Constant(-1)),
            Expression.Loop(Expression.Block(round), end));
    }

    private static Expression Store(JsonMember member, Expression instance, Expression value)
    {
        Expression provider = Expression.Constant(member.Contract.ValueProvider);
        Expression newtonsofts = Expression.Call(provider, nameof(IValueProvider.SetValue), null, Boxed(instance), Boxed(value));
        if (!member.HasTrivialSetter)
            return newtonsofts;
        if (member.IsOnlyStored)
            return member.Set(instance, value);

        // If a trivial setter refuses a value, it runs again, so that the exception is Newtonsoft's.
        return Expression.TryCatch(
            Expression.Block(typeof(void), member.Set(instance, value)),
            Expression.Catch(typeof(Exception), Expression.Block(newtonsofts, Expression.Rethrow())));
    }

    /// <summary>An object whose constructor didn't run. It only has the right type, and is never changed.</summary>
    private static Expression Placeholder(Type type) =>
        type.IsValueType ? Expression.Default(type) : Expression.Constant(RuntimeHelpers.GetUninitializedObject(type), type);

    private static Expression Boxed(Expression value) => Expression.Convert(value, typeof(object));

    /// <summary>Whether a struct has no initial values. Some versions of Newtonsoft use those of others, some don't.</summary>
    private static bool IsEmptyStruct(Type type) => type.IsValueType && type.GetConstructor([]) is null;

    private static bool Fits(
        JsonFormats formats, JsonObjectContract contract, ParameterInfo[] parameters, List<JsonMember> members)
    {
        // The provider would set the member of a copy.
        if (contract.UnderlyingType.IsValueType && members.Any(member => member.IsReadBeforeSet || !member.HasTrivialSetter))
            return false;
        if (parameters.Length == 0)
            return members.All(member => member.Parameter < 0);
        if (parameters.Length != contract.CreatorParameters.Count || !contract.CreatorParameters.All(JsonMember.IsStandard))
            return false;
        return members.All(member => member.Parameter < 0 ? CanBeSetLater(member) : IsArgument(member));

        bool CanBeSetLater(JsonMember member) =>
            member.Type != typeof(char) && (member.Contract.Writable || !IsCollection(formats, member.Type));

        bool IsArgument(JsonMember member) => parameters[member.Parameter].ParameterType == member.Type
            && members.Count(other => other.Parameter == member.Parameter) == 1;
    }

    /// <summary>Newtonsoft adds items to collections that the constructor has created.</summary>
    private static bool IsCollection(JsonFormats formats, Type type) =>
        formats.ContractOf(type) is not (JsonObjectContract or JsonPrimitiveContract or JsonStringContract);
}
