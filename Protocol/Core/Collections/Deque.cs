namespace ActorUdp.Protocol;

/// <summary>A queue that also takes items at its front. Not thread-safe.</summary>
internal sealed class Deque<T>
{
    private T[] _items = [];
    private int _first;

    public int Count { get; private set; }

    public int Capacity => _items.Length;

    /// <summary>The first item. It must exist, and the reference is valid until the next change.</summary>
    public ref readonly T Peek() => ref _items[_first];

    public void Enqueue(in T item)
    {
        EnsureCapacity(Count + 1);
        _items[(_first + Count++) % _items.Length] = item;
    }

    public void AddFirst(in T item)
    {
        EnsureCapacity(Count + 1);
        _first = (_first + _items.Length - 1) % _items.Length;
        _items[_first] = item;
        Count++;
    }

    public T Dequeue()
    {
        Invariant.Check(Count > 0, "only an item that exists is taken");
        var item = _items[_first];
        _items[_first] = default!;
        _first = (_first + 1) % _items.Length;
        Count--;
        return item;
    }

    public void EnsureCapacity(int capacity)
    {
        if (capacity > _items.Length)
            Resize(Math.Max(capacity, Math.Max(4, 2 * _items.Length)));
    }

    /// <param name="capacity">At least <see cref="Count"/>.</param>
    public void Resize(int capacity)
    {
        var items = new T[capacity];
        var untilEnd = Math.Min(Count, _items.Length - _first);
        _items.AsSpan(_first, untilEnd).CopyTo(items);
        _items.AsSpan(0, Count - untilEnd).CopyTo(items.AsSpan(untilEnd));
        _items = items;
        _first = 0;
    }
}
