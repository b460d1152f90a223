using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace ActorUdp.Remote.Internals;

/// <summary>Looks into envelopes without running code of the application. Thread-safe.</summary>
internal static class Envelopes
{
    // An envelope may contain itself.
    private const int MaximumDepth = 8;

    private static readonly ConcurrentDictionary<Type, bool> _mayOpen = new();

    /// <summary>The message inside all envelopes. One whose getter the application has written counts as the message.</summary>
    public static object Open(object message)
    {
        for (var depth = 0; depth < MaximumDepth && message is IWrappedMessage envelope; depth++)
        {
            if (!_mayOpen.GetOrAdd(message.GetType(), HasTrivialGetter) || envelope.Message is not { } inner)
                break;
            message = inner;
        }
        return message;
    }

    private static bool HasTrivialGetter(Type envelope) => Array.TrueForAll(
        envelope.GetInterfaceMap(typeof(IWrappedMessage)).TargetMethods,
        getter => Makers.IsOfAkka(getter.DeclaringType!) || getter.IsDefined(typeof(CompilerGeneratedAttribute), false));
}
