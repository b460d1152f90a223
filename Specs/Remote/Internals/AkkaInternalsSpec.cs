using System.Reflection;
using ActorUdp.Remote;
using ActorUdp.Remote.Internals;
using ActorUdp.Remote.Traces;

namespace ActorUdp.Specs.Remote;

/// <summary>The Akka that we build with has everything that Actors/Remote/Internals lists.</summary>
public sealed class AkkaInternalsSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_child_that_has_stopped_is_no_running_singleton()
    {
        await using var node = RemoteNode.Start("a");
        var child = node.Echo("child");
        Assert.True(HandOffInternals.IsSingleton(child));

        node.System.Stop(child);

        await Eventually.Holds(() => !HandOffInternals.IsSingleton(child), () => "It still counts.");
    }

    [Fact]
    public async Task All_entries_exist()
    {
        await using var node = RemoteNode.Start("internals", isClustered: true);
        AkkaFeature[] features =
        [
            .. typeof(AkkaFeature).Assembly.GetTypes()
                .SelectMany(type => type.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
                .Where(method => method.ReturnType == typeof(AkkaFeature))
                .Select(method => (AkkaFeature)method.Invoke(
                    null, [.. method.GetParameters().Select(one => one.IsOptional ? one.DefaultValue : node.System)])!),
        ];

        Assert.Contains(features, feature => feature.Name == "actor-udp.traces = on");
        Assert.All(features, feature => Assert.Null(feature.Problem()));

        // An entry of a missing package would pass without a check.
        Assert.All(
            features.SelectMany(feature => feature.Entries).Where(entry => !entry.IsLater),
            entry => Assert.NotNull(AkkaEntry.FindAssembly(entry.Package)));
    }

    [Theory]
    [InlineData("/system/cluster/heartbeatReceiver")]
    [InlineData("/system/cluster/core/daemon")]
    public async Task Heartbeats_and_gossip_have_receivers_on_the_control_channel(string path)
    {
        await using var node = RemoteNode.Start("internals", isClustered: true);
        var probe = node.Probe();

        await Eventually.Holds(
            () =>
            {
                node.System.ActorSelection(path).Tell(new Identify(0), probe);
                return probe.ExpectMsg<ActorIdentity>(_timeout).Subject is not null;
            },
            () => $"Akka has no actor {path}.");
        Assert.Equal(LaneIds.Control, NodeWiring.Of(node.System)!.Refs.Lanes.LaneOf(path));
    }

    [Fact]
    public async Task Akka_has_the_settings_and_names_of_remoting()
    {
        await using var node = RemoteNode.Start("internals", ConfigurationFactory.ParseString("""
            akka.actor.provider = remote
            akka.loglevel = warning
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            """));
        var tcp = node.System.Settings.Config.GetConfig("akka.remote.dot-netty.tcp");

        Assert.Equal($"akka.tcp://internals@127.0.0.1:{node.Address.Port}", node.Address.ToString());
        Assert.NotEqual(2552, node.Address.Port);
        Assert.All(["connection-timeout", "dns-use-ipv6"], key => Assert.True(tcp.HasPath(key)));
        Assert.IsType<Akka.Dispatch.UnboundedMailbox>(node.System.Mailboxes.Lookup("unbounded"));
        Assert.True(Endpoints.OrdinaryDispatcher.Is(node.System.Dispatchers.DefaultGlobalDispatcher));
        Assert.True(Endpoints.OrdinaryDispatcher.Is(node.System.Dispatchers.Lookup("akka.actor.internal-dispatcher")));
    }

    /// <summary>This project lacks Akka.Streams. <c>StreamsNamespaceSpec</c> in Specs/FastMessages checks that one.</summary>
    [Fact]
    public void The_namespaces_in_which_traces_end_have_actors() => Assert.All(
        [.. TraceInternals.Ends.Where(end => end.Package != AkkaEntry.Streams), ("Akka.Cluster.", AkkaEntry.Cluster)],
        end => Assert.Contains(
            Assembly.Load(end.Item2).GetTypes(),
            type => type.IsSubclassOf(typeof(ActorBase))
                && type.FullName!.StartsWith(end.Item1, StringComparison.Ordinal)
                && ActorRoles.Of(type) == ActorRole.End));

    [Fact]
    public void The_message_names_the_setting_the_version_all_that_is_missing_and_what_to_do()
    {
        var feature = new AkkaFeature(
            "actor-udp.example = on",
            AkkaEntry.Type("Akka.Actor.Props"),
            AkkaEntry.Type("Akka.Gone"),
            AkkaEntry.Type("Akka.Absent.Gone", "Akka.Absent"),
            AkkaEntry.Field(typeof(Settings), "_userConfig", typeof(string)),
            AkkaEntry.Method(typeof(Settings), nameof(Settings.ToString), typeof(int)),
            AkkaEntry.Member("Akka.Cluster.Sharding.Shard", "Gone", AkkaEntry.Sharding),
            AkkaEntry.That("the manifest X", () => throw new ArgumentException("unknown")),
            AkkaEntry.Later("an actor"));

        Assert.Matches(
            @"^actor-udp.example = on doesn't work with Akka 1\.5\.\d+, which lacks the type Akka.Gone; "
            + "the field Akka.Actor.Settings._userConfig; the method Akka.Actor.Settings.ToString; "
            + @"the member Akka.Cluster.Sharding.Shard.Gone; the manifest X \(unknown\)\. Turn it off, or upgrade ActorUdp\.$",
            Assert.Throws<ConfigurationException>(() => feature.Require()).Message);
    }
}
