using System.Globalization;

namespace ActorUdp.Json;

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
    public bool IsSize { get; init; }
}
