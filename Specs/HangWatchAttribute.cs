using System.Reflection;
using System.Runtime.CompilerServices;
using Xunit.Sdk;

[assembly: ActorUdp.Specs.HangWatch]

namespace ActorUdp.Specs;

/// <summary>
/// Ends the process and names the running specs if none begins or ends for <c>ACTORUDP_HANG_SECONDS</c>. The option
/// <c>--blame-hang</c> does that too, but with a further process for each project.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class HangWatchAttribute : BeforeAfterTestAttribute
{
    private static readonly List<MethodInfo> _running = [];
    private static readonly SemaphoreSlim _progress = new(0);

    /// <summary>Runs before the first fixture. It starts a thread, because a spec may block the pool.</summary>
    [ModuleInitializer]
    public static void Start()
    {
        const string Variable = "ACTORUDP_HANG_SECONDS";
        var text = Environment.GetEnvironmentVariable(Variable) ?? "0";
        if (!int.TryParse(text, out var seconds) || seconds < 0)
            Environment.FailFast($"{Variable} is '{text}'. Write a number of seconds, or 0 for no limit.");
        if (seconds > 0)
            new Thread(() => Watch(seconds)) { IsBackground = true }.Start();

        // Child processes may load this assembly, but run no specs.
        Environment.SetEnvironmentVariable(Variable, null);
    }

    public override void Before(MethodInfo methodUnderTest)
    {
        lock (_running)
            _running.Add(methodUnderTest);
        _progress.Release();
    }

    public override void After(MethodInfo methodUnderTest)
    {
        lock (_running)
            _running.Remove(methodUnderTest);
        _progress.Release();
    }

    private static void Watch(int seconds)
    {
        while (_progress.Wait(TimeSpan.FromSeconds(seconds)))
            continue;
        lock (_running)
        {
            var names = _running.Select(spec => $"{spec.ReflectedType}.{spec.Name}")
                .DefaultIfEmpty("none; to find a setup or cleanup that hangs, add the option --blame");
            Environment.FailFast($"No spec has begun or ended for {seconds} s. Running: {string.Join(", ", names)}");
        }
    }
}
