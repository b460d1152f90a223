using System.Reflection;

namespace ActorUdp.FastMessages.Contracts;

/// <summary>Finds what a message would lose.</summary>
internal static class HiddenState
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>
    /// Returns a field of a type whose value isn't the one of a member that messages contain; null: there is none.
    /// </summary>
    /// <param name="type">The type.</param>
    /// <param name="written">The properties and fields that messages contain, or that the application ignores.</param>
    public static FieldInfo? Find(Type type, IReadOnlyCollection<MemberInfo> written)
    {
        for (var declaring = type; declaring is not null && declaring != typeof(object); declaring = declaring.BaseType)
        {
            foreach (var field in declaring.GetFields(Declared))
            {
                var name = PropertyOf(field);
                if (!written.Any(member => member.DeclaringType == declaring && (member is PropertyInfo property
                    ? name.Equals(property.Name, StringComparison.OrdinalIgnoreCase)
                        && property.PropertyType.IsAssignableFrom(field.FieldType)
                    : member.Name == field.Name)))
                {
                    return field;
                }
            }
        }
        return null;
    }

    /// <summary>The name of the property that a field stores the value of, as compilers and people usually name both.</summary>
    private static string PropertyOf(FieldInfo field)
    {
        // <Name>k__BackingField, <name>P of a constructor's parameter, Name@ in F#, m_name, _name
        var name = field.Name;
        return name[0] == '<' ? name[1..name.IndexOf('>', StringComparison.Ordinal)]
            : name.EndsWith('@') ? name[..^1]
            : (name.StartsWith("m_", StringComparison.Ordinal) ? name[2..] : name).TrimStart('_');
    }
}
