using System.Linq.Expressions;
using System.Reflection;

namespace ActorUdp.FastMessages.Contracts;

/// <summary>Returns why a format would change a value; null if it doesn't.</summary>
internal delegate string? ValueCheck(object value);

/// <summary>Parts of a <see cref="ValueCheck"/>.</summary>
internal static class ValueChecks
{
    /// <summary>Whether a member of a type can hold an object of another type. Arrays can if their items can.</summary>
    public static bool MayBeDerived(Type type) => type.IsArray ? MayBeDerived(type.GetElementType()!) : !type.IsSealed;

    /// <summary>Compiles the code that reads a property or field.</summary>
    public static Func<object, object?> GetterOf(MemberInfo member)
    {
        var instance = Expression.Parameter(typeof(object));
        var value = Expression.MakeMemberAccess(Expression.Convert(instance, member.DeclaringType!), member);
        return Expression.Lambda<Func<object, object?>>(Expression.Convert(value, typeof(object)), instance).Compile();
    }
}
