using MessagePack;

namespace ActorUdp.FastMessages.Contracts;

/// <summary>Finds the application's own comparers in sets and dictionaries. The binary formats would lose them.</summary>
internal static class Comparers
{
    /// <summary>Returns what finds such a comparer in a collection of a type; null: the type has none.</summary>
    public static ValueCheck? CheckOf(Type collection)
    {
        var property = collection.GetProperty("Comparer") ?? collection.GetProperty("KeyComparer");
        if (property is not { PropertyType: { IsGenericType: true, GenericTypeArguments: [var key] } declared })
            return null;
        var comparerOf = ValueChecks.GetterOf(property);
        var usual = UsualOf(key, isOrder: declared.GetGenericTypeDefinition() == typeof(IComparer<>));
        return value =>
        {
            var comparer = comparerOf(value)!.GetType();

            // Collections that MessagePack has read have one of its comparers.
            var isUsual = Array.IndexOf(usual, comparer) >= 0 || comparer.Assembly == typeof(MessagePackSecurity).Assembly;
            return isUsual ? null : $"has the comparer {comparer}";
        };
    }

    private static Type[] UsualOf(Type key, bool isOrder)
    {
        var owner = (isOrder ? typeof(Comparer<>) : typeof(EqualityComparer<>)).MakeGenericType(key);
        var usual = owner.GetProperty(nameof(Comparer<>.Default))!.GetValue(null)!.GetType();
        return isOrder ? [usual] : [usual, StringComparer.Ordinal.GetType()];
    }
}
