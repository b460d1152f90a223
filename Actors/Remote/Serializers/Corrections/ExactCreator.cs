using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Newtonsoft.Json;

namespace ActorUdp.Remote.Serializers;

/// <summary>Calls a constructor for the exact reader, and undoes its changes to the arguments. Thread-safe.</summary>
/// <param name="type">The type of the objects.</param>
/// <param name="constructor">The constructor; null: none runs.</param>
/// <param name="changed">For each parameter, its member if the constructor may change the value; otherwise null.</param>
/// <param name="values">Compares values.</param>
internal sealed class ExactCreator(Type type, ConstructorInfo? constructor, MemberShape?[] changed, SameValues values)
{
    private static readonly Type[] _serialization = [typeof(SerializationInfo), typeof(StreamingContext)];

    public ConstructorInfo? Constructor => constructor;

    /// <summary>Null if Akka's reader calls the same constructor.</summary>
    public HiddenConstructor? Hidden { get; init; }

    /// <summary>Creates an exception that has no constructor for its serialized fields, with that of a base class.</summary>
    public static object CreateException(Type type, object?[] arguments)
    {
        var level = type;
        while (level.GetConstructor(ObjectShape.Own, _serialization) is null)
            level = level.BaseType!;
        var blank = RuntimeHelpers.GetUninitializedObject(type);
        return Run(level.GetConstructor(ObjectShape.Own, _serialization)!, blank, arguments);
    }

    /// <param name="arguments">One for each parameter. A further one is the result of an <see cref="EarlyObject"/>.</param>
    public object Create(object?[] arguments)
    {
        Hidden?.CheckPlace();
        var early = arguments.ElementAtOrDefault(changed.Length);
        var created = Construct(early, arguments.Length == changed.Length ? arguments : arguments[..changed.Length]);
        for (var i = 0; i < changed.Length; i++)
        {
            // Zero also stands for a member that the sender's version lacks. A correction says if it was sent.
            if (changed[i] is { } member && !Zero.Is(arguments[i], member.Declared))
                KeptMember.Keep(member, created, arguments[i], values);
        }
        return created;
    }

    private static object Run(ConstructorInfo constructor, object target, object?[] arguments)
    {
        constructor.Invoke(target, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
        return target;
    }

    private object Construct(object? early, object?[] arguments)
    {
        if (constructor is null)
            return Blank(early);
        try
        {
            return early is null
                ? constructor.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null)
                : Run(constructor, early, arguments);
        }
        catch (Exception) when (type.IsAssignableTo(typeof(Exception)))
        {
            // The constructors of exceptions often take objects that they only describe.
            return Blank(early);
        }
    }

    private object Blank(object? early)
    {
        var blank = early ?? RuntimeHelpers.GetUninitializedObject(type);
        return blank is Exception ? Run(typeof(Exception).GetConstructor([])!, blank, []) : blank;
    }
}

/// <summary>
/// Reads the number of an object, and gives it to that object before its constructor runs. The arguments can then refer to it.
/// </summary>
internal sealed class EarlyObject(Type type) : ReadingConverter
{
    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
    {
        if (reader.Value is not string number)
            throw new JsonSerializationException($"The number of a {type} is no text.");
        var early = RuntimeHelpers.GetUninitializedObject(type);
        serializer.ReferenceResolver!.AddReference(serializer, number, early);
        return early;
    }
}
