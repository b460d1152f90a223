using System.Reflection.Metadata;
using System.Runtime.CompilerServices;

namespace ActorUdp.Json;

/// <summary>
/// The two facts about IL that decide which values are added to JSON: an accessor only reads or writes one field, and a
/// constructor only stores its arguments. Thread-safe.
/// </summary>
internal static class PlainCode
{
    public const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>Returns the field that a getter only returns; null: it does something else.</summary>
    /// <param name="member">The property. A field stands for itself.</param>
    /// <param name="owner">The type of the object, which may override the property.</param>
    public static FieldInfo? ReadBy(MemberInfo? member, Type owner) =>
        member as FieldInfo ?? FieldOf((member as PropertyInfo)?.GetMethod, owner);

    /// <summary>Returns the field into which a setter only stores; null: it does something else.</summary>
    /// <inheritdoc cref="ReadBy"/>
    public static FieldInfo? WrittenBy(MemberInfo? member, Type owner) =>
        member as FieldInfo ?? FieldOf((member as PropertyInfo)?.SetMethod, owner);

    /// <summary>Whether a constructor stores each argument at most once, and leaves all other fields at zero.</summary>
    public static bool OnlyStoresArguments(ConstructorInfo constructor) => OnlyStoresArguments(constructor, []);

    /// <summary>All fields of an object, also the private ones of its base classes.</summary>
    public static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : type.GetFields(Instance | BindingFlags.DeclaredOnly).Concat(FieldsOf(type.BaseType));

    private static FieldInfo? FieldOf(MethodInfo? declared, Type owner)
    {
        if (declared is not { IsStatic: false, Name.Length: > 4 })
            return null;
        var accessor = declared.IsVirtual ? OverrideOf(declared, owner) : declared;

        // Tools for coverage add code to automatic properties, too.
        var automatic = accessor.DeclaringType!.GetField($"<{accessor.Name["get_".Length..]}>k__BackingField", Instance);
        if (automatic is not null && accessor.IsDefined(typeof(CompilerGeneratedAttribute)))
            return automatic;
        ReadOnlySpan<byte> code = accessor.GetMethodBody()?.GetILAsByteArray();
        var token = TokenOfField(code.TrimStart((byte)ILOpCode.Nop));
        return token.IsEmpty ? null : (FieldInfo?)Resolve(accessor, token);
    }

    private static ReadOnlySpan<byte> TokenOfField(ReadOnlySpan<byte> code)
    {
        const byte This = (byte)ILOpCode.Ldarg_0;
        const byte Return = (byte)ILOpCode.Ret;

        // In a build for debugging, a getter returns a local variable.
        return code switch
        {
            [This, (byte)ILOpCode.Ldarg_1, (byte)ILOpCode.Stfld, _, _, _, _, Return] => code[3..],
            [This, (byte)ILOpCode.Ldfld, _, _, _, _, Return] => code[2..],
            [This, (byte)ILOpCode.Ldfld, _, _, _, _,
                (byte)ILOpCode.Stloc_0, (byte)ILOpCode.Br_s, 0, (byte)ILOpCode.Ldloc_0, Return] => code[2..],
            _ => [],
        };
    }

    private static MethodInfo OverrideOf(MethodInfo method, Type owner)
    {
        var first = method.GetBaseDefinition();
        return Array.Find(owner.GetMethods(Instance), other => other.GetBaseDefinition().HasSameMetadataDefinitionAs(first))
            ?? method;
    }

    private static bool OnlyStoresArguments(ConstructorInfo constructor, HashSet<ConstructorInfo> callers)
    {
        if (!callers.Add(constructor) || constructor.GetMethodBody()?.GetILAsByteArray() is not { } code)
            return false;
        HashSet<int> loaded = [];
        for (var i = 0; i < code.Length; i++)
        {
            var operation = (ILOpCode)code[i];
            var isPlain = operation switch
            {
                ILOpCode.Nop or ILOpCode.Ret or ILOpCode.Pop or ILOpCode.Ldarg_0 or ILOpCode.Ldnull or ILOpCode.Ldc_i4_0 => true,
                (>= ILOpCode.Ldloc_0 and <= ILOpCode.Stloc_3) or ILOpCode.Ldloc_s or ILOpCode.Stloc_s or ILOpCode.Stfld => true,
                >= ILOpCode.Ldarg_1 and <= ILOpCode.Ldarg_3 => loaded.Add(operation - ILOpCode.Ldarg_0),
                ILOpCode.Ldarg_s => loaded.Add(code[i + 1]),
                ILOpCode.Call or ILOpCode.Callvirt => OnlyStores(Resolve(constructor, code.AsSpan(i + 1))),
                _ => false,
            };
            if (!isPlain)
                return false;
            i += operation switch
            {
                ILOpCode.Ldarg_s or ILOpCode.Ldloc_s or ILOpCode.Stloc_s => 1,
                ILOpCode.Stfld or ILOpCode.Call or ILOpCode.Callvirt => sizeof(int),
                _ => 0,
            };
        }
        return true;

        bool OnlyStores(MemberInfo? called) => called switch
        {
            ConstructorInfo other => OnlyStoresArguments(other, callers),
            MethodInfo { IsVirtual: true, IsFinal: false } => false,
            MethodInfo setter => setter.ReturnType == typeof(void) && FieldOf(setter, setter.DeclaringType!) is not null,
            _ => false,
        };
    }

    private static MemberInfo? Resolve(MethodBase method, ReadOnlySpan<byte> token) =>
        method.Module.ResolveMember(BitConverter.ToInt32(token), method.DeclaringType!.GenericTypeArguments, null);
}
