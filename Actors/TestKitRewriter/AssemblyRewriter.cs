using System.Reflection.PortableExecutable;
using System.Runtime.InteropServices;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace ActorUdp.TestKit.Rewriter;

/// <summary>Redirects the calls of one assembly to their <see cref="Replacements"/>.</summary>
internal sealed class AssemblyRewriter(ModuleDefinition module, Replacements replacements)
{
    private static readonly string[] _inputNamespaces = ["System.IO", "System.Net", "System.Data"];

    private bool _hasChanged;

    /// <summary>Writes the changed assembly and its symbols. It writes nothing if the file needs no change.</summary>
    /// <param name="source">The file. It needn't be an assembly.</param>
    /// <param name="target">The path of the result.</param>
    /// <param name="testKit">The path of ActorUdp.TestKit.dll.</param>
    /// <param name="folders">Where the assemblies are that the file refers to.</param>
    public static void TryRewrite(string source, string target, string testKit, string[] folders)
    {
        if (!IsManaged(source))
            return;
        using var resolver = new DefaultAssemblyResolver();
        foreach (var folder in folders.Append(RuntimeEnvironment.GetRuntimeDirectory()))
            resolver.AddSearchDirectory(folder);
        using var module = Read(source, resolver);
        if (module.GetTypeReferences().Any(type => type.Namespace == Replacements.Namespace))
            return;

        using var replacing = ModuleDefinition.ReadModule(testKit, new() { AssemblyResolver = resolver });
        var rewriter = new AssemblyRewriter(module, new(replacing));
        foreach (var method in module.GetTypes().SelectMany(type => type.Methods).Where(method => method.HasBody).ToList())
            rewriter.Rewrite(method);
        if (rewriter._hasChanged)
            rewriter.Write(target);
    }

    private static bool IsManaged(string path)
    {
        using var file = new PEReader(File.OpenRead(path));
        try
        {
            return file.HasMetadata;
        }
        catch (BadImageFormatException)
        {
            return false;
        }
    }

    private static ModuleDefinition Read(string path, IAssemblyResolver resolver) => ModuleDefinition.ReadModule(path, new()
    {
        AssemblyResolver = resolver,
        InMemory = true,
        SymbolReaderProvider = new DefaultSymbolReaderProvider(throwIfNoSymbol: false),
        ThrowIfSymbolsAreNotMatching = false,
    });

    private static bool IsAsync(MethodDefinition method) => method.Name == "MoveNext"
        && method.DeclaringType.Interfaces.Any(implemented => implemented.InterfaceType.Name == "IAsyncStateMachine");

    private static bool CanRedirect(Instruction instruction, MethodReference called)
    {
        // After this prefix, the receiver is an address.
        if (instruction.Previous?.OpCode.Code == Code.Constrained)
            return false;
        return instruction.OpCode.Code switch
        {
            Code.Newobj or Code.Callvirt or Code.Ldftn => true,

            // The call of a base class must not become a virtual one, or create another object.
            Code.Call => !called.HasThis || HasOneTarget(called.Resolve()),
            _ => false,
        };
    }

    private static bool HasOneTarget(MethodDefinition? method) =>
        method is { IsConstructor: false } && (method.IsFinal || !method.IsVirtual);

    private static bool IsAsyncInput(MethodReference called) => called.ReturnType.Namespace == "System.Threading.Tasks"
        && _inputNamespaces.Any(space => called.DeclaringType.Namespace.StartsWith(space, StringComparison.Ordinal));

    private void Rewrite(MethodDefinition method)
    {
        var editor = new MethodEditor(method, replacements);
        if (module.Assembly.Name.Name == Exclusions.AkkasTestKit)
            SpecClockCalls.Add(editor);
        else
            Simulate(method, editor);
        _hasChanged |= editor.HasChanged;
    }

    private void Simulate(MethodDefinition method, MethodEditor editor)
    {
        Redirect(method.Body);
        SocketGuards.Add(editor);
        RelativePaths.Add(editor);
        BuilderCalls.Add(editor);
        ReadJournals.Add(editor);
        editor.Wrap(IsAsyncInput, call => [editor.CallOf("Escapes", "BeginInput"), call, editor.CallOf("Escapes", "EndInput")]);

        // Whatever an async method has awaited, it continues here.
        if (IsAsync(method))
            editor.Prepend([editor.CallOf("Escapes", "Check")]);
    }

    private void Redirect(MethodBody body)
    {
        foreach (var instruction in body.Instructions)
        {
            if (instruction.Operand is not MethodReference called || replacements.Find(called, module) is not { } replacement)
                continue;
            if (!CanRedirect(instruction, called))
                continue;

            // All these instructions have the same length, so branches and line numbers stay right.
            if (instruction.OpCode.Code != Code.Ldftn)
                instruction.OpCode = OpCodes.Call;
            instruction.Operand = replacement;
            _hasChanged = true;
        }
    }

    private void Write(string target)
    {
        var access = new CustomAttribute(module.ImportReference(replacements.AccessAttribute));
        access.ConstructorArguments.Add(new(module.TypeSystem.String, "ActorUdp.TestKit"));
        module.Assembly.CustomAttributes.Add(access);

        // The assembly has ReadyToRun code. The result only has the portable code.
        if (module.Attributes.HasFlag(ModuleAttributes.ILLibrary))
        {
            module.Attributes = ModuleAttributes.ILOnly;
            module.Architecture = TargetArchitecture.I386;
        }
        module.Write(target, new() { WriteSymbols = module.HasSymbols });
    }
}
