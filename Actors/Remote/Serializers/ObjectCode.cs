using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Util;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>Creates the code that writes and reads the members of a class.</summary>
internal static class ObjectCode
{
    private const BindingFlags All = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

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
        var shape = ObjectShape.Of(contract);
        if (shape.Hidden is not null)
            code.Add(Expression.Call(output, nameof(JsonOutput.OnPossibleLoss), null));
        foreach (var member in members.Where(member => member.Contract.Readable))
        {
            var restored = shape.Named(member.Contract.PropertyName)!;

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
                    HasValue(value),
                    Expression.Block(
                        OnWritten(output, restored),
                        JsonPen.Write(pen, member.Name),
                        JsonCode.WriteMember(formats, output, pen, value, hasNumber)),
                    OnOmitted(output, restored, value))));
        }
        code.Add(JsonPen.Write(pen, "}"u8.ToArray()));
        code.Add(Expression.Call(pen, nameof(JsonPen.Lift), null));
        code.Add(Expression.Label(end));
        return Expression.Lambda<Action<JsonOutput, object, int>>(Expression.Block([instance, pen], code), output, boxed, number)
            .Compile();
    }

    /// <summary>Creates the code that reads an object. Returns null if only Newtonsoft can create it.</summary>
    public static Func<JsonInput, int, object?>? Read(JsonFormats formats, JsonObjectContract contract, List<JsonMember> members)
    {
        var constructor = FindConstructor(contract);
        var parameters = constructor?.GetParameters() ?? [];
        var creator = contract.OverrideCreator?.Target as ExactCreator;
        var isPlain = creator is null && TrivialCode.Is(constructor, contract.UnderlyingType);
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
        Expression[] arguments = [.. parameters.Select((parameter, i) =>
            members.FindIndex(member => member.Parameter == i) is >= 0 and var from
                ? (Expression)values[from]
                : Expression.Default(parameter.ParameterType))];

        var create = New(instance.Type, constructor, creator, arguments);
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
        var loop = ReadMembers(contract, members, input, (scanner, i) =>
        {
            var member = members[i];
            var isSimple = JsonCode.IsSimple(Nullable.GetUnderlyingType(member.Type) ?? member.Type);
            var isSkipped = isFirst && !member.Contract.Writable;
            if (isSkipped && !isSimple)
                return JsonCode.Lifted(scanner, Expression.Call(input, nameof(JsonInput.SkipValue), null));
            var read = JsonCode.ReadMember(formats, input, scanner, values[i]);
            return isFirst
                ? Expression.Block(CheckGetter(scanner, member), read, Set(member, i))
                : Expression.Block(read, Expression.Assign(isRead[i], Expression.Constant(true)));
        });
        Expression[] setters = [.. members.Select((member, i) =>
            member.Parameter < 0 ? Expression.IfThen(isRead[i], Set(member, i)) : (Expression)Expression.Empty())];
        var result = Expression.Label(typeof(object));
        Expression stop = Expression.IfThen(
            Expression.Property(input, nameof(JsonInput.HasFailed)),
            Expression.Return(result, Expression.Constant(null)));
        Expression[] code = isFirst ? [create, loop] : [loop, stop, create, .. setters];
        Expression body = Expression.Block([instance, .. values, .. isRead], [.. code, Expression.Label(result, done)]);
        return Expression.Lambda<Func<JsonInput, int, object?>>(body, input, number).Compile();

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
                Expression.AndAlso(RunsCode(member.HasTrivialComparison), IsSet(member, values[i])),
                RunsCode(member.HasTrivialSetter)),
            Store(member, instance, values[i]));

        Expression IsSet(JsonMember member, Expression value)
        {
            var setsDefault = formats.AreExact && member.Contract.DefaultValueHandling != DefaultValueHandling.Ignore;
            var isNeverNull = value.Type.IsValueType && Nullable.GetUnderlyingType(value.Type) is null;
            var isNeverLeftOut = isNeverNull || value.Type == typeof(ZeroMember);
            return setsDefault && isNeverLeftOut ? Expression.Constant(true) : HasValue(value);
        }
    }

    /// <summary>Creates the code that tells the output whether Akka's reader restores a member that is written.</summary>
    private static Expression OnWritten(Expression output, MemberShape member)
    {
        if (member.NeedsExactReader)
            return Expression.Call(output, nameof(JsonOutput.OnUnsettable), null);
        if (member.Role != MemberRole.Computed || JsonCode.IsSimple(member.Declared))
            return Expression.Empty();
        var isChanged = member.IsReadForConstructor && Items.AreChangeableIn(member.Declared);
        return Expression.Call(output, isChanged ? nameof(JsonOutput.OnPossibleLoss) : nameof(JsonOutput.OnComputed), null);
    }

    /// <summary>The same for a member that is left out.</summary>
    private static Expression OnOmitted(Expression output, MemberShape member, Expression value)
    {
        var type = value.Type;
        if (member.Role is MemberRole.Computed or MemberRole.Filled || member.IsOmittedByChoice(Zero.Of(type)))
            return Expression.Empty();
        if (member.MayHaveInitialValue)
            return Expression.Call(output, nameof(JsonOutput.OnPossibleLoss), null);
        return Zero.IsUniqueIn(type) ? Expression.Empty() : Expression.Call(output, nameof(JsonOutput.OnOmitted), [type], value);
    }

    /// <summary>
    /// Creates the code that reads members until the object ends. Akka writes them in the order of the contract.
    /// </summary>
    /// <param name="contract">The contract.</param>
    /// <param name="members">Its members.</param>
    /// <param name="input">The input.</param>
    /// <param name="readValue">
    /// Gets the scanner and the index of a member, and creates the code for what follows its name.
    /// </param>
    private static BlockExpression ReadMembers(
        JsonObjectContract contract, List<JsonMember> members, Expression input, Func<Expression, int, Expression> readValue)
    {
        var scanner = Expression.Variable(typeof(JsonScanner));
        var last = Expression.Variable(typeof(int));
        var end = Expression.Label();
        List<Expression> round = [Expression.Call(scanner, nameof(JsonScanner.Lower), null)];
        foreach (var (i, member) in members.Index())
        {
            Expression index = Expression.Constant(i);
            Expression isNext = Expression.AndAlso(Expression.LessThan(last, index), JsonScanner.TrySkip(scanner, member.Name));
            round.Add(Expression.IfThen(isNext, Expression.Block(readValue(scanner, i), Expression.Assign(last, index))));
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

    private static Expression New(Type type, ConstructorInfo? constructor, ExactCreator? creator, Expression[] arguments)
    {
        if (constructor is null)
            return Expression.Default(type);
        if (creator is null)
            return Expression.New(constructor, arguments);
        var boxed = Expression.NewArrayInit(typeof(object), arguments.Select(Boxed));
        return Expression.Convert(Expression.Call(Expression.Constant(creator), nameof(ExactCreator.Create), null, boxed), type);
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

    private static Expression HasValue(Expression value)
    {
        Expression nothing = Expression.Default(value.Type);

        // Newtonsoft compares characters with the number 0, and writes all.
        if (value.Type == typeof(char))
            return Expression.Constant(true);
        if (!value.Type.IsValueType)
            return Expression.ReferenceNotEqual(value, nothing);
        if (JsonCode.IsSimple(value.Type))
            return Expression.NotEqual(value, nothing);
        if (Nullable.GetUnderlyingType(value.Type) is not null)
            return Expression.Property(value, nameof(Nullable<>.HasValue));
        return Expression.Not(Expression.Call(Boxed(value), nameof(Equals), null, Boxed(nothing)));
    }

    private static Expression Boxed(Expression value) => Expression.Convert(value, typeof(object));

    /// <summary>Whether a struct has no initial values. Some versions of Newtonsoft use those of others, some don't.</summary>
    private static bool IsEmptyStruct(Type type) => type.IsValueType && type.GetConstructor([]) is null;

    /// <summary>Returns the constructor that Newtonsoft calls; null: none.</summary>
    private static ConstructorInfo? FindConstructor(JsonObjectContract contract)
    {
        var type = contract.UnderlyingType;
        if (contract.OverrideCreator?.Target is ExactCreator creator)
            return creator.Constructor;
        if (contract.OverrideCreator is not null)
            return Array.Find(type.GetConstructors(All), IsMarked) ?? type.GetConstructors().FirstOrDefault();
        if (type.IsAbstract || type.IsValueType)
            return null;
        if (contract.DefaultCreator is not null)
            return type.GetConstructor(All, []);
        return type.GetConstructors() is [var single] ? single : null;

        static bool IsMarked(ConstructorInfo constructor) => constructor.IsDefined(typeof(JsonConstructorAttribute));
    }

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

/// <summary>
/// A getter that runs code of the application. If compiled code can't finish a message, Newtonsoft gets the values that the
/// getters returned before, so that each runs once.
/// </summary>
internal sealed class RecordedGetter(IValueProvider getter) : IValueProvider
{
    // The values for the message that Newtonsoft writes on this thread, in the order of the calls.
    [ThreadStatic]
    private static Queue<(RecordedGetter Getter, object? Value)>? _known;

    /// <summary>Makes Newtonsoft use the recorded getters of a type.</summary>
    public static RecordedGetter Of(JsonProperty property)
    {
        lock (property)
        {
            var getter = property.ValueProvider as RecordedGetter ?? new RecordedGetter(property.ValueProvider!);
            property.ValueProvider = getter;
            return getter;
        }
    }

    public static void Use(Queue<(RecordedGetter Getter, object? Value)>? values) => _known = values;

    /// <summary>Runs the getter.</summary>
    public object? Run(object target) => getter.GetValue(target);

    public object? GetValue(object target) =>
        _known is { Count: > 0 } && _known.Peek().Getter == this ? _known.Dequeue().Value : getter.GetValue(target);

    public void SetValue(object target, object? value) => getter.SetValue(target, value);
}
