using System.Runtime.Serialization;

// .NET has no other way to restore the message, the stack trace and the inner exception.
#pragma warning disable SYSLIB0050, SYSLIB0051

namespace ActorUdp.Json;

/// <summary>
/// The state of an exception as named values: those of <c>GetObjectData</c>, the plain values in <c>Data</c>, and the members of
/// its JSON contract that only return a field with a plain value. No getter of such a member is called. Thread-safe.
/// </summary>
internal sealed class ExceptionState(JsonContract contract, PlainData plain)
{
    public const char MemberPrefix = '.';

    // Each exception needs two of the 64 levels of JSON, and its values need some, too.
    private const int LongestChain = 24;

    private const string DataPrefix = "Data.";

    private static readonly Type[] _serialization = [typeof(SerializationInfo), typeof(StreamingContext)];
    private static readonly int _valuesOfBase = InfoOf(new Exception()).MemberCount;
    private static readonly DefaultContractResolver _objects = new() { IgnoreSerializableInterface = true };
    private static readonly string[] _content = [nameof(Exception.Message), nameof(Exception.StackTrace), nameof(Exception.Data)];

    private readonly Type _type = contract.UnderlyingType;
    private readonly Dictionary<string, FieldInfo> _members = MembersOf(contract, plain.Originals);

    /// <summary>False for other types, and for an exception whose JSON the application has chosen.</summary>
    public static bool Fits(JsonContract contract) => contract is { Converter: null, UnderlyingType: { IsAbstract: false } type }
        && type.IsAssignableTo(typeof(Exception))
        && (contract is JsonISerializableContract || (contract is JsonObjectContract own && ShowsContent(own)));

    /// <summary>Whether Akka's Protobuf for a <c>Status.Failure</c> may lose something that JSON can carry.</summary>
    public static bool IsNeededFor(Exception cause, IContractResolver contracts)
    {
        List<Exception> chain = [];
        for (var next = cause; next is not null && chain.Count <= LongestChain; next = next.InnerException)
            chain.Add(next);
        var fits = chain.Count <= LongestChain && chain.TrueForAll(own => Fits(contracts.ResolveContract(own.GetType())));
        return fits && !chain.TrueForAll(IsCarriedByAkka);
    }

    public Dictionary<string, object?> Take(Exception exception)
    {
        Dictionary<string, object?> state = [];
        foreach (var entry in InfoOf(exception))
            state[entry.Name] = entry.Value;
        var own = _members.ToDictionary(member => member.Key, member => member.Value.GetValue(exception));
        if (state.Remove(nameof(exception.Data), out var data) && data is IDictionary entries)
            entries.Keys.OfType<string>().ToList().ForEach(key => own[DataPrefix + key] = entries[key]);
        return new([.. state, .. own.Where(part => plain.IsPlainValue(part.Value))]);
    }

    /// <param name="exception">The new exception.</param>
    /// <param name="state">The result of <see cref="Take"/>.</param>
    /// <param name="isConstructed">Whether a constructor has run. No other one of the application does then.</param>
    /// <param name="storesFields">Whether its members are restored.</param>
    /// <returns>A field that neither a constructor nor the state has filled; null: there is none.</returns>
    public FieldInfo? Restore(Exception exception, Dictionary<string, object?> state, bool isConstructed, bool storesFields)
    {
        var info = new SerializationInfo(_type, new FormatterConverter());
        foreach (var (name, value) in state)
            info.AddValue(name, value);
        if (isConstructed && exception.Data.Count > 0)
            info.AddValue(nameof(exception.Data), exception.Data);
        var level = _type;
        while (level.GetConstructor(PlainCode.Instance, _serialization) is null || (isConstructed && !Makers.IsOfDotNet(level)))
            level = level.BaseType!;
        level.GetConstructor(PlainCode.Instance, _serialization)!
            .Invoke(exception, BindingFlags.DoNotWrapExceptions, binder: null, [info, default(StreamingContext)], culture: null);
        List<FieldInfo> missing = isConstructed ? [] : [.. PlainCode.FieldsOf(_type).Where(IsOwn)];
        foreach (var (name, value) in state)
        {
            if (name.StartsWith(DataPrefix, StringComparison.Ordinal))
                exception.Data[name[DataPrefix.Length..]] ??= value;
            if (!storesFields || !_members.TryGetValue(name, out var field) || !IsOpenFor(field, value))
                continue;
            field.SetValue(exception, value);
            missing.RemoveAll(field.HasSameMetadataDefinitionAs);
        }

        // Logs and Ask call these methods, which would fail or be wrong.
        var describes = _type.GetMethods().Any(own => IsOwn(own) && own.Name is "get_Message" or "get_StackTrace" or "ToString");
        if (describes && missing is [var first, ..])
            throw new JsonSerializationException($"A {_type} would lack its field {first.Name}.");
        return missing.FirstOrDefault();

        bool IsOwn(MemberInfo member) => !level.IsAssignableTo(member.DeclaringType);

        // What a constructor or a setter has stored stays.
        bool IsOpenFor(FieldInfo field, object? value) => (value is null || field.FieldType.IsInstanceOfType(value))
            && SimpleTypes.IsZero(field.GetValue(exception), field.FieldType);
    }

    private static bool ShowsContent(JsonObjectContract type) => type is { ExtensionDataSetter: null, ItemConverter: null }
        && type.Properties.Where(own => own is { Ignored: false, Converter: null, ShouldSerialize: null })
            .Count(own => _content.Contains(own.UnderlyingName)) >= _content.Length;

    private static bool IsCarriedByAkka(Exception exception) => exception.Data.Count == 0
        && (Makers.IsOfDotNet(exception.GetType()) || Makers.IsOfAkka(exception.GetType()))
        && exception.GetType().GetConstructor(PlainCode.Instance, _serialization) is not null
        && InfoOf(exception).MemberCount == _valuesOfBase;

    private static SerializationInfo InfoOf(Exception exception)
    {
        var info = new SerializationInfo(exception.GetType(), new FormatterConverter());
        exception.GetObjectData(info, default);
        return info;
    }

    private static Dictionary<string, FieldInfo> MembersOf(JsonContract contract, IContractResolver resolver)
    {
        // A resolver of the application isn't asked for the members of a [Serializable] exception, and might hide them.
        if (contract is JsonISerializableContract && Makers.IsOfAkka(resolver.GetType()))
            contract = _objects.ResolveContract(contract.UnderlyingType);

        // A class that overrides this method has chosen what it writes.
        var writer = contract.UnderlyingType.GetMethod(nameof(Exception.GetObjectData), _serialization)!.DeclaringType!;
        return (contract is JsonObjectContract { ItemConverter: null } own ? new ObjectRules(own).Members : [])
            .Where(member => member.HasPlainJson && member.Field?.IsDefined(typeof(NonSerializedAttribute)) == false)
            .Where(member => !writer.IsAssignableTo(member.Property.DeclaringType))
            .ToDictionary(member => MemberPrefix + member.Property.PropertyName, member => member.Field!);
    }
}
