using ActorUdp.Hosting;
using ActorUdp.TestKit;
using Akka.Cluster;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ActorUdp.Judge.Runs;

/// <summary>Looks at the nodes as an operator does, and compares what they report with what is true.</summary>
internal sealed class Observer(SimulatedNetwork network, Recorder recorder, Action<string>? log)
{
    private static readonly HealthCheckRegistration _check = new(ActorUdpHostingExtensions.HealthCheck, _ => null!, null, null);

    private readonly List<SimulatedNode> _all = [];
    private readonly HashSet<SimulatedNode> _ending = [];
    private readonly HashSet<string> _counted = [];

    /// <summary>Whether nothing is wrong, so that each warning is false.</summary>
    public bool IsCalm { get; set; }

    public ProblemCheck Problems { get; } = new(network, recorder);

    public void Add(SimulatedNode node)
    {
        _all.Add(node);
        var listener = new Listener((ExtendedActorSystem)node.System, line => OnLine(node, line));
        Type[] levels = log is null ? [typeof(Warning), typeof(Error)] : [typeof(Info), typeof(Warning), typeof(Error)];
        network.Alone(() => Array.ForEach(levels, level => node.System.EventStream.Subscribe(listener, level)));
    }

    public void ExpectEnd(SimulatedNode node) => _ending.Add(node);

    public void Look()
    {
        foreach (var node in _all.Where(node => !node.IsRunning && !_ending.Contains(node)))
            CountOnce(Outcome.Downed, $"{node.Name} has ended by itself");
        var members = _all.FindAll(
            node => node.IsRunning && node.HasCluster && Cluster.Get(node.System).SelfMember.Status == MemberStatus.Up);
        var views = members.ConvertAll(
            node => Cluster.Get(node.System).State.Members.Select(member => member.UniqueAddress).ToHashSet());
        if (views.Exists(one => views.Exists(other => !one.Overlaps(other))))
            CountOnce(Outcome.SecondCluster, "two nodes have no member in common");
        foreach (var node in members.Where(node => !node.IsAkkaAlone && !_ending.Contains(node)))
            CheckHealth(node);
        Problems.Look(_all);
    }

    /// <summary>Counts a false report once for each node and kind.</summary>
    public void OnFalse(string what) => CountOnce(Outcome.FalseReports, what);

    private void CheckHealth(SimulatedNode node)
    {
        var health =
            new UdpHealthCheck().CheckHealthAsync(new AkkaHealthCheckContext(node.System) { Registration = _check }).Result;
        if (health.Status == HealthStatus.Healthy)
            return;
        var text = $"{node.Name} is {health.Status}: {health.Description}";
        network.Story.Add(text, "results of health checks", subject: text);
        if (IsCalm || health.Status == HealthStatus.Unhealthy)
            OnFalse($"{node.Name} is {health.Status}, although it works");
        foreach (var other in Survivors().Where(other => SaysEnded(text, other)))
            OnFalse($"the health check of {node.Name} says that {other.Name} has ended");
    }

    private static bool SaysEnded(string text, SimulatedNode node) =>
        text.Contains($"{AddressOf(node)}. That node has ended", StringComparison.Ordinal)
        || text.Contains($"{AddressOf(node)}. These nodes have ended", StringComparison.Ordinal);

    private void OnLine(SimulatedNode node, LogEvent line)
    {
        if (!node.IsRunning)
            return;
        var text = $"{line.Message}";
        log?.Invoke(
            FormattableString.Invariant($"{network.Elapsed.TotalSeconds,8:0.000} s  {node.Name} {line.LogLevel()} {text}"));
        if (line is not (Warning or Error))
            return;

        // Each proxy of Akka says this when it starts.
        if (line is Warning && !text.StartsWith("ClusterSingletonProxy failed to find", StringComparison.Ordinal))
        {
            network.Story.Add(
                $"{node.Name} warns: {text}", "warnings", subject: $"{node.Name} {(line.Message as LogMessage)?.Format ?? text}");
        }
        if (IsCalm)
            OnFalse($"{node.Name} warns, although nothing is wrong");
        foreach (var other in Survivors().Where(other =>
            text.Contains($"{AddressOf(other)} has ended", StringComparison.Ordinal)))
        {
            OnFalse($"the log of {node.Name} says that {other.Name} has ended");
        }
    }

    /// <summary>The nodes at whose address no process has ended, or is ending.</summary>
    private IEnumerable<SimulatedNode> Survivors() =>
        _all.Where(node => _all.TrueForAll(other => other.Name != node.Name || (other.IsRunning && !_ending.Contains(other))));

    private static Address AddressOf(SimulatedNode node) => ((ExtendedActorSystem)node.System).Provider.DefaultAddress;

    private void CountOnce(Outcome outcome, string what)
    {
        if (_counted.Add(what))
            recorder.Count(outcome, what);
    }

    /// <summary>Not an actor, because that would stop before the last lines.</summary>
    private sealed class Listener(ExtendedActorSystem system, Action<LogEvent> seen) : MinimalActorRef
    {
        public override ActorPath Path { get; } = system.Provider.RootPath / "judge";

        public override IActorRefProvider Provider => system.Provider;

        protected override void TellInternal(object message, IActorRef sender) => seen((LogEvent)message);
    }
}
