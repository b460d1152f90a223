using System.Linq.Expressions;
using ActorUdp.Remote.Internals;
using Akka.Serialization;

namespace ActorUdp.FastMessages;

/// <summary>
/// A type of message of Akka with the application's message inside. Akka serializes that with the serializer for its type.
/// Immutable.
/// </summary>
internal sealed class Container
{
    private readonly string _serializer;
    private readonly Func<object, object?> _messageIn;
    private readonly Func<object, object, object> _with;

    private Container(Type type, ContainerShape shape)
    {
        (_serializer, var message, var constructor, var arguments) = shape;
        ParameterExpression outer = Expression.Parameter(typeof(object)), inner = Expression.Parameter(typeof(object));
        Expression typed = Expression.Convert(outer, type);
        _messageIn = Expression.Lambda<Func<object, object?>>(Expression.Property(typed, message), outer).Compile();
        var values = arguments.Select(
            argument => argument == message ? (Expression)inner : Expression.Property(typed, argument));
        _with = Expression.Lambda<Func<object, object, object>>(Expression.New(constructor, values), outer, inner).Compile();
    }

    /// <returns>Null if the type isn't a container, or if this version of Akka has other members than expected.</returns>
    public static Container? Of(Type type) => FastMessagesInternals.ShapeOf(type) is { } shape ? new(type, shape) : null;

    /// <summary>
    /// Whether a serializer treats the message inside as a message. Others, such as Akka's default one before the extension has
    /// started, write it as a member.
    /// </summary>
    public bool IsFor(Serializer serializer) => serializer.GetType().FullName == _serializer;

    public object? MessageIn(object container) => _messageIn(container);

    /// <summary>A copy with another message inside.</summary>
    public object With(object container, object message) => _with(container, message);
}
