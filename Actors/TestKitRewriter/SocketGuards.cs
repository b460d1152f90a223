using Mono.Cecil;
using Mono.Cecil.Cil;

namespace ActorUdp.TestKit.Rewriter;

/// <summary>Puts one of the TestKit's <c>SocketChecks</c> before each call that uses the real network.</summary>
internal static class SocketGuards
{
    private static readonly string[] _targets =
        ["String", "IPAddress", "IPAddress[]", "EndPoint", "IPEndPoint", "SocketAddress", "SocketAsyncEventArgs"];

    public static void Add(MethodEditor editor)
    {
        editor.Wrap(called => CheckOf(called) is not null, call => Guard(editor, call));

        // A delegate has no call that could be guarded.
        foreach (var pointer in editor.Method.Body.Instructions.Where(instruction => instruction.OpCode.Code == Code.Ldftn))
        {
            if (CheckOf((MethodReference)pointer.Operand) is not null)
                Add(editor.PointToCaller(pointer));
        }
    }

    private static string? CheckOf(MethodReference called)
    {
        if (called.DeclaringType.Namespace is not ("System.Net" or "System.Net.Sockets" or "System.Net.Mail"))
            return null;
        var verb = called.Name.Replace("Begin", "", StringComparison.Ordinal).Replace("Async", "", StringComparison.Ordinal);
        var hasName = called.Parameters is [{ ParameterType.Name: "String" }, ..];
        return (called.DeclaringType.Name, verb) switch
        {
            ("Dns", _) when hasName => "BeforeLookup",
            ("Socket" or "TcpClient" or "UdpClient", "Connect" or "SendTo") => "BeforeConnect",
            ("UdpClient" or "SmtpClient", "Send" or "SendMail") => "BeforeConnect",
            ("TcpClient" or "UdpClient", ".ctor") => hasName ? "BeforeConnect" : "BeforeBind",
            ("Socket", "Bind") => "BeforeBind",
            ("Socket", "Listen") or ("TcpListener" or "HttpListener", "Start") => "BeforeListen",
            _ => null,
        };
    }

    // The arguments wait in variables while the check runs.
    private static Instruction[] Guard(MethodEditor editor, Instruction call)
    {
        var called = (MethodReference)call.Operand;
        var (arguments, saving) = editor.SaveArguments(called);
        var target = arguments.Find(argument => _targets.Contains(argument.VariableType.Name));
        var port = arguments.FindLast(argument => argument.VariableType.Name == "Int32");

        // A mail client itself has the target.
        var isMail = called.DeclaringType.Name == "SmtpClient";
        return
        [
            .. saving,
            isMail ? Instruction.Create(OpCodes.Dup) : Load(target, otherwise: OpCodes.Ldnull),
            Load(port, otherwise: OpCodes.Ldc_I4_0),
            Instruction.Create(OpCodes.Ldstr, called.DeclaringType.Name),
            editor.CallOf("SocketChecks", CheckOf(called)!),
            .. arguments.Select(argument => Instruction.Create(OpCodes.Ldloc, argument)),
            call,
        ];
    }

    private static Instruction Load(VariableDefinition? variable, OpCode otherwise) =>
        variable is null ? Instruction.Create(otherwise) : Instruction.Create(OpCodes.Ldloc, variable);
}
