using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace ActorUdp.Remote.Serializers;

/// <summary>The objects that an instance has created for itself. Changing them changes no other instance.</summary>
/// <param name="owner">The instance.</param>
/// <param name="constructors">One of them has created it; empty: any.</param>
internal readonly struct OwnObjects(object owner, ConstructorInfo[] constructors)
{
    private static readonly ConcurrentDictionary<(Type, ConstructorInfo?), FieldInfo[]> _fields = new();

    public bool Contains(object? value)
    {
        if (value is null or ValueType)
            return false;
        var key = (owner.GetType(), constructors is [var single] ? single : null);
        foreach (var field in _fields.GetOrAdd(key, static own => FieldsOf(own.Item1, own.Item2)))
        {
            if (ReferenceEquals(field.GetValue(owner), value))
                return true;
        }
        return false;
    }

    /// <summary>Returns the own collection that a view of .NET shows; null: there is none.</summary>
    public object? Behind(object view)
    {
        var self = this;
        return LevelsOf(view.GetType())
            .Where(TrivialCode.IsOfDotNet)
            .SelectMany(level => level.GetFields(ObjectShape.Own))
            .Where(field => field.FieldType is { IsValueType: false, IsPointer: false })
            .Select(field => field.GetValue(view))
            .FirstOrDefault(value => value is System.Collections.IEnumerable && self.Contains(value));
    }

    private static IEnumerable<Type> LevelsOf(Type type)
    {
        for (var level = type; level is not null; level = level.BaseType)
            yield return level;
    }

    /// <summary>The fields that only get new objects.</summary>
    private static FieldInfo[] FieldsOf(Type type, ConstructorInfo? constructor)
    {
        Type[] levels = [.. LevelsOf(type).Where(level => !TrivialCode.IsOfDotNet(level))];

        // The compiler's constructor only copies a record.
        var constructors = type.GetConstructors(ObjectShape.Own)
            .Where(own => constructor is null ? !own.IsDefined(typeof(CompilerGeneratedAttribute)) : own == constructor);
        List<MethodBase> methods = [.. constructors];
        for (var i = 0; i < methods.Count; i++)
        {
            var called = FieldUse.StepsOf(methods[i]).Select(step => step.Target).OfType<ConstructorInfo>();
            methods.AddRange([.. called.Where(other => levels.Contains(other.DeclaringType)).Except(methods)]);
        }
        methods.AddRange(levels.SelectMany(level => level.GetMethods(ObjectShape.Own)));
        var stores = methods.SelectMany(NewObjects.StoresOf).ToLookup(store => (store.Field.Module, store.Field.MetadataToken));
        return [.. levels.SelectMany(level => level.GetFields(ObjectShape.Own)).Where(IsOwn)];

        bool IsOwn(FieldInfo field) => (field.IsInitOnly || field.IsPrivate)
            && stores[(field.Module, field.MetadataToken)].Select(store => store.IsNew).Distinct().ToArray() is [true];
    }
}
