using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Recognizes <c>default</c>. Akka's JSON omits all that equals it, but <c>-0.0</c>, <c>0.00m</c> and some structs are other values.
/// </summary>
internal static class Zero
{
    public static object? Of(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? RuntimeHelpers.GetUninitializedObject(type) : null;

    /// <summary>Whether a value is the <c>default</c> of the type that a member declares.</summary>
    public static bool Is(object? value, Type declared)
    {
        if (value is null || Of(declared) is not { } zero)
            return value is null;
        if (declared.IsPrimitive || declared.IsEnum)
            return RuntimeHelpers.Equals(value, zero);

        // The gaps between fields can contain anything.
        var fields = declared.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
        return fields.All(field => Is(field.GetValue(value), field.FieldType));
    }

    /// <summary>Faster than <see cref="Is"/>, but a struct with gaps may be zero without it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool IsInAllBytes<T>(T value)
    {
        if (Unsafe.SizeOf<T>() == sizeof(long))
            return Unsafe.ReadUnaligned<long>(ref Unsafe.As<T, byte>(ref value)) == 0;
        return !MemoryMarshal.CreateReadOnlySpan(ref Unsafe.As<T, byte>(ref value), Unsafe.SizeOf<T>()).ContainsAnyExcept((byte)0);
    }
}
