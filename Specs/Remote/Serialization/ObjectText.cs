using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>
/// Describes an object with all its fields, so that two objects with the same description are the same to a program.
/// </summary>
internal sealed class ObjectText
{
    private readonly StringBuilder _text = new();
    private readonly Dictionary<object, int> _known = new(ReferenceEqualityComparer.Instance);

    public static string Of(object? value)
    {
        var text = new ObjectText();
        text.Add(value);
        return text._text.ToString();
    }

    private void Add(object? value)
    {
        switch (value)
        {
            case null:
                _text.Append("null");
                return;
            case string text:
                _text.Append('"').AppendJoin(',', text.Select(c => (int)c)).Append('"');
                return;
            case double number:
                _text.Append(number.GetType().Name).Append(BitConverter.DoubleToInt64Bits(number));
                return;
            case float number:
                _text.Append(number.GetType().Name).Append(BitConverter.SingleToInt32Bits(number));
                return;
            case DateTime time:
                _text.Append(time.Ticks).Append(time.Kind);
                return;
            case DateTimeOffset time:
                _text.Append(time.Ticks).Append(time.Offset);
                return;
            case IActorRef or ActorPath or Address or Type or Delegate or Uri or CultureInfo or Props:
            case Newtonsoft.Json.Linq.JToken or Exception or Version or Lazy<int>:
                _text.Append(value.GetType().Name).Append(value);
                return;
            case decimal or Enum or Guid or TimeSpan:
            case object when value.GetType().IsPrimitive:
                _text.Append(value.GetType().Name).Append(CultureInfo.InvariantCulture, $"{value}");
                return;
        }
        var type = value.GetType();

        // Nobody notices whether two empty arrays are the same.
        if (!type.IsValueType && value is not Array { Length: 0 } && !_known.TryAdd(value, _known.Count))
        {
            _text.Append('#').Append(_known[value]);
            return;
        }
        _text.Append(type).Append('{');

        // Enumerating a default ImmutableArray fails.
        var items = type.IsValueType ? null : value as IEnumerable;
        if (items is not null)
        {
            foreach (var item in items)
            {
                Add(item);
                _text.Append(' ');
            }
        }

        // Collections of the framework have spare capacity and versions.
        for (var level = type; level is not null && level != typeof(object); level = level.BaseType)
        {
            if (items is not null && level.Namespace?.StartsWith("System", StringComparison.Ordinal) != false)
                continue;
            foreach (var field in level.GetFields(
                BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly))
            {
                _text.Append(field.Name).Append('=');
                Add(field.GetValue(value));
                _text.Append(' ');
            }
        }
        _text.Append('}');
    }
}
