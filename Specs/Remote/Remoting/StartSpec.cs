using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Reflection;
using System.Runtime.Loader;

namespace ActorUdp.Specs.Remote;

/// <summary>The start of a node takes time mainly because .NET compiles all code that runs. So it must run little code.</summary>
public sealed class StartSpec
{
    [Theory]
    [InlineData("", false)]
    [InlineData("actor-udp.cluster-id = shop", true)]
    public async Task A_node_loads_the_keys_only_if_it_has_settings(string settings, bool loadsKeys)
    {
        var context = new FreshContext();
        var start = context.LoadFromAssemblyPath(typeof(StartSpec).Assembly.Location).GetType(typeof(StartSpec).FullName!)!
            .GetMethod(nameof(StartAndStopAsync), BindingFlags.Static | BindingFlags.NonPublic)!;

        await (Task)start.Invoke(null, [settings])!;

        // The keys need it for the names of choices.
        Assert.Equal(loadsKeys, context.Requested.Contains("System.Text.Json"));
        Assert.DoesNotContain("K4os.Compression.LZ4", context.Requested);
    }

    private static Task StartAndStopAsync(string settings) => ActorSystem.Create("start", $$"""
        akka.actor.provider = "ActorUdp.Remote.UdpClusterActorRefProvider, ActorUdp.Remote"
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        akka.loglevel = warning
        {{settings}}
        """).Terminate();

    /// <summary>Loads Akka and ActorUdp again, as a new process does.</summary>
    private sealed class FreshContext : AssemblyLoadContext
    {
        public ConcurrentQueue<string> Requested { get; } = [];

        protected override Assembly? Load(AssemblyName name)
        {
            Requested.Enqueue(name.Name!);

            // Other specs must not see a second meter with the same name.
            var metrics = typeof(Meter).Assembly;
            var path = name.Name == metrics.GetName().Name
                ? metrics.Location
                : Path.Combine(AppContext.BaseDirectory, $"{name.Name}.dll");
            return File.Exists(path) ? LoadFromAssemblyPath(path) : null;
        }
    }
}
