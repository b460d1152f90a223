using System.Buffers;
using MessagePack;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// Options for messages from nodes that aren't trusted, and what is known about the message that is written or read.
/// Owned by one thread.
/// </summary>
internal sealed class RecordOptions : MessagePackSerializerOptions, IDisposable
{
    // MessagePack reads 500 levels. The innermost one isn't counted here if it is a collection of simple values.
    private const int MaximumDepth = 499;

    [ThreadStatic]
    private static RecordOptions? _idle;

    private readonly JsonGraph _written = new();
    private readonly List<object> _read = [];

    // The objects and collections around the current value.
    private readonly Held[] _around = new Held[MaximumDepth];
    private object? _unfit;
    private int _depth;
    private long _longest;

    private RecordOptions(ActorPaths actors, FastFormats? formats)
        : base(Standard.WithResolver(RecordResolver.Instance).WithSecurity(RecordSecurity.Instance)) =>
        (Actors, Formats) = (actors, formats);

    public ActorPaths Actors { get; }

    /// <summary>The formats of objects inside messages; null: there are none.</summary>
    public FastFormats? Formats { get; }

    /// <summary>The formats of the objects inside this message whose types it names.</summary>
    public List<MessageFormat> Parts { get; } = [];

    /// <summary>The message that is read.</summary>
    public ArraySegment<byte> Message { get; set; }

    /// <summary>The message that is written.</summary>
    public ArrayBufferWriter<byte>? Output { get; set; }

    /// <summary>Whether to find out where a problem is.</summary>
    public bool Locates { get; set; }

    /// <summary>Why the message doesn't fit; null if it does. The rest of it needn't be written.</summary>
    public string? Problem { get; private set; }

    /// <summary>Returns this thread's options. While they are in use, another message gets others.</summary>
    public static RecordOptions Rent(ActorPaths actors, FastFormats? formats)
    {
        var options = _idle is { } idle && ReferenceEquals(idle.Formats, formats) && ReferenceEquals(idle.Actors, actors)
            ? idle
            : new RecordOptions(actors, formats);
        _idle = null;
        var maximum = actors.Encoder?.MaximumMessage ?? int.MaxValue;
        options._longest = Math.Min(maximum, SizeLimit.LongestWritten(maximum));
        return options;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _written.Clear();
        _read.Clear();
        Parts.Clear();
        Message = default;
        Output = null;
        Array.Clear(_around, 0, _depth);
        (Problem, _unfit, _depth) = (null, null, 0);
        _idle = this;
    }

    /// <summary>The message contains something that can't be written.</summary>
    public void Fail(object value, string problem)
    {
        Problem ??= problem;
        _unfit ??= value;
    }

    /// <summary>Says which member of an object contains what can't be written, if the object itself does.</summary>
    public void Locate(object container, IEnumerable<RecordMember> members)
    {
        if (Locates && _unfit is { } unfit
            && members.FirstOrDefault(member => Equals(member.Get(container), unfit)) is { } member)
        {
            (Problem, _unfit) = ($"{container.GetType().Name}.{member.Name} {Problem}", null);
        }
    }

    /// <summary>Begins an object. If the message already contains it, writes only its number.</summary>
    public bool TryEnter(ref MessagePackWriter writer, object value)
    {
        if (Problem is null && _written.NumberOf(value) is > 0 and int number)
        {
            writer.Write(number);
            return false;
        }
        return TryDescend(ref writer, value);
    }

    /// <summary>Ends an object. It gets a number only now, so that readers know each object that others refer to.</summary>
    public void Leave(object value)
    {
        Ascend();
        _written.Add(value);
    }

    /// <summary>Begins a level, as each formatter must that may call itself. Writes nil if the message doesn't fit.</summary>
    /// <param name="writer">The writer.</param>
    /// <param name="value">What the level writes; null if another level finds each cycle through it.</param>
    public bool TryDescend(ref MessagePackWriter writer, object? value)
    {
        // Otherwise, the writer only reports its bytes when the buffer is full, and that doubles once more.
        if (Output?.Capacity > _longest)
            writer.Flush();
        if (Problem is null && FindExcess(value) is { } excess)
            Fail(this, excess);
        if (Problem is not null)
        {
            writer.WriteNil();
            return false;
        }
        _around[_depth++].Value = value;
        return true;
    }

    public void Ascend() => _around[--_depth].Value = null;

    /// <summary>
    /// Begins and ends an object that contains no others. Returns false if <see cref="TryEnter"/> would, and changes nothing
    /// then.
    /// </summary>
    public bool TryAddFlat(object value) => Problem is null && _depth < MaximumDepth && _written.FindOrAdd(value) == 0;

    /// <summary>An object was read.</summary>
    public void Remember(object value) => _read.Add(value);

    /// <summary>Several objects were read.</summary>
    public void RememberAll(ReadOnlySpan<object> values) => _read.AddRange(values);

    /// <summary>Returns an object that was read before.</summary>
    public object Find(int number) => _read[number - 1];

    private string? FindExcess(object? value)
    {
        if (_depth == MaximumDepth)
            return "contains 500 or more levels";

        // Lists that share their items can grow without an end.
        if (_depth > 1 && Output?.WrittenCount > _longest)
            return "is larger than actor-udp.maximum-message-size, or than a quarter of this process's heap";
        if (value is null)
            return null;
        foreach (var outer in _around.AsSpan(0, _depth))
        {
            if (ReferenceEquals(outer.Value, value))
                return "contains a cycle";
        }
        return null;
    }
}

/// <summary>Protects against attackers who choose the keys of dictionaries.</summary>
internal sealed class RecordSecurity : MessagePackSecurity
{
    private RecordSecurity()
        : base(UntrustedData)
    {
    }

    public static RecordSecurity Instance { get; } = new();

    /// <inheritdoc/>
    protected override IEqualityComparer<T> GetHashCollisionResistantEqualityComparer<T>() => typeof(T) == typeof(string)
        // .NET's collections protect themselves, and the application gets the comparer that it expects.
        ? EqualityComparer<T>.Default
        : base.GetHashCollisionResistantEqualityComparer<T>();

    /// <inheritdoc/>
    protected override MessagePackSecurity Clone() => new RecordSecurity();
}
