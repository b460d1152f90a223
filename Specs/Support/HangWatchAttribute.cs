using System.Reflection;
using Xunit.Sdk;

namespace ActorUdp.Specs;

/// <summary>
/// Ends the process and names the running specs if none begins or ends for <c>ACTORUDP_HANG_SECONDS</c>. The option
/// <c>--blame-hang</c> does that too, but with a further process for each project.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class HangWatchAttribute : BeforeAfterTestAttribute
{
    private static readonly List<MethodInfo> _running = [];
    private static readonly SemaphoreSlim _progress = new(0);

    /// <summary>Starts a thread, because a spec may block the pool.</summary>
    public static void Start()
    {
        const string Variable = "ACTORUDP_HANG_SECONDS";
        var text = Environment.GetEnvironmentVariable(Variable) ?? "0";
        if (!int.TryParse(text, out var seconds) || seconds < 0)
            Environment.FailFast($"{Variable} is '{text}'. Write a number of seconds, or 0 for no limit.");
        if (seconds > 0)
            new Thread(() => Watch(seconds)) { IsBackground = true }.Start();

        // Only this call watches: neither a second one, nor one in a child process.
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
