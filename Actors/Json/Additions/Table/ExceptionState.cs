using System.Runtime.Serialization;

// .NET has no other way to restore the message, the stack trace and the inner exception.
#pragma warning disable SYSLIB0050, SYSLIB0051

namespace ActorUdp.Json;

/// <summary>
/// The state of an exception as named values: those of <c>GetObjectData</c>, the plain values in <c>Data</c>, and its public
/// properties that only return a field with a plain value. No getter of such a property is called. Thread-safe.
/// </summary>
internal sealed class ExceptionState(Type type)
{
    // Each exception needs two of the 64 levels of JSON, and its values need some, too.
    private const int LongestChain = 24;

    private const string DataPrefix = "Data.";
    private const string PropertyPrefix = ".";

    private static readonly ConcurrentDictionary<Type, ExceptionState> _all = new();
    private static readonly Type[] _serialization = [typeof(SerializationInfo), typeof(StreamingContext)];
    private static readonly int _valuesOfBase = InfoOf(new Exception()).MemberCount;

    private readonly Dictionary<string, FieldInfo> _properties = type.GetProperties(BindingFlags.Instance | BindingFlags.Public)
        .DistinctBy(property => property.Name)
        .Where(property => IsLeftOut(property, type))
        .Select(property => (property.Name, Field: PlainCode.ReadBy(property, type)))
        .Where(own => own.Field?.IsDefined(typeof(NonSerializedAttribute)) == false)
        .ToDictionary(own => PropertyPrefix + own.Name, own => own.Field!);

    public static ExceptionState Of(Type type) => _all.GetOrAdd(type, static own => new(own));

    /// <summary>Whether Akka's Protobuf for a <c>Status.Failure</c> may lose something that JSON can carry.</summary>
    public static bool IsNeededFor(Exception cause)
    {
        List<Exception> chain = [];
        for (var next = cause; next is not null && chain.Count <= LongestChain; next = next.InnerException)
            chain.Add(next);
        return chain.Count <= LongestChain && !chain.TrueForAll(own => Of(own.GetType()).IsCarriedByAkka(own));
    }

    public Dictionary<string, object?> Take(Exception exception, PlainData plain)
    {
        Dictionary<string, object?> state = [];
        foreach (var entry in InfoOf(exception))
            state[entry.Name] = entry.Value;
        if (state.Remove(nameof(exception.Data), out var data) && data is IDictionary entries)
        {
            foreach (DictionaryEntry entry in entries)
                AddIfPlain(entry.Key is string key ? DataPrefix + key : null, entry.Value);
        }
        foreach (var (name, field) in _properties)
            AddIfPlain(name, field.GetValue(exception));
        return state;

        void AddIfPlain(string? name, object? value)
        {
            if (name is not null && value is not null && plain.IsPlainValue(value))
                state[name] = value;
        }
    }

    /// <param name="exception">The new exception.</param>
    /// <param name="state">The result of <see cref="Take"/>.</param>
    /// <param name="isConstructed">Whether a constructor has run. No other one of the application does then.</param>
    /// <param name="storesFields">Whether its properties are restored.</param>
    public void Restore(Exception exception, Dictionary<string, object?> state, bool isConstructed, bool storesFields)
    {
        var info = new SerializationInfo(type, new FormatterConverter());
        foreach (var (name, value) in state)
            info.AddValue(name, value);
        if (isConstructed && exception.Data.Count > 0)
            info.AddValue(nameof(exception.Data), exception.Data);
        var level = type;
        while (level.GetConstructor(PlainCode.Instance, _serialization) is null || (isConstructed && !Makers.IsOfDotNet(level)))
            level = level.BaseType!;
        level.GetConstructor(PlainCode.Instance, _serialization)!
            .Invoke(exception, BindingFlags.DoNotWrapExceptions, binder: null, [info, default(StreamingContext)], culture: null);
        foreach (var (name, value) in state)
        {
            if (name.StartsWith(DataPrefix, StringComparison.Ordinal))
                exception.Data[name[DataPrefix.Length..]] ??= value;
            else if (storesFields && _properties.TryGetValue(name, out var field) && IsOpenFor(field, value))
                field.SetValue(exception, value);
        }

        // What a constructor or a setter has stored stays.
        bool IsOpenFor(FieldInfo field, object? value) =>
            field.FieldType.IsInstanceOfType(value) && SimpleTypes.IsZero(field.GetValue(exception), field.FieldType);
    }

    private bool IsCarriedByAkka(Exception exception) => type.GetConstructor(PlainCode.Instance, _serialization) is not null
        && _properties.Count == 0
        && exception.Data.Count == 0
        && InfoOf(exception).MemberCount == _valuesOfBase;

    private static SerializationInfo InfoOf(Exception exception)
    {
        var info = new SerializationInfo(exception.GetType(), new FormatterConverter());
        exception.GetObjectData(info, default);
        return info;
    }

    private static bool IsLeftOut(PropertyInfo property, Type type)
    {
        var isIgnored = property.IsDefined(typeof(JsonIgnoreAttribute)) || property.IsDefined(typeof(IgnoreDataMemberAttribute));
        if (isIgnored || property.GetMethod is not { IsPublic: true })
            return false;

        // A class that overrides this method has chosen what it writes.
        var writer = type.GetMethod(nameof(Exception.GetObjectData), _serialization)!.DeclaringType!;
        return !writer.IsAssignableTo(property.DeclaringType);
    }
}
