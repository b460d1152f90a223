using System.Text.Json;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// The objects with a number that the receiver has when it reads a certain place of a message. A reference to any other one
/// arrives as null. Owned by one thread.
/// </summary>
internal sealed class ReceivedObjects
{
    // Most messages have no reference, and need no table.
    private readonly List<(object? Value, JsonElement Number)> _latest = [];
    private readonly List<Unfinished> _unfinished = [];
    private Dictionary<object, string>? _byValue;
    private HashSet<string>? _numbers;

    public IReadOnlyDictionary<object, string> Numbers
    {
        get
        {
            Update();
            return _byValue!;
        }
    }

    /// <param name="value">The object; null: unknown.</param>
    /// <param name="json">Its JSON, with or without a number.</param>
    public void Add(object? value, JsonElement json)
    {
        if (JsonHeads.Of(json, "$id"u8) is { } number)
            _latest.Add((value, number));
    }

    public bool Has(string number)
    {
        Update();
        return _numbers!.Contains(number);
    }

    /// <summary>Begins an object that the receiver only creates after it has read its members.</summary>
    public void Begin(object value) => _unfinished.Add(new(value));

    /// <summary>Ends that object.</summary>
    public Unfinished End()
    {
        var last = _unfinished[^1];
        _unfinished.RemoveAt(_unfinished.Count - 1);
        return last;
    }

    /// <summary>Returns null if the receiver has created the object, or hasn't begun to.</summary>
    public Unfinished? FindUnfinished(object value) => _unfinished.Find(other => ReferenceEquals(other.Value, value));

    /// <summary>Copies what is known, before the tables grow or the text of a number is gone.</summary>
    public void Update()
    {
        _byValue ??= new(ReferenceEqualityComparer.Instance);
        _numbers ??= [];
        foreach (var (value, json) in _latest)
        {
            var number = json.ToString();
            _numbers.Add(number);
            if (value is not null)
                _byValue.TryAdd(value, number);
        }
        _latest.Clear();
    }

    /// <summary>An object whose constructor hasn't run yet.</summary>
    public sealed record Unfinished(object Value)
    {
        /// <summary>For each member that refers to it: its owner and its name, as JSON.</summary>
        public List<string>? Links { get; set; }

        /// <summary>Whether something refers to it that the receiver can't change afterwards.</summary>
        public bool MustBeEarly { get; set; }
    }
}
