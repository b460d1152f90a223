using System.Globalization;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>Numbers the objects that are written, as Newtonsoft does, and finds them again. Owned by one thread.</summary>
/// <param name="prefix">Separates the numbers from those in other texts of the same message.</param>
/// <param name="earlier">The objects that the receiver has got before this text, with their numbers.</param>
internal sealed class ObjectNumbers(string prefix = "", IReadOnlyDictionary<object, string>? earlier = null) : IReferenceResolver
{
    private readonly Dictionary<object, string> _numbers = new(ReferenceEqualityComparer.Instance);
    private readonly List<object> _objects = [];

    /// <summary>Returns null if no object has the number.</summary>
    public object? Find(string? number)
    {
        if (number is null || !number.StartsWith(prefix, StringComparison.Ordinal))
            return null;
        var isNumber = int.TryParse(number.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var index);
        return isNumber ? _objects.ElementAtOrDefault(index - 1) : null;
    }

    public bool IsReferenced(object context, object value) => _numbers.ContainsKey(value) || earlier?.ContainsKey(value) == true;

    public string GetReference(object context, object value)
    {
        if (_numbers.TryGetValue(value, out var number) || earlier?.TryGetValue(value, out number) == true)
            return number!;
        _objects.Add(value);
        return _numbers[value] = prefix + _objects.Count.ToString(CultureInfo.InvariantCulture);
    }

    // A converter may copy an object with the serializer that writes it.
    public void AddReference(object context, string reference, object value)
    {
    }

    public object ResolveReference(object context, string reference) => Find(reference)!;
}
