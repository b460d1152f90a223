using System.Reflection;
using System.Runtime.Serialization;
using Newtonsoft.Json;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// The public properties of a <c>[Serializable]</c> exception that doesn't write its own fields, such as one of F#. Akka's JSON
/// lacks them, but Akka's serializer for exceptions sends them. Exact JSON has them in one more member.
/// </summary>
internal static class ExceptionProperties
{
    /// <summary>Returns the values by their names, except other exceptions, which may lead back to this one.</summary>
    public static Dictionary<string, object?> Of(Exception exception) => FieldsOf(exception.GetType())
        .Select(own => (own.Name, Value: own.Field.GetValue(exception)))
        .Where(own => own.Value is not Exception)
        .ToDictionary();

    /// <param name="exception">The new exception.</param>
    /// <param name="sent">Its members in the message.</param>
    /// <param name="reader">Reads the result of <see cref="Of"/>.</param>
    public static object Restore(object exception, SerializationInfo sent, ExactReader reader)
    {
        var fields = FieldsOf(exception.GetType()).ToArray();
        var values = fields is [] ? [] : Read(sent, reader);
        foreach (var (name, field) in fields)
        {
            if (values.TryGetValue(name, out var value))
                field.SetValue(exception, value);
        }
        return exception;
    }

    private static Dictionary<string, object?> Read(SerializationInfo sent, ExactReader reader)
    {
        try
        {
            var exact = Convert.FromBase64String(sent.GetString(ExactContracts.ContentName)!);
            return (Dictionary<string, object?>)reader.Read(exact);
        }
        catch (Exception e) when (e is SerializationException or JsonException)
        {
            // The sender has none, or the receiver can't create one of them. The failure must still arrive.
            return [];
        }
    }

    private static IEnumerable<(string Name, FieldInfo Field)> FieldsOf(Type type) =>
        from property in type.GetProperties(BindingFlags.Instance | BindingFlags.Public).DistinctBy(own => own.Name)
        where IsLeftOut(property, type)
        let field = FieldUse.BehindMember(property)
        where field is not null && !field.IsDefined(typeof(NonSerializedAttribute))
        select (property.Name, field);

    private static bool IsLeftOut(PropertyInfo property, Type type)
    {
        var isIgnored = property.IsDefined(typeof(JsonIgnoreAttribute)) || property.IsDefined(typeof(IgnoreDataMemberAttribute));
        if (isIgnored || property.GetMethod is not { IsPublic: true } || TrivialCode.IsOfDotNet(property.DeclaringType!))
            return false;

        // A class that overrides this method has chosen what it writes.
        var writer = type.GetMethod("GetObjectData", [typeof(SerializationInfo), typeof(StreamingContext)])!.DeclaringType!;
        return !writer.IsAssignableTo(property.DeclaringType);
    }
}
