using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace ActorUdp.Remote.Serializers;

/// <summary>Tells from their code what getters and constructors do with fields. Running them could have side effects.</summary>
internal static class FieldUse
{
    private static readonly Dictionary<short, OpCode> _operations = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!)
        .ToDictionary(operation => operation.Value);

    // Without optimizations, the compiler passes the result of a block through a variable.
    private static readonly OpCode[] _fillers =
        [OpCodes.Nop, OpCodes.Stloc_0, OpCodes.Ldloc_0, OpCodes.Br_S, OpCodes.Ret, OpCodes.Box, OpCodes.Castclass];

    private static readonly OpCode[] _loadsOfArguments =
        [OpCodes.Ldarg_0, OpCodes.Ldarg_1, OpCodes.Ldarg_2, OpCodes.Ldarg_3, OpCodes.Ldarg_S];

    // Methods of .NET that return all items of a collection, in its order.
    private static readonly string[] _views =
        ["AsReadOnly", "AsEnumerable", "Clone", "ToArray", "ToList", "ToImmutableArray", "ToImmutableList"];

    /// <summary>The field that a member is, or whose value or items its getter returns; null: it computes its value.</summary>
    public static FieldInfo? BehindMember(MemberInfo? member)
    {
        if (member is not PropertyInfo { GetMethod: { } getter })
            return member as FieldInfo;
        Step[] steps = [.. StepsOf(getter).Where(step => !_fillers.Contains(step.Operation))];
        if (steps is not [var instance, { Target: FieldInfo { IsStatic: false } field }, .. var rest])
            return null;
        return instance.Operation == OpCodes.Ldarg_0 && rest.All(IsView) ? field : null;
    }

    /// <summary>The field of a getter like <c>HasValue ? _value : default</c>; null: it has another form.</summary>
    public static FieldInfo? BehindCondition(MemberInfo? member)
    {
        if (member is not PropertyInfo { GetMethod: { } getter })
            return null;
        Step[] steps = [.. StepsOf(getter)];
        var sources = steps.Index().Where(step => TypeOfResult(step.Item) == getter.ReturnType).ToArray();
        if (sources is not [( > 0 and var index, { Target: FieldInfo { IsStatic: false } field })])
            return null;
        var isReturned = steps[index - 1].Operation == OpCodes.Ldarg_0 && steps[index + 1].Operation == OpCodes.Ret;
        return isReturned ? field : null;
    }

    /// <summary>The field in which a constructor stores an argument as it is; null: none.</summary>
    public static FieldInfo? ThatStores(ParameterInfo parameter)
    {
        Step[] steps = [.. StepsOf((MethodBase)parameter.Member)];
        return steps.Zip(steps.Skip(1))
            .Where(pair => ArgumentOf(pair.First) == parameter.Position + 1 && pair.Second.Operation == OpCodes.Stfld)
            .Select(pair => pair.Second.Target as FieldInfo)
            .FirstOrDefault();
    }

    /// <summary>Whether a getter may return an object that all instances share.</summary>
    public static bool MayReturnShared(MethodInfo getter) => StepsOf(getter).Any(step => step.Target
        is FieldInfo { IsStatic: true } or MethodInfo { IsStatic: true });

    /// <summary>Whether a method, or one that it calls, may store a value in a field of its object.</summary>
    /// <param name="method">A constructor or a setter.</param>
    /// <param name="field">The field.</param>
    /// <param name="exceptArguments">Whether it doesn't count if an argument is stored as it is.</param>
    public static bool MayStore(MethodBase method, FieldInfo field, bool exceptArguments) =>
        new Search(method.DeclaringType!, field).MayStore(method, exceptArguments);

    /// <summary>Whether a constructor or a setter stores an argument in a field, unchanged unless it is null.</summary>
    public static bool KeepsArgument(MethodBase method, FieldInfo field) =>
        MayStore(method, field, exceptArguments: false)
        && !new Search(method.DeclaringType!, field) { IgnoresHarmless = true }.MayStore(method, exceptArguments: true);

    /// <summary>
    /// The fields from which a getter computes its value. Empty if it may also depend on something else, such as a clock.
    /// </summary>
    public static FieldInfo[] SourcesOf(MemberInfo? member)
    {
        if (member is not PropertyInfo { GetMethod: { } getter })
            return [];
        Step[] steps = [.. StepsOf(getter)];
        return steps.All(IsRepeatable) ? [.. steps.Select(step => step.Target).OfType<FieldInfo>().Distinct()] : [];
    }

    private static bool IsRepeatable(Step step)
    {
        if (step.Target is FieldInfo field)
        {
            var isValue = JsonCode.IsSimple(field.FieldType) || field.FieldType.IsArray;
            return isValue && (step.Operation == OpCodes.Ldfld || step.Operation == OpCodes.Ldflda);
        }
        if (step.Target is not MethodBase { DeclaringType: { } type } called)
            return true;

        // Such as DateTime.Now and Guid.NewGuid().
        if (called.IsStatic && called.GetParameters() is [])
            return false;
        return JsonCode.IsSimple(type) || type == typeof(Math) || type == typeof(DefaultInterpolatedStringHandler);
    }

    /// <summary>Leaves out the right side of each <c>??</c>, and the calls that only copy a collection.</summary>
    private static IEnumerable<Step> WithoutHarmless(Step[] steps)
    {
        var next = 0;
        foreach (var (i, step) in steps.Index())
        {
            var testsNull = step.Operation == OpCodes.Dup && steps[i + 1].Operation.Name is "brtrue" or "brtrue.s";
            if (testsNull && steps[i + 2].Operation == OpCodes.Pop)
                next = Math.Max(next, steps[i + 1].Operand);
            if (step.Offset >= next && !IsView(step))
                yield return step;
        }
    }

    private static bool IsConstant(Step step) => step.Operation.Name!.Split('.')[0] is "ldc" or "ldstr" or "ldnull";

    private static int ArgumentOf(Step step) =>
        step.Operation == OpCodes.Ldarg_S ? step.Operand : Array.IndexOf(_loadsOfArguments, step.Operation);

    private static Type? TypeOfResult(Step step) => step.Target switch
    {
        FieldInfo field => field.FieldType,
        MethodInfo method => method.ReturnType,
        _ => null,
    };

    private static bool IsView(Step step) =>
        step.Target is MethodInfo method && TrivialCode.IsOfDotNet(method.DeclaringType!) && _views.Contains(method.Name);

    /// <summary>The instructions of a method.</summary>
    public static IEnumerable<Step> StepsOf(MethodBase method)
    {
        var code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        var types = method.DeclaringType?.GetGenericArguments();
        var parameters = method.IsGenericMethod ? method.GetGenericArguments() : null;
        for (var at = 0; at < code.Length;)
        {
            var operation = _operations[code[at] == OpCodes.Prefix1.Value ? (short)((code[at] << 8) | code[at + 1]) : code[at]];
            var offset = at;
            at += operation.Size;
            var hasTarget = operation.OperandType is OperandType.InlineField or OperandType.InlineMethod;
            var target = hasTarget ? method.Module.ResolveMember(BitConverter.ToInt32(code, at), types, parameters) : null;
            yield return new(operation, target, offset, OperandOf(operation, code, at));
            at += operation.OperandType switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(code, at)),
                _ => 4,
            };
        }
    }

    private static int OperandOf(OpCode operation, byte[] code, int at) => operation.OperandType switch
    {
        OperandType.ShortInlineBrTarget => at + 1 + (sbyte)code[at],
        OperandType.InlineBrTarget => at + 4 + BitConverter.ToInt32(code, at),
        OperandType.ShortInlineVar => code[at],
        OperandType.InlineVar => BitConverter.ToUInt16(code, at),
        _ => 0,
    };

    /// <summary>An instruction.</summary>
    /// <param name="Operation">What it does.</param>
    /// <param name="Target">The field or method that it names.</param>
    /// <param name="Offset">Where it begins.</param>
    /// <param name="Operand">The offset to which it jumps, or the index of its variable.</param>
    public readonly record struct Step(OpCode Operation, MemberInfo? Target, int Offset, int Operand);

    /// <summary>Follows the calls of a constructor.</summary>
    private sealed class Search(Type type, FieldInfo field)
    {
        private readonly HashSet<(MethodBase, bool)> _seen = [];

        /// <summary>Whether a constant, a copy and an argument with a substitute for null count as arguments.</summary>
        public bool IgnoresHarmless { get; init; }

        public bool MayStore(MethodBase method, bool exceptArguments)
        {
            if (!_seen.Add((method, exceptArguments)))
                return false;

            // How many steps in a row have loaded an argument.
            var arguments = 0;
            foreach (var step in IgnoresHarmless ? WithoutHarmless([.. StepsOf(method)]) : StepsOf(method))
            {
                var mayStore = step.Target switch
                {
                    FieldInfo used => Stores(step.Operation, used) && !(exceptArguments && arguments >= 2),
                    MethodBase called => CallMayStore(called, exceptArguments && arguments > called.GetParameters().Length),
                    _ => false,
                };
                if (mayStore)
                    return true;
                exceptArguments &= step.Operation != OpCodes.Starg_S;
                var isArgument = _loadsOfArguments.Contains(step.Operation) || (IgnoresHarmless && IsConstant(step));
                arguments = isArgument ? arguments + 1 : 0;
            }
            return false;
        }

        private bool Stores(OpCode operation, FieldInfo used) =>
            operation != OpCodes.Ldfld && used.HasSameMetadataDefinitionAs(field);

        private bool CallMayStore(MethodBase called, bool exceptArguments)
        {
            if (called.DeclaringType is not { } owner || TrivialCode.IsOfDotNet(owner))
                return false;
            if (owner.IsAssignableFrom(type) && !called.IsStatic)
                return (called.IsVirtual && !called.IsFinal) || MayStore(called, exceptArguments);

            // Other code can only change the object if it gets it.
            var parameters = called.GetParameters().Select(parameter => parameter.ParameterType);
            return parameters.Any(parameter => parameter == type.MakeByRefType() || parameter.IsAssignableFrom(type));
        }
    }
}
