using System.Collections.ObjectModel;
using System.Reflection;
using System.Reflection.Emit;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Follows the values in a method, to tell which of them are objects that it has just created, or null. Nobody else has those.
/// Owned by one thread.
/// </summary>
internal sealed class NewObjects
{
    // Factories that call others.
    private const int MaximumDepth = 4;

    private static readonly string[] _copies = ["ToArray", "ToList", "ToHashSet", "ToDictionary"];

    private readonly Dictionary<int, List<bool>> _stacksAtTargets = [];
    private readonly Dictionary<int, bool> _variables = [];
    private readonly List<(FieldInfo Field, bool IsNew)> _stores = [];
    private readonly int _depth;
    private List<bool> _stack = [];
    private bool _isReached = true;
    private bool _returnsNew = true;
    private bool _isUnknown;

    private NewObjects(MethodBase method, int depth)
    {
        _depth = depth;
        foreach (var step in FieldUse.StepsOf(method))
        {
            Join(step.Offset);
            Follow(step);
        }
    }

    /// <summary>The fields that a method assigns, and whether each certainly gets a new object or null.</summary>
    public static IEnumerable<(FieldInfo Field, bool IsNew)> StoresOf(MethodBase method)
    {
        var objects = new NewObjects(method, depth: 0);
        return objects._stores.Select(store => (store.Field, store.IsNew && !objects._isUnknown));
    }

    private static int CountOf(StackBehaviour values) =>
        values is StackBehaviour.Pop0 or StackBehaviour.Push0 ? 0 : values.ToString().Split('_').Length;

    private static List<bool> Common(List<bool> first, List<bool> second) => [.. first.Zip(second, (a, b) => a && b)];

    // Its items are those of the list that it gets.
    private static bool IsWrapper(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Collection<>);

    private void Join(int offset)
    {
        if (_stacksAtTargets.Remove(offset, out var other))
            _stack = _isReached ? Common(_stack, other) : other;
        else if (!_isReached)
            _stack = [];
        _isReached = true;
    }

    private void Follow(FieldUse.Step step)
    {
        var operation = step.Operation;
        if (step.Target is MethodBase called && operation.FlowControl == FlowControl.Call)
            Call(called, isCreated: operation == OpCodes.Newobj);
        else if (operation == OpCodes.Ret)
            _returnsNew &= Pop(1);
        else if (operation != OpCodes.Castclass)
            Compute(step);

        if (operation.OperandType is OperandType.InlineBrTarget or OperandType.ShortInlineBrTarget)
            _stacksAtTargets[step.Operand] = Common(_stack, _stacksAtTargets.GetValueOrDefault(step.Operand, _stack));
        _isUnknown |= operation == OpCodes.Switch || operation == OpCodes.Calli;
        _isReached = operation.FlowControl is not (FlowControl.Branch or FlowControl.Return or FlowControl.Throw);
    }

    private void Compute(FieldUse.Step step)
    {
        var operation = step.Operation;
        var isNew = Pop(CountOf(operation.StackBehaviourPop));
        var name = operation.Name!.Split('.');
        var variable = name is [_, [>= '0' and <= '3' and var digit]] ? digit - '0' : step.Operand;
        if (name[0] is "stloc" or "ldloca")
            _variables[variable] = isNew && _variables.GetValueOrDefault(variable, true);
        if (name[0] is "stfld" or "ldflda")
            _stores.Add(((FieldInfo)step.Target!, isNew && name[0] == "stfld"));

        // Others can get the object from there.
        _isUnknown |= isNew && name[0] == "stsfld";
        var result = name[0] switch
        {
            "dup" => isNew,
            "ldloc" => _variables.GetValueOrDefault(variable),
            _ => name[0] is "newarr" or "ldnull",
        };
        _stack.AddRange(Enumerable.Repeat(result, CountOf(operation.StackBehaviourPush)));
    }

    private void Call(MethodBase called, bool isCreated)
    {
        var count = called.GetParameters().Length + (called.IsStatic || isCreated ? 0 : 1);
        var isLastNew = Pop(count);
        if (isCreated)
            _stack.Add(count == 0 || isLastNew || !IsWrapper(called.DeclaringType!));
        else if (called is MethodInfo method && method.ReturnType != typeof(void))
            _stack.Add(ReturnsNew(method));
    }

    private bool ReturnsNew(MethodInfo method)
    {
        if (method.DeclaringType is null || TrivialCode.IsOfDotNet(method.DeclaringType))
            return _copies.Contains(method.Name);
        var isKnown = (!method.IsVirtual || method.IsFinal) && method.GetMethodBody() is not null;
        return isKnown
            && !method.ReturnType.IsValueType
            && _depth < MaximumDepth
            && new NewObjects(method, _depth + 1) is { _returnsNew: true, _isUnknown: false };
    }

    /// <summary>Returns whether the topmost of the values is new. A handler begins with one that isn't in the list.</summary>
    private bool Pop(int count)
    {
        count = Math.Min(count, _stack.Count);
        var isNew = count > 0 && _stack[^1];
        _stack.RemoveRange(_stack.Count - count, count);
        return isNew;
    }
}
