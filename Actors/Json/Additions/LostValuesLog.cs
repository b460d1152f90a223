using System.Runtime.CompilerServices;

namespace ActorUdp.Json;

/// <summary>Says once for each member that JSON loses its value. Thread-safe.</summary>
internal sealed class LostValuesLog
{
    // Other nodes can name any type.
    private const int Maximum = 1_000;

    // Akka creates its serializers again whenever an extension adds settings.
    private static readonly ConditionalWeakTable<ActorSystem, LostValuesLog> _all = [];

    private readonly ConcurrentDictionary<string, bool> _logged = new();

    // The types of messages that have gone to a node without ActorUdp, and one such node. It is null after the warning.
    private readonly ConcurrentDictionary<Type, Address?> _sentToAkka = new();

    /// <summary>Gets a type with its member, and a sentence with the reason.</summary>
    public Action<string, string>? Warn { get; set; }

    public static LostValuesLog Of(ActorSystem system) => _all.GetOrCreateValue(system);

    /// <inheritdoc cref="Warn"/>
    public void OnLoss(string member, string reason)
    {
        if (!_logged.ContainsKey(member) && _logged.Count < Maximum && _logged.TryAdd(member, true))
            Warn?.Invoke(member, reason);
    }

    /// <summary>Call it before Akka's own remoting serializes a message.</summary>
    public void OnSendingToAkka(Type message, Address node) => _sentToAkka.TryAdd(message, node);

    /// <summary>A message has been written with a value that only ActorUdp reads.</summary>
    public void OnAdded(Type message, string member)
    {
        if (_sentToAkka.GetValueOrDefault(message) is { } node && _sentToAkka.TryUpdate(message, null, node))
            Warn?.Invoke(member, $"Only ActorUdp reads this value, and a {message} has gone to {node}, which had no ActorUdp.");
    }
}
