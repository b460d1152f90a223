using Mono.Cecil;
using Mono.Cecil.Cil;

namespace ActorUdp.TestKit.Rewriter;

/// <summary>
/// The methods of ActorUdp.TestKit that take the place of those of .NET. Its <c>ReplacesAttribute</c> says how they are matched.
/// </summary>
internal sealed class Replacements
{
    public const string Namespace = "ActorUdp.TestKit.Rewritten";

    private readonly Dictionary<string, MethodDefinition> _methods = [];
    private readonly HashSet<string> _types = [];
    private readonly ModuleDefinition _testKit;

    public Replacements(ModuleDefinition testKit)
    {
        _testKit = testKit;
        foreach (var type in testKit.Types.Where(type => type.Namespace == Namespace))
        {
            foreach (var attribute in type.CustomAttributes.Where(
                attribute => attribute.AttributeType.Name == "ReplacesAttribute"))
            {
                Add(((TypeReference)attribute.ConstructorArguments[0].Value).FullName, type);
            }
        }
        AccessAttribute = testKit.GetType("System.Runtime.CompilerServices.IgnoresAccessChecksToAttribute").Methods
            .Single(method => method.IsConstructor);
    }

    /// <summary>The constructor of the attribute that lets an assembly call the replacements, which are internal.</summary>
    public MethodDefinition AccessAttribute { get; }

    /// <summary>Returns a call of a method in <see cref="Namespace"/>, for the code of a module.</summary>
    public Instruction CallOf(string type, string name, ModuleDefinition module)
    {
        var called = _testKit.GetType($"{Namespace}.{type}").Methods.Single(method => method.Name == name);
        return Instruction.Create(OpCodes.Call, module.ImportReference(called));
    }

    /// <summary>Returns the replacement of a method, as a reference in a module. Null: it has none.</summary>
    public MethodReference? Find(MethodReference called, ModuleDefinition module)
    {
        var owner = called.DeclaringType.GetElementType();
        if (!_types.Contains(owner.FullName))
            return null;
        var parameters = called.Parameters.Select(parameter => parameter.ParameterType);
        if (called.HasThis && called.Name != ".ctor")
            parameters = parameters.Prepend(owner);
        if (!_methods.TryGetValue(KeyOf(owner.FullName, NameOf(called), parameters), out var replacement))
            return null;
        if (IsTooOld(owner))
            return null;

        var reference = module.ImportReference(replacement);
        if (!replacement.HasGenericParameters)
            return reference;
        var instance = new GenericInstanceMethod(reference);
        foreach (var argument in ArgumentsOf(called.DeclaringType).Concat(ArgumentsOf(called)))
            instance.GenericArguments.Add(argument);
        return instance;
    }

    private static IEnumerable<TypeReference> ArgumentsOf(MemberReference member) =>
        member is IGenericInstance instance ? instance.GenericArguments : [];

    private static string NameOf(MethodReference method) => method.Name.Split('_') switch
    {
        [".ctor"] => "New",
        [var accessor, var member] => $"{char.ToUpperInvariant(accessor[0])}{accessor[1..]}{member}",
        _ => method.Name,
    };

    private static string KeyOf(string type, string method, IEnumerable<TypeReference> parameters) =>
        $"{type}.{method}({string.Join(',', parameters.Select(KeyOf))})";

    // The overloads of Task.Run only differ in the result of their function.
    private static string KeyOf(TypeReference parameter) => parameter switch
    {
        { IsGenericParameter: true } => "T",
        GenericInstanceType { Name: "Func`1" } function => $"Func<{KeyOf(function.GenericArguments[0])}>",
        _ => parameter.Name,
    };

    // The replacement couldn't load such a library.
    private bool IsTooOld(TypeReference type) => type.Resolve()?.Module.Assembly.Name is { } used
        && _testKit.AssemblyReferences.Any(needed => needed.Name == used.Name && needed.Version > used.Version);

    private void Add(string replaced, TypeDefinition type)
    {
        _types.Add(replaced);
        foreach (var method in type.Methods.Where(method => method.IsPublic))
            _methods.Add(KeyOf(replaced, method.Name, method.Parameters.Select(parameter => parameter.ParameterType)), method);
    }
}
