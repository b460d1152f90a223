using Mono.Cecil;

namespace ActorUdp.TestKit.Rewriter;

/// <summary>
/// Lets Akka's TestKit read the clock of <c>SpecCalls</c>, so that <c>Within</c> and its relatives see virtual time.
/// </summary>
internal static class SpecClockCalls
{
    public static void Add(MethodEditor editor)
    {
        editor.Wrap(ReadsClock, _ => [editor.CallOf("SpecCalls", "GetUtcNow")]);
        if (ChecksRepeatedly(editor.Method.DeclaringType.Name))
            editor.Wrap(Delays, _ => [editor.CallOf("SpecCalls", "Pause")]);
    }

    // The name of an async method is in that of its type. Event filters use these methods, too.
    private static bool ChecksRepeatedly(string type) =>
        type.Contains("AwaitAssert", StringComparison.Ordinal) || type.Contains("AwaitCondition", StringComparison.Ordinal);

    private static bool Delays(MethodReference called) =>
        called.FullName.EndsWith("Task::Delay(System.TimeSpan,System.Threading.CancellationToken)", StringComparison.Ordinal);

    private static bool ReadsClock(MethodReference called) =>
        called is { DeclaringType.FullName: "System.DateTime", Name: "get_UtcNow" };
}
