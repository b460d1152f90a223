using ActorUdp.Remote.Serializers;
using MessagePack;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// Options for messages from nodes that aren't trusted, and what is known about the message that is written or read. Owned by one thread.
/// </summary>
internal sealed class RecordOptions : MessagePackSerializerOptions, IDisposable
{
    // MessagePack reads more levels. Each object has up to two.
    private const int MaximumDepth = 100;

    [ThreadStatic]
    private static RecordOptions? _idle;

    private readonly JsonGraph _written = new();
    private readonly List<object> _read = [];
    private object? _unfit;
    private int _depth;

    private RecordOptions(ActorPaths actors, FastFormats? formats)
        : base(Standard.WithResolver(RecordResolver.Instance).WithSecurity(RecordSecurity.Instance)) => (Actors, Formats) = (actors, formats);

    public ActorPaths Actors { get; }

    /// <summary>The formats of objects inside messages; null: there are none.</summary>
    public FastFormats? Formats { get; }

    /// <summary>The formats of the objects inside this message whose types it names.</summary>
    public List<MessageFormat> Parts { get; } = [];

    /// <summary>The message that is read.</summary>
    public ArraySegment<byte> Message { get; set; }

    /// <summary>Whether to find out where a problem is.</summary>
    public bool Locates { get; set; }

    /// <summary>Why the message doesn't fit; null if it does. The rest of it needn't be written.</summary>
    public string? Problem { get; private set; }

    /// <summary>Returns this thread's options. While they are in use, another message gets others.</summary>
    public static RecordOptions Rent(ActorPaths actors, FastFormats? formats)
    {
        var options = _idle is { } idle && ReferenceEquals(idle.Formats, formats) && ReferenceEquals(idle.Actors, actors) ? idle : new RecordOptions(actors, formats);
        _idle = null;
        return options;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _written.Clear();
        _read.Clear();
        Parts.Clear();
        Message = default;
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
        if (Locates && _unfit is { } unfit && members.FirstOrDefault(member => Equals(member.Get(container), unfit)) is { } member)
            (Problem, _unfit) = ($"{container.GetType().Name}.{member.Name} {Problem}", null);
    }

    /// <summary>Begins an object. If the message already contains it, writes only its number.</summary>
    public bool TryEnter(ref MessagePackWriter writer, object value)
    {
        if (Problem is null && _written.NumberOf(value) is > 0 and int number)
        {
            writer.Write(number);
            return false;
        }
        if (Problem is null && _depth == MaximumDepth)
            Fail(this, $"contains more than {MaximumDepth} objects inside each other, or cycles");
        if (Problem is not null)
        {
            writer.WriteNil();
            return false;
        }
        _depth++;
        return true;
    }

    /// <summary>Ends an object. It gets a number only now, so that readers know each object that others refer to.</summary>
    public void Leave(object value)
    {
        _depth--;
        _written.Add(value);
    }

    /// <summary>Begins and ends an object that contains no others. Returns false if <see cref="TryEnter"/> would, and changes nothing then.</summary>
    public bool TryAddFlat(object value) => Problem is null && _depth < MaximumDepth && _written.FindOrAdd(value) == 0;

    /// <summary>An object was read.</summary>
    public void Remember(object value) => _read.Add(value);

    /// <summary>Several objects were read.</summary>
    public void RememberAll(ReadOnlySpan<object> values) => _read.AddRange(values);

    /// <summary>Returns an object that was read before.</summary>
    public object Find(int number) => _read[number - 1];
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
