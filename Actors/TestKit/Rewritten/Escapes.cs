using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>Finds the code of a node that runs outside the simulation's control, and names its place. Thread-safe.</summary>
internal static partial class Escapes
{
    /// <summary>Reports the caller if it belongs to a node, but doesn't have the turn. Each async method calls it when it continues.</summary>
    public static void Check()
    {
        if (!Turns.HasThread && NodeProcess.Current is { } process && !IsHelperThread())
            process.Warnings.AddEscape("runs on a real thread", PlaceOf(CallingFrames().FirstOrDefault(IsOfApplication)));
    }

    /// <summary>Reports a call that leaves the simulation, if the application of a node makes it.</summary>
    /// <param name="what">Completes the words "A node's code".</param>
    public static void Report(string what)
    {
        if (NodeProcess.Current is { } process && CallingFrames().FirstOrDefault() is { } caller && IsOfApplication(caller))
            process.Warnings.AddEscape(what, PlaceOf(caller));
    }

    /// <summary>Call when a thread begins to run the code of a process. Its place isn't known yet.</summary>
    public static void OnThread(NodeProcess process)
    {
        if (!Turns.HasThread && !IsHelperThread())
            process.Warnings.AddEscape($"runs on the real thread '{Thread.CurrentThread.Name}'", place: null);
    }

    // It only prints.
    private static bool IsHelperThread() => Thread.CurrentThread.Name?.StartsWith("Console logger", StringComparison.Ordinal) == true;

    private static IEnumerable<StackFrame> CallingFrames() => new StackTrace(fNeedFileInfo: true).GetFrames()
        .Where(frame => frame.GetMethod()?.DeclaringType is { } type && type.Assembly != typeof(Escapes).Assembly);

    private static bool IsOfApplication(StackFrame frame) => !Platform().IsMatch(frame.GetMethod()!.Module.Assembly.GetName().Name!);

    private static string? PlaceOf(StackFrame? frame)
    {
        if (frame?.GetMethod() is not { DeclaringType: { } type } method)
            return null;

        // The compiler puts async methods and lambdas into nested types, and keeps the method's name in angle brackets.
        var name = WrittenName().Match(method.Name + type.Name) is { Success: true } written ? written.Groups[1].Value : method.Name;
        while (type.DeclaringType is { } outer && (type.IsDefined(typeof(CompilerGeneratedAttribute)) || type.Name.StartsWith('<')))
            type = outer;
        var file = frame.GetFileName() is { } path ? $" ({Path.GetFileName(path)}:{frame.GetFileLineNumber()})" : "";
        return $"{type.FullName}.{name}{file}";
    }

    [GeneratedRegex(@"^(System(\..*)?|Akka|Akka\.(Remote|Cluster|Persistence|Streams|Hosting)|ActorUdp(\.Remote|\.TestKit\.Hosting)?|Microsoft\.Extensions\..*)$")]
    private static partial Regex Platform();

    [GeneratedRegex(@"<([\w.]+)>")]
    private static partial Regex WrittenName();
}
