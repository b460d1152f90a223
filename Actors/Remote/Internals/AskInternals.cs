using System.Reflection;

namespace ActorUdp.Remote.Internals;

/// <summary>
/// Finds out whether an <c>Ask</c> has a timeout. Akka only keeps that in the closure that cleans up after the answer, and .NET
/// only shows a task's continuations to debuggers.
/// </summary>
internal static class AskInternals
{
    private const string Timer = "timeoutCancellation";
    private const string Continuations = "GetDelegateContinuationsForDebugger";

    private static readonly MethodInfo? _continuations = typeof(Task).GetMethod(Continuations, AkkaEntry.Any, []);

    public static AkkaFeature Feature() => new(
        "The recognition of long polls",
        AkkaEntry.That($"the variable {Timer} in Ask", HasTimer),
        AkkaEntry.That($"a .NET with the method Task.{Continuations}", () => _continuations?.ReturnType == typeof(Delegate[])));

    /// <returns>Null if the request has just ended, or its continuations have just changed.</returns>
    public static bool? HasTimeout(Task answer)
    {
        try
        {
            var closures = (_continuations?.Invoke(answer, null) as Delegate[] ?? []).Select(continuation => continuation.Target);
            var ofAsk = closures.Where(closure => closure?.GetType().DeclaringType == typeof(Futures));
            var hasTimer = ofAsk.Any(closure => closure!.GetType().GetField(Timer)?.GetValue(closure) is not null);
            return answer.IsCompleted ? null : hasTimer;
        }
        catch (TargetInvocationException)
        {
            return null;
        }
    }

    private static bool HasTimer() =>
        typeof(Futures).GetNestedTypes(BindingFlags.NonPublic).Any(closure => closure.GetField(Timer) is not null);
}
