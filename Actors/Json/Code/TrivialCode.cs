using System.Reflection.Metadata;
using System.Runtime.CompilerServices;

namespace ActorUdp.Json;

/// <summary>
/// Recognizes constructors, getters and setters that only store and return values, like those of records. The application can't
/// notice how often they run.
/// </summary>
internal static class TrivialCode
{
    private const BindingFlags All = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    // Constructors that call others.
    private const int MaximumDepth = 10;

    /// <summary>Whether a getter only returns a value, or a constructor or setter only stores or refuses values.</summary>
    /// <param name="method">The method; null: a field is used instead.</param>
    /// <param name="type">The type of the object. A class between this one and that of the method may override it.</param>
    public static bool Is(MethodBase? method, Type type) =>
        method is null
        || ((!method.IsVirtual || method.IsFinal || method.DeclaringType == type)
            && Check(method, stores: method is not MethodInfo getter || getter.ReturnType == typeof(void), 0));

    /// <summary>Whether values of a type are compared and hashed without code that the application has written.</summary>
    public static bool HasTrivialEquality(Type type) => HasTrivialEquality(type, 0);

    /// <summary>
    /// Returns false if <see cref="object.Equals(object)"/> is that of .NET or of a record, which refuse objects of other types.
    /// </summary>
    public static bool MayEqualOtherTypes(Type type)
    {
        var methods = type.GetMethods(All).Where(method => method.Name == nameof(Equals));
        var isRecord = type.IsSealed && type.BaseType == typeof(object);
        return !methods.All(method =>
            method.DeclaringType == typeof(object) || (isRecord && method.IsDefined(typeof(CompilerGeneratedAttribute))));
    }

    /// <summary>Whether a type is a record class whose generated <c>Equals</c> may follow a chain of any length.</summary>
    public static bool ComparesChains(Type type) => type.IsClass
        && type.GetMethod(nameof(Equals), All | BindingFlags.ExactBinding, [type]) is { } equals
        && equals.IsDefined(typeof(CompilerGeneratedAttribute))
        && !HasTrivialEquality(type);

    /// <summary>Whether code runs when an object is collected. It would also run for objects that are read again.</summary>
    public static bool HasFinalizer(Type type) => type.GetMethod("Finalize", All, [])?.DeclaringType != typeof(object);

    private static bool HasTrivialEquality(Type type, int depth)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (SimpleTypes.Contain(type) || type == typeof(IActorRef))
            return true;
        var isTuple = type.Assembly == typeof(object).Assembly && typeof(ITuple).IsAssignableFrom(type);
        return depth < MaximumDepth
            && (type.IsValueType || (type.IsSealed && type.BaseType == typeof(object)))
            && (isTuple || type.GetMethods(All | BindingFlags.DeclaredOnly).All(method =>
                method.Name.Split('.')[^1] is not (nameof(Equals) or nameof(GetHashCode) or "get_EqualityContract")
                || method.IsDefined(typeof(CompilerGeneratedAttribute))))
            && type.GetFields(All).All(field => HasTrivialEquality(field.FieldType, depth + 1));
    }

    private static bool Check(MethodBase method, bool stores, int depth)
    {
        if (depth == MaximumDepth || method.GetMethodBody()?.GetILAsByteArray() is not { } code)
            return false;
        var types = method.DeclaringType is { IsGenericType: true } type ? type.GetGenericArguments() : null;
        var parameters = method.IsGenericMethod ? method.GetGenericArguments() : null;
        for (var i = 0; i < code.Length; i++)
        {
            var operation = (ILOpCode)code[i];
            var operand = OperandOf(operation);
            if (operand < 0 || (operation is ILOpCode.Stfld or ILOpCode.Throw && !stores))
                return false;
            var token = operand == sizeof(int) ? BitConverter.ToInt32(code, i + 1) : 0;
            if (operation is ILOpCode.Call or ILOpCode.Callvirt or ILOpCode.Newobj
                && !IsHarmless(method.Module.ResolveMethod(token, types, parameters)!, stores, depth + 1))
            {
                return false;
            }

            // Others may change the objects in an application's static fields.
            if (operation == ILOpCode.Ldsfld
                && method.Module.ResolveField(token, types, parameters)!.DeclaringType is { } owner && !Makers.IsOfDotNet(owner))
            {
                return false;
            }
            i += operand;
        }
        return true;
    }

    private static bool IsHarmless(MethodBase method, bool stores, int depth)
    {
        var type = method.DeclaringType!;
        var isFrameworks = type.Assembly == typeof(object).Assembly && type.Namespace is "System" or "System.Collections.Generic";
        var parameters = method.GetParameters().Select(parameter => parameter.ParameterType);
        if (method.IsConstructor && HasFinalizer(type))
            return false;

        // A collection that copies another one calls its enumerator, and compares its items.
        if (isFrameworks && method.IsConstructor)
            return parameters.All(parameter => parameter == typeof(string) || !typeof(IEnumerable).IsAssignableFrom(parameter));

        // If a getter that creates an object ran again, the application's Equals would see a second one.
        var mayStore = stores || (method.IsConstructor && type.IsValueType);
        return (isFrameworks && SimpleTypes.Contain(type) && parameters.All(SimpleTypes.Contain))
            || ((!method.IsVirtual || method.IsFinal) && Check(method, mayStore, depth));
    }

    /// <summary>Returns the length of an operation's operand; -1: the operation may do something else.</summary>
    private static int OperandOf(ILOpCode operation) => operation switch
    {
        ILOpCode.Nop or (>= ILOpCode.Ldarg_0 and <= ILOpCode.Stloc_3) or (>= ILOpCode.Ldnull and <= ILOpCode.Ldc_i4_8) => 0,
        ILOpCode.Dup or ILOpCode.Pop or ILOpCode.Ret or ILOpCode.Throw => 0,
        ILOpCode.Add or ILOpCode.Sub or ILOpCode.Mul or ILOpCode.Conv_r_un or (>= ILOpCode.Conv_i1 and <= ILOpCode.Conv_u8) => 0,
        (>= ILOpCode.Ldarg_s and <= ILOpCode.Stloc_s) or ILOpCode.Ldc_i4_s or (>= ILOpCode.Br_s and <= ILOpCode.Blt_un_s) => 1,
        ILOpCode.Ldfld or ILOpCode.Ldflda or ILOpCode.Stfld or ILOpCode.Ldsfld
            or ILOpCode.Call or ILOpCode.Callvirt or ILOpCode.Newobj => 4,
        ILOpCode.Ldc_i4 or ILOpCode.Ldc_r4 or ILOpCode.Ldstr => 4,
        ILOpCode.Ldc_i8 or ILOpCode.Ldc_r8 => 8,
        _ => -1,
    };
}
