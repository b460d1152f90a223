using Mono.Cecil;
using Mono.Cecil.Cil;

namespace ActorUdp.TestKit.Rewriter;

/// <summary>Prepares the classes of read journals, so that the TestKit's <c>StandIns</c> can use them.</summary>
internal static class ReadJournals
{
    public static void Add(MethodEditor editor)
    {
        var method = editor.Method;
        var interfaces = method.DeclaringType.Interfaces.Select(implemented => implemented.InterfaceType);
        if (method is not { HasThis: true, IsConstructor: false, DeclaringType.IsValueType: false })
            return;
        if (interfaces.FirstOrDefault(type => type.Name == "IReadJournal") is not { } journal)
            return;
        var queries = interfaces.Where(type => type.Scope == journal.Scope).SelectMany(type => type.Resolve().Methods);
        if (queries.FirstOrDefault(one => Implements(method, one)) is { } query)
            Forward(editor, method.Module.ImportReference(query));
        else if (method.IsPublic)
            editor.Prepend([This(), Instruction.Create(OpCodes.Ldstr, method.Name), editor.CallOf("StandIns", "Refuse")]);
    }

    private static bool Implements(MethodDefinition method, MethodDefinition query) =>
        method.Name.Split('.')[^1] == query.Name && TypesOf(method).SequenceEqual(TypesOf(query));

    private static IEnumerable<string> TypesOf(MethodDefinition method) =>
        method.Parameters.Select(parameter => parameter.ParameterType.FullName);

    // if (StandIns.JournalOf(this) is { } journal) return journal.Query(…);
    private static void Forward(MethodEditor editor, MethodReference query) => editor.Prepend(
    [
        This(),
        editor.CallOf("StandIns", "JournalOf"),
        Instruction.Create(OpCodes.Brfalse, editor.Method.Body.Instructions[0]),
        This(),
        editor.CallOf("StandIns", "JournalOf"),
        Instruction.Create(OpCodes.Castclass, query.DeclaringType),
        .. editor.Method.Parameters.Select(parameter => Instruction.Create(OpCodes.Ldarg, parameter)),
        Instruction.Create(OpCodes.Callvirt, query),
        Instruction.Create(OpCodes.Ret),
    ]);

    private static Instruction This() => Instruction.Create(OpCodes.Ldarg_0);
}
