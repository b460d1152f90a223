using System.Collections;
using System.Collections.Concurrent;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Measures a message of Protobuf before it is written, because the writer calls itself without a limit. It only follows the
/// fields that lead to a type which can contain itself. Most types have none. Thread-safe.
/// </summary>
internal static class ProtobufDepth
{
    // The limit of Protobuf's reader.
    private const int MaximumDepth = 100;

    private static readonly ConcurrentDictionary<Type, FieldDescriptor[]> _fields = new();

    /// <summary>Whether messages of this type can have any depth.</summary>
    public static bool MayNest(IMessage message) => FieldsOf(message) is not [];

    /// <param name="message">The message.</param>
    /// <param name="maximumSize"><c>actor-udp.maximum-message-size</c>.</param>
    public static MessageLimitException? FindExcess(IMessage message, int maximumSize)
    {
        // Each inner message has a tag and a length.
        var parts = SizeLimit.LongestWritten(maximumSize) / 2;
        if (Fits(message, depth: 0, ref parts))
            return null;
        return parts < 0
            ? SizeLimit.TooLarge(maximumSize)
            : new(MaximumDepth, "levels, the limit for Protobuf, or a cycle");
    }

    private static bool Fits(IMessage message, int depth, ref long parts)
    {
        if (depth > MaximumDepth || --parts < 0)
            return false;
        foreach (var field in FieldsOf(message))
        {
            var value = field.Accessor.GetValue(message);
            if (value is IMessage inner && !Fits(inner, depth + 1, ref parts))
                return false;
            if (!field.IsRepeated)
                continue;

            // The entry of a map is a level of its own.
            foreach (IMessage item in field.IsMap ? ((IDictionary)value).Values : (IEnumerable)value)
            {
                if (!Fits(item, depth + (field.IsMap ? 2 : 1), ref parts))
                    return false;
            }
        }
        return true;
    }

    private static FieldDescriptor[] FieldsOf(IMessage message) =>
        _fields.GetOrAdd(message.GetType(), static (_, message) => Examine(message), message);

    private static FieldDescriptor[] Examine(IMessage message)
    {
        try
        {
            Dictionary<MessageDescriptor, bool> leadsToCycle = [];
            return [.. InnerFieldsOf(message.Descriptor).Where(field => LeadsToCycle(field.MessageType, leadsToCycle))];
        }
        catch (Exception)
        {
            // A class that the application has written itself may have no descriptor.
            return [];
        }
    }

    private static bool LeadsToCycle(MessageDescriptor type, Dictionary<MessageDescriptor, bool> known)
    {
        // If the search comes back to this type, that is a cycle.
        if (known.TryAdd(type, true))
            known[type] = InnerFieldsOf(type).Any(field => LeadsToCycle(field.MessageType, known));
        return known[type];
    }

    private static IEnumerable<FieldDescriptor> InnerFieldsOf(MessageDescriptor type) =>
        type.Fields.InDeclarationOrder().Where(field => field.FieldType is FieldType.Message or FieldType.Group);
}
