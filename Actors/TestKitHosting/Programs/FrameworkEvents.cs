using System.Diagnostics;
using System.Runtime.CompilerServices;
using ActorUdp.TestKit.Processes;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.TestKit.Programs;

/// <summary>
/// .NET's own assemblies aren't rewritten, but they announce each new host. This class handles those of simulated programs.
/// Thread-safe.
/// </summary>
internal sealed class FrameworkEvents : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private const string Building = "HostBuilding";

    private static readonly ConditionalWeakTable<NodeProcess, Action<IHostBuilder>> _programs = [];

    static FrameworkEvents() => DiagnosticListener.AllListeners.Subscribe(new FrameworkEvents());

    /// <param name="process">The process of a program.</param>
    /// <param name="onBuilding">Gets each builder, after the program's own set-up.</param>
    public static void Watch(NodeProcess process, Action<IHostBuilder> onBuilding) => _programs.Add(process, onBuilding);

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name is "Microsoft.Extensions.Hosting")
            value.Subscribe(this, name => name is Building && NodeProcess.Current?.Environment is not null);
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (NodeProcess.Current is not { } process || !_programs.TryGetValue(process, out var onBuilding))
            return;
        if (value is (Building, IHostBuilder builder))
            onBuilding(builder);
    }

    public void OnCompleted()
    {
        // A listener has ended.
    }

    public void OnError(Exception error)
    {
        // Listeners have no errors.
    }
}
