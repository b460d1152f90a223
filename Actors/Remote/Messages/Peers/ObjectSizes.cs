using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Estimates the memory that some messages keep alive. A part that they share counts once. It only reads fields, so it calls no
/// code of the application. Thread-safe.
/// </summary>
internal sealed class ObjectSizes
{
    // An object's header, and its entry in the set.
    private const int Overhead = 48;

    // A message with more parts may refer to the application's state.
    private const int MaximumParts = 1 << 19;

    private static readonly ConcurrentDictionary<Type, Layout> _layouts = new();

    private readonly Lock _lock = new();
    private readonly HashSet<object> _counted = new(ReferenceEqualityComparer.Instance);

    /// <summary>Counts a message, and keeps it alive.</summary>
    /// <param name="message">The message.</param>
    /// <param name="limit">The most that it may add, in bytes.</param>
    /// <param name="fits">Has the last word about what it adds.</param>
    /// <returns>The bytes that it adds; null if they are too many. Nothing is counted then.</returns>
    public long? TryAdd(object message, long limit, Func<long, bool> fits)
    {
        lock (_lock)
        {
            List<object> added = [];
            try
            {
                if (Measure(message, limit, added) is { } bytes && fits(bytes))
                    return bytes;
            }
            catch (Exception e) when (e is TypeLoadException or IOException or TypeInitializationException)
            {
                // The type of a field isn't installed. The serializer may not need that field.
            }
            _counted.ExceptWith(added);
            return null;
        }
    }

    // They lead to the whole actor system, or to the runtime.
    private static bool IsOfNode(object part) =>
        part is IActorRef or ActorSelection or ActorSystem or ActorPath or Delegate or MemberInfo;

    private static long SizeOf(object part) => part switch
    {
        string text => 2L * text.Length,
        Array array => array.LongLength * SlotOf(array.GetType().GetElementType()!),
        _ => LayoutOf(part.GetType()).Size,
    };

    private static bool TryOpen(object part, Stack<object?> open)
    {
        if (part is not Array array)
        {
            OpenFields(part, open);
            return true;
        }
        var element = array.GetType().GetElementType()!;
        if (!HasReferences(element))
            return true;
        if (array.LongLength + open.Count > MaximumParts)
            return false;
        foreach (var item in array)
            Open(item, element, open);
        return true;
    }

    private static void OpenFields(object part, Stack<object?> open)
    {
        foreach (var field in LayoutOf(part.GetType()).WithReferences)
            Open(field.GetValue(part), field.FieldType, open);
    }

    // A struct is a part of its owner, and its box is only our copy.
    private static void Open(object? value, Type declared, Stack<object?> open)
    {
        if (value is not null && declared.IsValueType)
            OpenFields(value, open);
        else
            open.Push(value);
    }

    private static int SlotOf(Type type) => type.IsValueType ? RuntimeHelpers.SizeOf(type.TypeHandle) : IntPtr.Size;

    private static bool HasReferences(Type type)
    {
        if (type.IsPrimitive || type.IsPointer || type.IsFunctionPointer)
            return false;
        return !type.IsValueType || LayoutOf(type).WithReferences.Length > 0;
    }

    private static Layout LayoutOf(Type type) => _layouts.GetOrAdd(type, static type =>
    {
        const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        List<FieldInfo> fields = [];
        for (var level = type; level is not null; level = level.BaseType)
            fields.AddRange(level.GetFields(Own));
        return new(fields.Sum(field => SlotOf(field.FieldType)), [.. fields.Where(field => HasReferences(field.FieldType))]);
    });

    private long? Measure(object message, long limit, List<object> added)
    {
        Stack<object?> open = new([message]);
        var bytes = 0L;
        while (open.TryPop(out var part))
        {
            if (part is null || IsOfNode(part) || !_counted.Add(part))
                continue;
            added.Add(part);
            bytes += Overhead + SizeOf(part);
            var isTooLarge = bytes > limit || added.Count > MaximumParts;
            if (isTooLarge || !TryOpen(part, open))
                return null;
        }
        return bytes;
    }

    private sealed record Layout(int Size, FieldInfo[] WithReferences);
}
