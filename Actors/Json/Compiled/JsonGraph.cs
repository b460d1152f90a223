using System.Buffers;
using System.Runtime.CompilerServices;

namespace ActorUdp.Json;

/// <summary>
/// The objects of a message that is written: those with a number, which are written once, and those around the current value.
/// Owned by one thread.
/// </summary>
internal sealed class JsonGraph
{
    /// <summary>Newtonsoft reads up to 64 levels, and the innermost ones may be those of a number.</summary>
    public const int MaximumDepth = 60;

    // Above, a hash table is faster than looking at all of them.
    private const int Few = 32;

    // The tables of larger messages aren't kept.
    private const int MaximumKept = 1_024;

    // With so many slots for each object, most searches end at the first one.
    private const int Spread = 4;

    private readonly Held[] _path = new Held[MaximumDepth];
    private readonly Level[] _levels = new Level[MaximumDepth];
    private Held[] _objects = new Held[Few];

    // The numbers by the objects' hash codes; 0: free. Empty for few objects.
    private int[] _slots = [];
    private int _count;
    private int _depth;

    /// <summary>The number of the last object.</summary>
    public int Count => _count;

    /// <summary>Gives an object the next number. The first one is 1.</summary>
    public int Add(object value)
    {
        var indexed = _count > Few ? _count : 0;
        if (_count == _objects.Length)
        {
            Array.Resize(ref _objects, 2 * _count);
            (_slots, indexed) = (new int[Spread * _objects.Length], 0);
        }
        _objects[_count++].Value = value;
        for (; _count > Few && indexed < _count; indexed++)
            SlotOf(_objects[indexed].Value!) = indexed + 1;
        return _count;
    }

    /// <summary>
    /// Like <see cref="NumberOf"/>, and then <see cref="Add"/> if the object has no number, but with one search.
    /// </summary>
    /// <returns>The number that it had before; 0: none.</returns>
    public int FindOrAdd(object value)
    {
        if (_count <= Few || _count == _objects.Length)
        {
            var number = NumberOf(value);
            if (number == 0)
                Add(value);
            return number;
        }
        ref var slot = ref SlotOf(value);
        if (slot != 0)
            return slot;
        _objects[_count++].Value = value;
        slot = _count;
        return 0;
    }

    /// <summary>Returns the number of an object; 0: none.</summary>
    public int NumberOf(object value)
    {
        if (_count > Few)
            return SlotOf(value);
        for (var i = 0; i < _count; i++)
        {
            if (ReferenceEquals(_objects[i].Value, value))
                return i + 1;
        }
        return 0;
    }

    /// <summary>Begins an object. Returns false if it's inside itself or too deep.</summary>
    public bool TryEnter(object value, GraphType format)
    {
        if (!MayEnter(value, format))
            return false;
        _levels[_depth] = new(format.Handle, format.MayEqualOthers);
        _path[_depth++].Value = value;
        return true;
    }

    /// <summary>The same for an object that contains no others, and needs no <see cref="Leave"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MayEnter(object value, GraphType format)
    {
        for (var i = 0; i < _depth; i++)
        {
            // Not the reference: Newtonsoft takes an object for one around it if they are equal.
            var level = _levels[i];
            if ((level.MayEqualOthers || level.Type == format.Handle) && IsLoop(_path[i].Value!, value, format))
                return false;
        }
        return _depth < MaximumDepth;
    }

    public void Leave() => _path[--_depth].Value = null;

    /// <summary>Forgets the message.</summary>
    public void Clear()
    {
        Array.Clear(_objects, 0, _count);
        Array.Clear(_path, 0, _depth);
        if (_objects.Length > MaximumKept)
            (_objects, _slots) = (new Held[Few], []);
        else if (_count > Few)
            Array.Clear(_slots);
        _count = 0;
        _depth = 0;
    }

    // See JsonDepth.Loops.
    private static bool IsLoop(object outer, object value, GraphType format) =>
        format.ComparesChains && outer.GetType() == format.Type ? ReferenceEquals(outer, value) : outer.Equals(value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ref int SlotOf(object value)
    {
        for (var index = RuntimeHelpers.GetHashCode(value); ; index++)
        {
            ref var slot = ref _slots[index & (_slots.Length - 1)];
            if (slot == 0 || ReferenceEquals(_objects[slot - 1].Value, value))
                return ref slot;
        }
    }

    private readonly record struct Level(nint Type, bool MayEqualOthers);
}

/// <summary>What the search for cycles must know about a type.</summary>
internal abstract class GraphType(Type type)
{
    public Type Type => type;

    /// <summary>The type as a number, which is cheaper to store.</summary>
    public nint Handle { get; } = type.TypeHandle.Value;

    /// <summary>Whether an object of this type may say that it equals one of another type.</summary>
    public bool MayEqualOthers { get; } = TrivialCode.MayEqualOtherTypes(type);

    /// <inheritdoc cref="TrivialCode.ComparesChains"/>
    public bool ComparesChains { get; } = TrivialCode.ComparesChains(type);
}

/// <summary>An item of an array. An array of objects would check the type of each one that is stored.</summary>
internal record struct Held(object? Value);

/// <summary>The objects of a message that were read with a number. Others can refer to them. Owned by one thread.</summary>
internal sealed class JsonReferences
{
    // The shortest object with a number has more bytes.
    private const int MinimumLength = 8;

    // Larger arrays are pooled, because allocating them causes full garbage collections.
    private readonly Held[] _few = new Held[256];
    private Held[] _objects;
    private int _count;

    public JsonReferences() => _objects = _few;

    /// <summary>Returns false for numbers that Akka's serializer doesn't write.</summary>
    /// <param name="number">The number, from 1.</param>
    /// <param name="value">The object.</param>
    /// <param name="messageLength">Limits the number.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryAdd(int number, object value, int messageLength)
    {
        if (number > _objects.Length && number <= messageLength / MinimumLength)
            Grow(number);
        if (number <= 0 || number > _objects.Length || _objects[number - 1].Value is not null)
            return false;
        _objects[number - 1].Value = value;
        _count = Math.Max(_count, number);
        return true;
    }

    public object? Find(int number) => number > 0 && number <= _count ? _objects[number - 1].Value : null;

    public void Clear()
    {
        Array.Clear(_objects, 0, _count);
        _count = 0;
        if (_objects != _few)
        {
            ArrayPool<Held>.Shared.Return(_objects);
            _objects = _few;
        }
    }

    private void Grow(int length)
    {
        var larger = ArrayPool<Held>.Shared.Rent(Math.Max(length, 2 * _objects.Length));
        var count = _count;
        Array.Clear(larger);
        Array.Copy(_objects, larger, count);
        Clear();
        (_objects, _count) = (larger, count);
    }
}
