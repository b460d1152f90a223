using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Search;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>Finds the code of a node that runs outside the simulation's control, and names its place. Thread-safe.</summary>
internal static partial class Escapes
{
    private static readonly AsyncLocal<StackFrame?> _input = new();

    /// <summary>
    /// Reports the caller if it belongs to a node, but doesn't have the turn. Each async method calls it when it continues.
    /// </summary>
    public static void Check()
    {
        if (!Turns.HasThread && NodeProcess.Current is { } process && !IsHelperThread())
            process.Warnings.AddEscape("runs on a real thread", MethodOf(CallingFrames().FirstOrDefault(IsOfApplication)));
    }

    /// <summary>Reports a call that leaves the simulation, if the application of a node makes it.</summary>
    /// <param name="what">Completes the words "A node's code".</param>
    public static void Report(string what)
    {
        if (NodeProcess.Current is { } process && PlaceOfApplication() is { } place)
            process.Warnings.AddEscape(what, place);
    }

    /// <summary>The place from which the TestKit was called. Null: that isn't the code of an application or a test.</summary>
    public static string? PlaceOfApplication() =>
        CallingFrames().FirstOrDefault() is { } caller && IsOfApplication(caller) ? PlaceOf(caller) : null;

    /// <summary>
    /// Precedes each call of asynchronous I/O. If that needs a real thread, it takes the caller's place along in its context.
    /// </summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void BeginInput()
    {
        if (NodeProcess.Current is not null)
            _input.Value = new StackFrame(1, needFileInfo: true);
    }

    /// <summary>Follows such a call.</summary>
    public static void EndInput() => _input.Value = null;

    /// <summary>Call when a thread without the turn enters the context of a process.</summary>
    public static void OnThread(NodeProcess process)
    {
        if (IsHelperThread())
            return;
        if (_input.Value is { } caller)
            process.Warnings.AddEscape("waits for real I/O", PlaceOf(caller));
        else
            ThreadVisit.Begin(process.Warnings);
    }

    // They only print, or wait for a change of a file.
    private static bool IsHelperThread() => Thread.CurrentThread.Name is { } name
        && (name.StartsWith("Console logger", StringComparison.Ordinal) || name == ".NET File Watcher");

    private static IEnumerable<StackFrame> CallingFrames() => new StackTrace(fNeedFileInfo: true).GetFrames()
        .Where(frame => frame.GetMethod()?.DeclaringType is { } type && type.Assembly != typeof(Escapes).Assembly);

    private static bool IsOfApplication(StackFrame frame) =>
        !Platform().IsMatch(frame.GetMethod()!.Module.Assembly.GetName().Name!);

    private static string? PlaceOf(StackFrame frame) => frame.GetFileName() is { } path
        ? $"{MethodOf(frame)} ({Path.GetFileName(path)}:{frame.GetFileLineNumber()})"
        : MethodOf(frame);

    private static string? MethodOf(StackFrame? frame)
    {
        if (frame?.GetMethod() is not { DeclaringType: { } type } method)
            return null;

        // The compiler puts async methods and lambdas into nested types, and keeps the method's name in angle brackets.
        var name = WrittenName().Match(method.Name + type.Name) is { Success: true } written
            ? written.Groups[1].Value
            : method.Name;
        while (type.DeclaringType is { } outer
            && (type.IsDefined(typeof(CompilerGeneratedAttribute)) || type.Name.StartsWith('<')))
        {
            type = outer;
        }
        return $"{type.FullName}.{name}";
    }

    [GeneratedRegex(@"^(System(\..*)?|Akka|Akka\.(Remote|Cluster|Persistence|Streams|Hosting)"
        + @"|ActorUdp(\.Remote|\.TestKit\.Hosting)?|Microsoft\.Extensions\..*)$")]
    private static partial Regex Platform();

    [GeneratedRegex(@"<([\w.]+)>")]
    private static partial Regex WrittenName();
}
