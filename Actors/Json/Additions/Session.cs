using System.Globalization;

namespace ActorUdp.Json;

/// <summary>
/// One text that Newtonsoft writes or reads with added values. Newtonsoft passes no state to the parts of a contract, so they
/// find it as <see cref="Current"/>. It also numbers the objects, as Newtonsoft does. Owned by one thread.
/// </summary>
/// <param name="log">Gets the values that are lost.</param>
/// <param name="isFailure">Whether the text is the cause of a <c>Status.Failure</c>, of which Akka calls no member.</param>
internal sealed class Session(LostValuesLog log, bool isFailure) : IReferenceResolver
{
    private readonly OrderedDictionary<object, string> _written = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<string, object> _read = [];
    private int _lastNumber;

    /// <summary>Null if a converter uses its serializer on another thread.</summary>
    [field: ThreadStatic]
    public static Session? Current { get; set; }

    public LostValuesLog Log => log;

    public bool IsFailure => isFailure;

    /// <summary>The member whose getter has run last, and whether that has returned a zero.</summary>
    public (string? Name, bool IsZero) LastMember { get; set; }

    /// <summary>The first member or type that needs the <see cref="Mark"/>; null: none.</summary>
    public string? FirstAdded { get; set; }

    /// <summary>Null if the text is written, or the reader stores into no field.</summary>
    public StoredValues? Stored { get; init; }

    /// <summary>Whether the reader has lost its place in <see cref="TryRead"/>, so that the text must be read again.</summary>
    public bool IsOutOfStep { get; private set; }

    /// <summary>Whether this is that second reading, in which <see cref="TryRead"/> skips all objects.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>Whether content is being written that Akka doesn't write. After a failure, it says where that was.</summary>
    public bool IsInContent { get; private set; }

    /// <summary>Reads a value that Akka's reader skips, so that its failure must not cost the message.</summary>
    /// <returns>Null if it can't be read. The reader is at the end of the value in both cases.</returns>
    public static object? TryRead(JsonReader reader, string member, Func<object?> read)
    {
        if (Current is not { } session)
            return read();
        var depth = reader.Depth;
        var before = session.Stored?.Save() ?? default;
        try
        {
            if (!session.IsRepeated || reader.TokenType is not (JsonToken.StartObject or JsonToken.StartArray))
                return read();
            session.Log.OnLoss(member, "It is skipped, because another value of its message can't be read.");
        }
        catch (Exception e) when (e is not OutOfMemoryException && !session.IsOutOfStep)
        {
            session.Log.OnLoss(member, $"Its value can't be read: {e.GetBaseException().Message}");

            // Newtonsoft consumes the first character of a value that has another kind than it expects.
            session.IsOutOfStep = e is JsonReaderException && !session.IsRepeated;
            if (session.IsOutOfStep)
                throw;
        }
        if (reader.Depth == depth)
            reader.Skip();
        while (reader.Depth > depth && reader.Read())
            continue;
        session.Stored?.OnFailed(before);
        return null;
    }

    /// <summary>A value of a type in the table is written.</summary>
    public void OnAdded(Type type) => FirstAdded ??= LastMember.Name is { } member ? $"{type} at {member}" : $"{type}";

    /// <summary>Returns the parts of a type in the table. Each must be written before the next one is taken.</summary>
    /// <param name="type">The type.</param>
    /// <param name="parts">Its parts, with their names.</param>
    /// <param name="isSkipped">Whether Akka's reader skips them. It couldn't resolve references to the objects in them.</param>
    public IEnumerable<T> Add<T>(Type type, IEnumerable<T> parts, bool isSkipped)
    {
        var written = _written.Count;
        var wasInContent = IsInContent;
        foreach (var part in parts)
        {
            OnAdded(type);
            IsInContent = true;
            yield return part;
        }
        IsInContent = wasInContent;
        while (isSkipped && _written.Count > written)
            _written.RemoveAt(_written.Count - 1);
    }

    public bool IsReferenced(object context, object value) => _written.ContainsKey(value);

    public string GetReference(object context, object value) => _written.TryGetValue(value, out var number)
        ? number
        : _written[value] = (++_lastNumber).ToString(CultureInfo.InvariantCulture);

    public void AddReference(object context, string reference, object value) => _read[reference] = value;

    public object ResolveReference(object context, string reference)
    {
        var value = _read.GetValueOrDefault(reference);
        Stored?.OnReference(value);
        return value!;
    }
}
