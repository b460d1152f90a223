using System.Globalization;

namespace ActorUdp.Remote.Serializers;

/// <summary>A message exceeds a limit in docs/reference/serializers.md. The text can follow the name of its type.</summary>
internal sealed class MessageLimitException : Exception
{
    /// <param name="limit">The limit.</param>
    /// <param name="what">What it counts.</param>
    public MessageLimitException(int limit, string what)
        : this(string.Create(CultureInfo.InvariantCulture, $"it has more than {limit:N0} {what}"))
    {
    }

    public MessageLimitException(string message)
        : base(message)
    {
    }

    /// <summary>Whether it is too large. Otherwise, it is too deep.</summary>
    public bool IsSize { get; private init; }

    /// <summary>
    /// After so many bytes, writers give up. Shared objects can make a message grow without an end. Until then, the report of a
    /// message that is too large can name its size.
    /// </summary>
    /// <param name="maximum"><c>actor-udp.maximum-message-size</c>.</param>
    public static long LongestWritten(int maximum) => 2L * maximum;

    /// <summary>A writer has reached <see cref="LongestWritten"/>.</summary>
    public static MessageLimitException TooLarge(int maximum) => new(
        $"more than {LongestWritten(maximum)} bytes exceed actor-udp.maximum-message-size = {maximum}. Raise it on both nodes")
    {
        IsSize = true,
    };
}
