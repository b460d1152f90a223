using Mono.Cecil;
using Mono.Cecil.Cil;

namespace ActorUdp.TestKit.Rewriter;

/// <summary>Lets each path that names a file or folder pass <c>FileCalls.InFolder</c> of the TestKit.</summary>
internal static class RelativePaths
{
    private static readonly string[] _withStaticMethods = ["File", "Directory"];
    private static readonly string[] _withConstructors =
        ["FileInfo", "DirectoryInfo", "FileStream", "StreamReader", "StreamWriter"];

    public static void Add(MethodEditor editor) =>
        editor.Wrap(called => PathsOf(called).Length > 0, call => Complete(editor, call));

    /// <returns>The positions of the parameters that are relative to the working directory.</returns>
    private static int[] PathsOf(MethodReference called)
    {
        var type = called.DeclaringType.Name;
        var takesPaths = called.DeclaringType.Namespace == "System.IO" && (_withStaticMethods.Contains(type)
            || (_withConstructors.Contains(type) && called.Name is ".ctor" or "MoveTo" or "CopyTo")
            || (type == "Path" && called is { Name: "GetFullPath", Parameters.Count: 1 }));

        // Only the definition has the names.
        return takesPaths && called.Resolve() is { } method
            ? [.. method.Parameters.Where(IsPath).Select(path => path.Index)]
            : [];
    }

    private static bool IsPath(ParameterDefinition parameter) => parameter.ParameterType.Name == "String"
        && (parameter.Name is "path" or "linkPath" || parameter.Name.EndsWith("Name", StringComparison.Ordinal));

    // The arguments wait in variables, and are loaded again.
    private static Instruction[] Complete(MethodEditor editor, Instruction call)
    {
        var called = (MethodReference)call.Operand;
        var paths = PathsOf(called);
        var (arguments, saving) = editor.SaveArguments(called);
        List<Instruction> code = [.. saving];
        foreach (var (position, argument) in arguments.Index())
        {
            code.Add(Instruction.Create(OpCodes.Ldloc, argument));
            if (paths.Contains(position))
                code.Add(editor.CallOf("FileCalls", "InFolder"));
        }
        return [.. code, call];
    }
}
