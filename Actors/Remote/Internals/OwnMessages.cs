using System.Collections.Concurrent;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Internals;

/// <summary>
/// Recognizes the messages that Akka and ActorUdp send for their own purposes. They keep sending those to nodes that have ended,
/// and cope with their loss. Thread-safe.
/// </summary>
internal static class OwnMessages
{
    // The application also sends types of Akka's other packages, such as PoisonPill and Status.
    private static readonly string[] _packages = ["Akka.Remote", "Akka.Cluster", "Akka.DistributedData"];

    private static readonly ConcurrentDictionary<Type, bool> _isOwn = new();

    /// <summary>Whether a message is such a one. For an envelope, its content counts.</summary>
    public static bool Include(object message) => _isOwn.GetOrAdd(Envelopes.Open(message).GetType(), IsOwn);

    private static bool IsOwn(Type type)
    {
        if (type.IsAssignableTo(typeof(ISystemMessage)) || type == typeof(Identify) || type == typeof(ActorIdentity))
            return true;
        var package = type.Assembly.GetName().Name ?? "";
        var isOfRemoting = _packages.Any(name => package.StartsWith(name, StringComparison.Ordinal))
            && Makers.IsOfAkka(type);
        if (!isOfRemoting && type.Assembly != typeof(OwnMessages).Assembly)
            return false;

        // Some envelopes don't say that they are one, such as that for a group of subscribers.
        return !Array.Exists(type.GetProperties(), property => property.PropertyType == typeof(object));
    }
}
