using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace ActorUdp.TestKit.Rewriter;

/// <summary>Adds instructions to one method.</summary>
internal sealed class MethodEditor(MethodDefinition method, Replacements replacements)
{
    public MethodDefinition Method => method;

    public bool HasChanged { get; private set; }

    /// <inheritdoc cref="Replacements.CallOf"/>
    public Instruction CallOf(string type, string name) => replacements.CallOf(type, name, method.Module);

    /// <summary>
    /// Adds a variable for each argument of a call. Returns them, and the code that moves the arguments from the stack into them.
    /// </summary>
    public (List<VariableDefinition> Variables, Instruction[] Code) SaveArguments(MethodReference called)
    {
        var variables = called.Parameters.Select(parameter => new VariableDefinition(parameter.ParameterType)).ToList();
        variables.ForEach(method.Body.Variables.Add);
        return (variables, [.. Enumerable.Reverse(variables).Select(variable => Instruction.Create(OpCodes.Stloc, variable))]);
    }

    public void Prepend(Instruction[] code)
    {
        foreach (var (index, instruction) in code.Index())
            method.Body.Instructions.Insert(index, instruction);
        HasChanged = true;
    }

    /// <summary>Replaces each call of some methods by several instructions.</summary>
    /// <param name="isWanted">Chooses the called methods.</param>
    /// <param name="wrap">Gets a copy of the call, and returns the instructions.</param>
    public void Wrap(Func<MethodReference, bool> isWanted, Func<Instruction, Instruction[]> wrap)
    {
        var body = method.Body;
        Instruction[] calls = [.. body.Instructions.Where(one => IsPlainCall(one) && isWanted((MethodReference)one.Operand))];
        if (calls is [])
            return;

        // Short branches may no longer reach their targets.
        body.SimplifyMacros();
        foreach (var call in calls)
        {
            var code = wrap(Instruction.Create(call.OpCode, (MethodReference)call.Operand));

            // Branches and line numbers refer to this instruction, so it stays the first.
            call.OpCode = code[0].OpCode;
            call.Operand = code[0].Operand;
            foreach (var instruction in code.Skip(1).Reverse())
                body.GetILProcessor().InsertAfter(call, instruction);
        }
        body.OptimizeMacros();
        HasChanged = true;
    }

    /// <summary>
    /// Lets a delegate use a new static method, which only calls the original one. Returns the new one's editor.
    /// </summary>
    /// <param name="pointer">The instruction that loads the address of the original.</param>
    public MethodEditor PointToCaller(Instruction pointer)
    {
        var called = (MethodReference)pointer.Operand;
        var globals = method.Module.GetType("<Module>").Methods;
        var caller = new MethodDefinition(
            $"<{called.Name}>{globals.Count}", MethodAttributes.Assembly | MethodAttributes.Static, called.ReturnType);
        var types = called.Parameters.Select(parameter => parameter.ParameterType);
        var code = caller.Body.GetILProcessor();
        foreach (var type in called.HasThis ? types.Prepend(called.DeclaringType) : types)
        {
            caller.Parameters.Add(new(type));
            code.Emit(OpCodes.Ldarg, caller.Parameters[^1]);
        }
        code.Emit(OpCodes.Call, called);
        code.Emit(OpCodes.Ret);
        globals.Add(caller);
        pointer.Operand = caller;
        HasChanged = true;
        return new(caller, replacements);
    }

    // Nothing may come between a prefix and its instruction.
    private static bool IsPlainCall(Instruction instruction) =>
        instruction.OpCode.Code is Code.Call or Code.Callvirt or Code.Newobj
            && instruction.Previous?.OpCode.OpCodeType != OpCodeType.Prefix;
}
