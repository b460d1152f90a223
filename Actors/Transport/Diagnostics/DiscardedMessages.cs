using ActorUdp.Timing;

namespace ActorUdp.Diagnostics;

/// <summary>The messages that this node has discarded recently, by type and reason. It keeps no content. Thread-safe.</summary>
internal sealed class DiscardedMessages(TransportClock clock)
{
    private readonly RecentCases<(Type Type, UnsentReason Reason, Type? Exception)> _unsent = new(clock);
    private readonly RecentCases<(string? Type, MessageDropReason Reason)> _dropped = new(clock);

    /// <summary>Whether some were for a node that couldn't be reached.</summary>
    public bool HasGivenUp => Array.Exists(_unsent.Read(), one => one.What.Reason == UnsentReason.NoAnswer);

    public void OnUnsent(Type type, UnsentReason reason, Exception? cause) =>
        _unsent.Add((type, reason, cause?.GetBaseException().GetType()));

    /// <param name="type">What the sender calls the type; null if that isn't known.</param>
    /// <param name="reason">The reason.</param>
    public void OnDropped(string? type, MessageDropReason reason) =>
        _dropped.Add((type is null ? null : ShortText.Of(type), reason));

    public IEnumerable<Problem> Problems()
    {
        foreach (var ((type, reason, exception), count) in _unsent.Read())
        {
            // Each restart of another node causes the others. A node that stays away is a problem of its own.
            var isBad = reason is not (UnsentReason.NoAnswer or UnsentReason.Quarantined or UnsentReason.ShuttingDown);
            var text = $"Messages of type {ShortText.Of(type)}: {count} discarded, because {TextOf(reason, exception)}.";
            yield return Problem.BadOrNote(isBad, NodeProblemKind.MessagesDiscarded, text);
        }
        foreach (var ((type, reason), count) in _dropped.Read())
        {
            // A restart can also leave messages for an old address.
            var isBad = reason != MessageDropReason.UnknownRecipient;
            var ofType = type is null ? "" : $" of type {type}";
            yield return Problem.BadOrNote(
                isBad, NodeProblemKind.MessagesDiscarded, $"Received messages{ofType}: {count} discarded ({reason}).");
        }
    }

    private static string TextOf(UnsentReason reason, Type? exception) => reason switch
    {
        _ when exception == typeof(OutOfMemoryException) => "this process ran out of memory",
        UnsentReason.NotSerializable => $"their serializer failed with {exception?.Name}",
        UnsentReason.MessageTooLarge => "they were too large",
        UnsentReason.QueueFull => "too many messages waited for their node",
        UnsentReason.TlsFailed => "the TLS handshake with their node failed",
        UnsentReason.Quarantined => "their node was quarantined",
        UnsentReason.ShuttingDown => "this node was shutting down",
        _ => "their node couldn't be reached",
    };
}
