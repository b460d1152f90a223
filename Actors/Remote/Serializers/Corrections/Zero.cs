using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Recognizes <c>default</c>. Akka's JSON omits all that equals it, but <c>-0.0</c>, <c>0.00m</c> and some structs are other
/// values.
/// </summary>
internal static class Zero
{
    private static readonly ConcurrentDictionary<Type, object?> _values = new();

    /// <summary>The caller must not change the result.</summary>
    public static object? Of(Type type) => _values.GetOrAdd(type, static own =>
        own.IsValueType && Nullable.GetUnderlyingType(own) is null ? RuntimeHelpers.GetUninitializedObject(own) : null);

    /// <summary>Whether no other value of a type equals its <c>default</c>.</summary>
    public static bool IsUniqueIn(Type type)
    {
        if (!type.IsValueType || Nullable.GetUnderlyingType(type) is not null)
            return true;
        if (type == typeof(double) || type == typeof(float))
            return false;
        return type.IsPrimitive || type.IsEnum || type == typeof(Guid) || type == typeof(TimeSpan);
    }

    /// <summary>Whether a value is the <c>default</c> of the type that a member declares.</summary>
    public static bool Is(object? value, Type declared)
    {
        if (value is null || Of(declared) is not { } zero)
            return value is null;
        if (RuntimeHelpers.Equals(value, zero))
            return true;
        if (declared.IsPrimitive || declared.IsEnum)
            return false;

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
        var bytes = MemoryMarshal.CreateReadOnlySpan(ref Unsafe.As<T, byte>(ref value), Unsafe.SizeOf<T>());
        return !bytes.ContainsAnyExcept((byte)0);
    }
}
