using Mono.Cecil;
using Mono.Cecil.Cil;

namespace ActorUdp.TestKit.Rewriter;

/// <summary>
/// Lets Akka's TestKit read the clock of <c>SpecCalls</c>, so that <c>Within</c> and its relatives see virtual time.
/// </summary>
internal static class SpecClockCalls
{
    public static void Add(MethodEditor editor)
    {
        editor.Wrap(ReadsClock, _ => [editor.CallOf("SpecCalls", "GetUtcNow")]);
        var type = editor.Method.DeclaringType;
        if (!ChecksRepeatedly(type.Name) || editor.Method.Name != "MoveNext")
            return;
        if (VariableOf(type, "stop") is not { } stop || VariableOf(type, "max") is not { } limit)
            return;
        editor.Wrap(Delays, _ => [editor.CallOf("SpecCalls", "Pause")]);
        editor.Wrap(ReadsNow, call => [call, .. Load(stop), .. Load(limit), editor.CallOf("SpecCalls", "NowOfCheck")]);
    }

    // An async method keeps its parameters and variables in fields of its type.
    private static FieldDefinition? VariableOf(TypeDefinition type, string name) => type.Fields
        .Where(field => field.FieldType.FullName == "System.TimeSpan")
        .FirstOrDefault(field => field.Name == name || field.Name.StartsWith($"<{name}>", StringComparison.Ordinal));

    private static Instruction[] Load(FieldDefinition variable) =>
        [Instruction.Create(OpCodes.Ldarg_0), Instruction.Create(OpCodes.Ldfld, variable)];

    private static bool ReadsNow(MethodReference called) => called is { DeclaringType.Name: "TestKitBase", Name: "get_Now" };

    // The name of an async method is in that of its type. Event filters use these methods, too.
    private static bool ChecksRepeatedly(string type) =>
        type.Contains("AwaitAssert", StringComparison.Ordinal) || type.Contains("AwaitCondition", StringComparison.Ordinal);

    private static bool Delays(MethodReference called) =>
        called.FullName.EndsWith("Task::Delay(System.TimeSpan,System.Threading.CancellationToken)", StringComparison.Ordinal);

    private static bool ReadsClock(MethodReference called) =>
        called is { DeclaringType.FullName: "System.DateTime", Name: "get_UtcNow" };
}
