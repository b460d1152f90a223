using System.Reflection;
using System.Runtime.CompilerServices;
using ActorUdp.FastMessages.Contracts;
using MemoryPack;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.FastMessages.Packed;

/// <summary>
/// Finds out what MemoryPack carries of a class or struct of the application. That must be the members of its JSON contract:
/// no more, and no less.
/// </summary>
internal static class PackedMembers
{
    public const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Type[] _callbacks =
    [
        typeof(MemoryPackOnSerializingAttribute), typeof(MemoryPackOnSerializedAttribute),
        typeof(MemoryPackOnDeserializingAttribute), typeof(MemoryPackOnDeserializedAttribute),
    ];

    /// <summary>Whether a type is a struct without references. MemoryPack may copy the memory of those.</summary>
    public static bool IsCopied(Type type) => type.IsValueType
        && typeof(RuntimeHelpers).GetMethod(nameof(RuntimeHelpers.IsReferenceOrContainsReferences))!
            .MakeGenericMethod(type).Invoke(null, null) is false;

    public static bool IsOfMemoryPack(Type type) => type.Assembly == typeof(MemoryPackSerializer).Assembly;

    /// <summary>A type and its base classes.</summary>
    public static IEnumerable<Type> LevelsOf(Type type)
    {
        for (var level = type; level is not null && level != typeof(object) && level != typeof(ValueType); level = level.BaseType)
            yield return level;
    }

    /// <summary>The members that generated code writes, level by level. Fields come first within each.</summary>
    public static MemberInfo[] Of(Type type) =>
        [.. LevelsOf(type).SelectMany(level => level.GetMembers(Declared).Where(IsWritten).OrderBy(one => one.MetadataToken))];

    public static Type TypeOf(MemberInfo member) =>
        member is PropertyInfo property ? property.PropertyType : ((FieldInfo)member).FieldType;

    /// <summary>The types that an interface or abstract class stands for.</summary>
    public static IEnumerable<Type> CasesOf(Type union) => union.GetCustomAttributes<MemoryPackUnionAttribute>(inherit: false)
        .Select(one => one.Type.IsGenericTypeDefinition ? one.Type.MakeGenericType(union.GenericTypeArguments) : one.Type);

    /// <exception cref="UnfitTypeException">MemoryPack would carry something else than JSON.</exception>
    public static void Check(Type type)
    {
        var methods = LevelsOf(type).SelectMany(level => level.GetMethods(Declared | BindingFlags.Static));
        if (methods.FirstOrDefault(method => _callbacks.Any(method.IsDefined)) is { } callback)
            throw new UnfitTypeException($"only MemoryPack would call {type}.{callback.Name}");
        if (type.IsAbstract)
            return;
        MemberInfo[] contract = [.. StandardContracts.MembersOf(type).Select(StandardContracts.MemberOf)];
        if (IsCopied(type))
            CheckMemory(type, contract);

        // Only a generic struct can be written in both ways.
        var isGenerated = type.IsDefined(typeof(MemoryPackableAttribute), inherit: false);
        if (!IsCopied(type) || (isGenerated && type.IsGenericType))
            CheckGeneratedCode(type, contract);
    }

    private static void CheckMemory(Type type, MemberInfo[] contract)
    {
        // A getter that somebody has written may hide a part of its field.
        foreach (var field in type.GetFields(Declared))
        {
            if (!contract.Any(member => member.Name == field.Name || IsStoredIn(member, field)))
                throw new UnfitTypeException($"MemoryPack would send the field {field.Name} of {type}, which JSON doesn't");
        }
    }

    private static void CheckGeneratedCode(Type type, MemberInfo[] contract)
    {
        var written = Of(type);
        if (FirstMissing(written, among: contract) is { } extra)
            throw new UnfitTypeException($"MemoryPack would send {type}.{extra.Name}, which JSON doesn't");
        if (FirstMissing(contract.Where(CanSet), among: written) is { } lost)
            throw new UnfitTypeException($"MemoryPack would leave out {type}.{lost.Name}");
        var constructor = ConstructorOf(type);
        var parameters = constructor?.GetParameters().Select(parameter => parameter.Name) ?? [];
        var passed = Array.FindAll(written, member => parameters.Contains(member.Name, StringComparer.OrdinalIgnoreCase));

        // JSON may call another constructor, and then the setters.
        var isCalledByJson = new ObjectRules((JsonObjectContract)StandardContracts.Of(type)).Constructor == constructor;
        if (!isCalledByJson && Array.Find(passed, CanSet) is { } changed && !PlainCode.OnlyStoresArguments(constructor!))
            throw new UnfitTypeException($"the constructor of {type} may change a member such as {changed.Name}");
        var arriving = written.Where(CanSet).Concat(passed);
        if (HiddenState.Find(type, [.. arriving, .. StandardContracts.IgnoredOf(type)]) is { } hidden)
            throw new UnfitTypeException($"{type} would lose its field {hidden.Name}, which MemoryPack leaves out");
        if (Array.Find(written, HasOwnFormatter) is { } formatted)
            throw new UnfitTypeException($"{type}.{formatted.Name} has a formatter of its own for MemoryPack");
        if (!written.GroupBy(member => member.DeclaringType).All(HasKnownOrder))
            throw new UnfitTypeException($"the order of the fields and properties of {type} is unknown; use [MemoryPackOrder]");

        // MemoryPack also passes zeros, which JSON only does for a setter that does nothing but store.
        if (written.Except(passed).Where(CanSet).FirstOrDefault(member => PlainCode.WrittenBy(member, type) is null) is { } set)
            throw new UnfitTypeException($"the setter of {type}.{set.Name} does more than store");
    }

    private static MemberInfo? FirstMissing(IEnumerable<MemberInfo> members, MemberInfo[] among) =>
        members.FirstOrDefault(member => !Array.Exists(among, other => other.Name == member.Name));

    /// <summary>
    /// MemoryPack follows the source code. An assembly has one order for fields, and one for properties. Only properties with a
    /// field of the compiler appear in both.
    /// </summary>
    private static bool HasKnownOrder(IEnumerable<MemberInfo> level) =>
        level.All(member => member is PropertyInfo)
        || level.All(member => member is FieldInfo || IsAutomatic(member))
        || level.All(member => member.IsDefined(typeof(MemoryPackOrderAttribute)));

    private static bool IsAutomatic(MemberInfo member) =>
        member.DeclaringType!.GetFields(Declared).Any(field => IsStoredIn(member, field));

    private static bool IsStoredIn(MemberInfo member, FieldInfo field) => field.Name == $"<{member.Name}>k__BackingField"
        && member is PropertyInfo { GetMethod: { } getter }
        && getter.IsDefined(typeof(CompilerGeneratedAttribute));

    private static bool CanSet(MemberInfo member) => member is FieldInfo or PropertyInfo { CanWrite: true };

    private static ConstructorInfo? ConstructorOf(Type type)
    {
        // The compiler adds one that copies a record.
        var all = Array.FindAll(type.GetConstructors(Declared), one => !one.IsDefined(typeof(CompilerGeneratedAttribute)));
        return all is [var single] ? single : Array.Find(all, one => one.IsDefined(typeof(MemoryPackConstructorAttribute)));
    }

    private static bool HasOwnFormatter(MemberInfo member) => member.CustomAttributes
        .Select(attribute => attribute.AttributeType)
        .Any(attribute => !IsOfMemoryPack(attribute) && LevelsOf(attribute).Any(IsOfMemoryPack));

    private static bool IsWritten(MemberInfo member)
    {
        var hasValue = member is FieldInfo || (member is PropertyInfo { CanRead: true } one && one.GetIndexParameters() is []);
        if (!hasValue || member.IsDefined(typeof(MemoryPackIgnoreAttribute)))
            return false;

        // A public setter is enough.
        var isPublic = member is PropertyInfo property ? property.GetAccessors().Length > 0 : ((FieldInfo)member).IsPublic;
        return isPublic || member.IsDefined(typeof(MemoryPackIncludeAttribute));
    }
}
