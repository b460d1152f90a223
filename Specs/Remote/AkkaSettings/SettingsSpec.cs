using System.Collections.Concurrent;
using ActorUdp.Cli.Checks;
using ActorUdp.Configuration;
using ActorUdp.Specs.Remote.Security;

namespace ActorUdp.Specs.Remote.AkkaSettings;

/// <summary>A spec that compares what a node logs at its start with what <c>actorudp check</c> says.</summary>
public abstract class SettingsSpec : SecretsSpec
{
    protected const string Tcp = "akka.remote.dot-netty.tcp", Helios = "akka.remote.helios.tcp";

    /// <summary>The problems that the command finds, apart from the limits of this machine.</summary>
    protected static ConfigurationProblem[] Check(string settings, bool isClustered = false)
    {
        var provider = $"akka.actor.provider = \"ActorUdp.Remote.Udp{(isClustered ? "Cluster" : "Remote")}ActorRefProvider, "
            + "ActorUdp.Remote\"";
        return [.. NodeFile.CheckContent(ConfigurationFactory.ParseString($"{provider}\n{settings}"), "node.hocon")
            .Where(problem => problem.Kind != ProblemKind.MachineLimit)];
    }

    /// <summary>Starts a node, and returns what it has logged until then.</summary>
    protected static async Task<(LogLevel Level, string Text)[]> LogOfStart(string settings, bool isClustered = false)
    {
        await using var node = RemoteNode.Start(
            "shop",
            settings: $"akka.loggers = [\"{typeof(Recorder).AssemblyQualifiedName}\"]\n{settings}",
            isClustered: isClustered);
        node.System.Log.Info("started");
        await Eventually.Holds(
            () => Recorder.Lines.Contains((node.Uid, LogLevel.InfoLevel, "started")), () => "The logger gets nothing.");
        return [.. Recorder.Lines.Where(line => line.Node == node.Uid).Select(line => (line.Level, line.Text))];
    }

    protected static async Task AssertLogged(
        IEnumerable<ConfigurationProblem> problems, string settings, bool isClustered = false)
    {
        var log = await LogOfStart(settings, isClustered);
        Assert.All(problems, problem => Assert.Contains(
            (problem.Severity == ProblemSeverity.Note ? LogLevel.InfoLevel : LogLevel.WarningLevel, $"{problem}"), log));
    }

    private sealed class Recorder : ReceiveActor
    {
        public Recorder()
        {
            Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
            Receive<LogEvent>(
                line => Lines.Enqueue((AddressUidExtension.Uid(Context.System), line.LogLevel(), $"{line.Message}")));
        }

        public static ConcurrentQueue<(int Node, LogLevel Level, string Text)> Lines { get; } = [];
    }
}
