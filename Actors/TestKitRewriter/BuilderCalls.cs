using Mono.Cecil;
using Mono.Cecil.Cil;

namespace ActorUdp.TestKit.Rewriter;

/// <summary>Shows the builders of hosts and of configurations to the TestKit's <c>BuilderHooks</c>.</summary>
internal static class BuilderCalls
{
    private const string Hooks = "BuilderHooks";

    public static void Add(MethodEditor editor)
    {
        // These implement the builders.
        if (editor.Method.Module.Name.StartsWith("Microsoft.Extensions.", StringComparison.Ordinal))
            return;
        editor.Wrap(CreatesHostBuilder, call => WithArguments(editor, call));
        editor.Wrap(ReturnsConfiguration, call => WithSettings(editor, call));
    }

    private static bool CreatesHostBuilder(MethodReference called)
    {
        if (!called.DeclaringType.Namespace.StartsWith("Microsoft.", StringComparison.Ordinal) || called.IsGenericInstance)
            return false;
        return called.DeclaringType.Name switch
        {
            "Host" or "WebApplication" => called.Name.StartsWith("Create", StringComparison.Ordinal),
            "HostApplicationBuilder" => called.Name == ".ctor",
            _ => false,
        };
    }

    private static bool ReturnsConfiguration(MethodReference called)
    {
        var result = called.Name == ".ctor" ? called.DeclaringType : called.ReturnType;
        return result.Namespace == "Microsoft.Extensions.Configuration"
            && result.Name is "ConfigurationBuilder" or "IConfigurationBuilder"
                or "ConfigurationManager" or "IConfigurationManager";
    }

    private static Instruction[] WithSettings(MethodEditor editor, Instruction call)
    {
        var constructsBase = call is { OpCode.Code: Code.Call, Operand: MethodReference { Name: ".ctor" } };
        return constructsBase ? [call] : [call, Instruction.Create(OpCodes.Dup), editor.CallOf(Hooks, "AfterConfiguration")];
    }

    private static Instruction[] WithArguments(MethodEditor editor, Instruction call)
    {
        var called = (MethodReference)call.Operand;

        // For null, the hook returns an array. If the call needs options, the cast makes that null again.
        if (called.Parameters is [var parameter])
            return [editor.CallOf(Hooks, "BeforeBuilder"), Instruction.Create(OpCodes.Isinst, parameter.ParameterType), call];
        call.Operand = new MethodReference(called.Name, called.ReturnType, called.DeclaringType)
        {
            HasThis = called.HasThis,
            Parameters = { new(new ArrayType(editor.Method.Module.TypeSystem.String)) },
        };
        return [Instruction.Create(OpCodes.Ldnull), .. WithArguments(editor, call)];
    }
}
