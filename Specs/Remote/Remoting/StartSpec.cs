using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Reflection;
using System.Runtime.Loader;

namespace ActorUdp.Specs.Remote;

/// <summary>The start of a node takes time mainly because .NET compiles all code that runs. So it must run little code.</summary>
public sealed class StartSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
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

    [Fact]
    public async Task Serializers_are_not_created_more_often_than_with_DotNetty()
    {
        var withDotNetty = await CountSerializersAsync("remote");
        var withActorUdp = await CountSerializersAsync("ActorUdp.Remote.UdpRemoteActorRefProvider, ActorUdp.Remote");

        Assert.InRange(withActorUdp, 1, withDotNetty);
    }

    /// <summary>ReadyToRun skips code that uses classes with such a field. Fast failover is off by default.</summary>
    [Fact]
    public void Only_fast_failover_has_fields_of_type_UInt128()
    {
        const BindingFlags Declared =
            BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        Type[] types = [.. typeof(UdpTransport).Assembly.GetTypes(), .. typeof(ProtocolSettings).Assembly.GetTypes()];

        var owners = types.Where(type => type.GetFields(Declared).Any(member => member.FieldType == typeof(UInt128)));

        Assert.All(owners, type => Assert.Matches("Failover|IdleConnections", type.FullName));
    }

    private static async Task<int> CountSerializersAsync(string provider)
    {
        var system = ActorSystem.Create("start", $$"""
            akka.actor.provider = "{{provider}}"
            akka.actor.serializers.counted = "{{typeof(CountedSerializer).AssemblyQualifiedName}}"
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{Ports.Reserve()}} }
            akka.loglevel = warning
            """);
        await system.Terminate();
        return CountedSerializer.Owners.Count(owner => ReferenceEquals(owner, system));
    }

    private static Task StartAndStopAsync(string settings) => ActorSystem.Create("start", $$"""
        akka.actor.provider = "ActorUdp.Remote.UdpClusterActorRefProvider, ActorUdp.Remote"
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{Ports.Reserve()}} }
        akka.loglevel = warning
        {{settings}}
        """).Terminate();

    private sealed class CountedSerializer : Akka.Serialization.Serializer
    {
        public CountedSerializer(ExtendedActorSystem system)
            : base(system) => Owners.Enqueue(system);

        public static ConcurrentQueue<ActorSystem> Owners { get; } = [];

        public override int Identifier => 5_556;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => throw new NotSupportedException();

        public override object FromBinary(byte[] bytes, Type type) => throw new NotSupportedException();
    }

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
