using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using System.Text;
using ActorUdp.Diagnostics;
using ActorUdp.Remote;
using ActorUdp.Remote.Internals;

namespace ActorUdp.Specs.Remote;

/// <summary>Nodes start with a copy of Akka in which something has another name, as it may have in a later version.</summary>
[Trait("Category", "Slow")]
public sealed class LaterAkkaSpec
{
    private const string Traces = "actor-udp.traces = on";

    private static readonly string[] _optional = [AkkaEntry.Tools, AkkaEntry.Sharding, AkkaEntry.Persistence, AkkaEntry.Streams];

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task Each_feature_that_degrades_logs_one_warning()
    {
        var akka = new OtherAkka(
            "<HasCluster>k__BackingField", "endpointManager", "remote-watcher", "_pendingInvocations", "SendToOneSubscriber");

        var warnings = await akka.StartAsync(Traces);

        Assert.Collection(
            warnings,
            line => Assert.Matches(
                @"^actor-udp.lossless-hand-off .* lacks the collection \S+_pendingInvocations. The feature is off", line),
            line => Assert.Matches("^The priority of heartbeats .* lacks the actor /system/remote-watcher. Heartbeats", line),
            line => Assert.Matches("^The report of quarantines .* lacks the actor /system/endpointManager. Quarantined", line),
            line => Assert.Matches("lacks the field <HasCluster>k__BackingField. Settings.HasCluster is false", line),
            line => Assert.Matches($@"^A part of {Traces} .* lacks the collection \S+_pendingInvocations. Messages", line));
        Assert.Contains("lacks the type Akka.Cluster.Tools.PublishSubscribe.Internal.SendToOneSubscriber", akka.FastMessages());
    }

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData("IMessageExtractor", "The separation of shards")]
    [InlineData("timeoutCancellation", "The recognition of long polls")]
    public async Task A_feature_is_checked_before_its_first_use(string renamed, string feature) =>
        Assert.Contains(await new OtherAkka(renamed).StartAsync(""), line => line.StartsWith(feature, StringComparison.Ordinal));

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData("_theStash", Traces, $"^{Traces} doesn't work with Akka .* lacks the field .*_theStash. Turn it off")]
    [InlineData("enable-ssl", "", "^akka.actor.provider = .* lacks the setting .*enable-ssl. Use an earlier Akka")]
    public async Task A_feature_that_cannot_work_refuses_the_start(string renamed, string settings, string message)
    {
        var thrown = await Assert.ThrowsAnyAsync<Exception>(() => new OtherAkka(renamed).StartAsync(settings));

        Assert.Equal(nameof(ConfigurationException), thrown.GetType().Name);
        Assert.Matches(message, thrown.Message);
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task Features_that_are_off_check_and_load_nothing()
    {
        var akka = new OtherAkka("_theStash");

        Assert.Empty(await akka.StartAsync("actor-udp.lossless-hand-off = off"));
        Assert.Empty(akka.Assemblies.Select(assembly => assembly.GetName().Name).Intersect(_optional));
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task An_application_may_lack_the_optional_packages()
    {
        // ActorUdp looks for packages that don't exist.
        var akka = new OtherAkka(_optional) { Changed = "ActorUdp.Remote" };

        Assert.Empty(await akka.StartAsync(Traces));
        Assert.Null(akka.FastMessages());
    }

    /// <summary>Runs in an <see cref="OtherAkka"/>. Returns the warnings of the start, each of which must be a problem.</summary>
    private static async Task<string[]> StartAndStopAsync(string settings)
    {
        var system = ActorSystem.Create("later", $$"""
            akka.actor.provider = "ActorUdp.Remote.UdpClusterActorRefProvider, ActorUdp.Remote"
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{Ports.Reserve()}} }
            akka.loglevel = warning
            akka.stdout-loglevel = warning
            akka.stdout-logger-class = "{{typeof(Warnings).AssemblyQualifiedName}}"
            akka.loggers = ["{{typeof(Warnings).AssemblyQualifiedName}}"]
            {{settings}}
            """);
        try
        {
            NodeWiring.Of(system)!.Local.Log.Warning(Warnings.Last);
            await Eventually.Holds(() => Warnings.Lines.Contains(Warnings.Last), () => "The last line isn't logged.");
            string[] lines = [.. Warnings.Lines.Where(line => line.Contains("doesn't work with", StringComparison.Ordinal))];
            var problems = UdpTransport.Get(system).Core.Problems().Where(problem => problem.Kind == NodeProblemKind.FeatureOff);
            Assert.Equal(
                lines.Order().Select(line => Problem.Warning(NodeProblemKind.FeatureOff, line)),
                problems.OrderBy(problem => problem.Text));
            return lines;
        }
        finally
        {
            await system.Terminate();
        }
    }

    private static string? ProblemOfFastMessages() => FastMessagesInternals.Feature().Problem();

    private sealed class Warnings : MinimalLogger
    {
        public const string Last = "The node has started.";

        public static ConcurrentQueue<string> Lines { get; } = [];

        protected override void Log(object message) => Lines.Enqueue($"{(message as LogEvent)?.Message}");
    }

    /// <summary>Loads Akka and ActorUdp again, as a new process does.</summary>
    /// <param name="renamed">Names and texts whose last letter is changed.</param>
    private sealed class OtherAkka(params string[] renamed) : AssemblyLoadContext
    {
        /// <summary>How the names of the changed assemblies begin.</summary>
        public string Changed { get; init; } = "Akka";

        public Task<string[]> StartAsync(string settings) => (Task<string[]>)Call(nameof(StartAndStopAsync), settings)!;

        public string? FastMessages() => (string?)Call(nameof(ProblemOfFastMessages));

        protected override Assembly? Load(AssemblyName name)
        {
            // Other specs must not see a second meter or source of activities with the same name.
            var diagnostics = typeof(System.Diagnostics.Activity).Assembly;
            var path = name.Name == diagnostics.GetName().Name
                ? diagnostics.Location
                : Path.Combine(AppContext.BaseDirectory, $"{name.Name}.dll");
            if (!File.Exists(path))
                return null;
            var bytes = name.Name!.StartsWith(Changed, StringComparison.Ordinal) ? File.ReadAllBytes(path) : [];
            var count = renamed.Sum(text => Rename(bytes, text, Encoding.UTF8) + Rename(bytes, text, Encoding.Unicode));
            return count == 0 ? LoadFromAssemblyPath(path) : LoadFromStream(new MemoryStream(bytes));
        }

        private static int Rename(byte[] bytes, string text, Encoding encoding)
        {
            var count = 0;
            for (; bytes.AsSpan().IndexOf(encoding.GetBytes(text)) is >= 0 and var at; count++)
                encoding.GetBytes($"{text[..^1]}X").CopyTo(bytes, at);
            return count;
        }

        private object? Call(string method, params object[] arguments) =>
            LoadFromAssemblyPath(typeof(LaterAkkaSpec).Assembly.Location).GetType(typeof(LaterAkkaSpec).FullName!)!
                .GetMethod(method, BindingFlags.Static | BindingFlags.NonPublic)!.Invoke(null, arguments);
    }
}
