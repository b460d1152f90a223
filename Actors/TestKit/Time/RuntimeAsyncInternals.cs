using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace ActorUdp.TestKit.Time;

/// <summary>
/// Reads the <i>continuations</i> of async methods that have no state machine, because .NET itself suspends them. Its libraries
/// are compiled like that, and applications may be. Each continuation is one method that waits, and points to its caller's.
/// </summary>
internal static class RuntimeAsyncInternals
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Type? _type = Type.GetType("System.Runtime.CompilerServices.Continuation");
    private static readonly FieldInfo? _next = _type?.GetField("Next", Any);
    private static readonly FieldInfo? _resumeInfo = _type?.GetField("ResumeInfo", Any);
    private static readonly MethodInfo? _getContext = _type?.GetMethod("TryGetExecutionContext", Any);
    private static readonly MethodInfo? _methodAt = typeof(StackFrame).GetMethod("GetMethodFromNativeIP", Any, [typeof(nint)]);

    private static readonly bool _isSupported = !new object?[] { _next, _resumeInfo, _getContext, _methodAt }.Contains(null)
        && _resumeInfo!.FieldType.GetElementType()?.GetFields(Any) is [_, { Name: "DiagnosticIP" }];

    public static bool IsContinuation([NotNullWhen(true)] object? candidate) =>
        _isSupported && _type!.IsInstanceOfType(candidate);

    /// <summary>The context in which the first method continues.</summary>
    public static ExecutionContext? ContextOf(object first)
    {
        object?[] context = [null];
        var hasContext = From(first).Any(continuation => (bool)_getContext!.Invoke(continuation, context)!);
        return hasContext ? (ExecutionContext?)context[0] : null;
    }

    /// <summary>The first method that continues. Continuations before it only fetch the result of a task.</summary>
    public static MethodBase? MethodOf(object first) =>
        From(first).Select(AddressOf).FirstOrDefault(address => address != 0) is not 0 and var found
            ? (MethodBase?)_methodAt!.Invoke(null, [found])
            : null;

    private static IEnumerable<object> From(object first)
    {
        for (var continuation = first; continuation is not null; continuation = _next!.GetValue(continuation))
            yield return continuation;
    }

    private static unsafe nint AddressOf(object continuation)
    {
        var info = (nint*)Pointer.Unbox(_resumeInfo!.GetValue(continuation)!);
        return info is null ? 0 : info[1];
    }
}
