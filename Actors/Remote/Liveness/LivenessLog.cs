using System.Globalization;
using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Timing;

namespace ActorUdp.Remote.Liveness;

/// <summary>
/// Says why heartbeats are late. docs/troubleshooting.md quotes the lines. Guarded by the lock of <see cref="LivenessWatch"/>.
/// </summary>
internal sealed class LivenessLog(LocalNode local)
{
    private const string Setting = $"{SettingKeys.Section}.busy-node-patience";

    // Akka's failure detector accepts shorter stalls by default. They are logged once a minute.
    private const long Harmful = 3 * MonotonicNanos.PerSecond;
    private const long Minute = 60 * MonotonicNanos.PerSecond;

    private long _mildAt = long.MinValue;

    public void OnOwnDetector(Detectors kind) => local.Log.Info(
        "{Setting} doesn't apply to {User}, because the application has its own failure detector there.",
        Setting, kind.IsOfCluster ? "the cluster" : "remote death watch");

    public void OnOwnStall(Stall stall)
    {
        var now = local.Clock.Now.Value;
        local.Metered.Stalled.AddOrUpdate(stall.Cause, stall.Length, (_, sum) => sum + stall.Length);
        if (local.Services.IsShuttingDown || (stall.Length < Harmful && now < _mildAt))
            return;
        _mildAt = now + Minute;
        var advice = stall.Cause switch
        {
            StallCause.ThreadPool => $"The pool has {ThreadPool.ThreadCount} threads now. Look for code that waits with .Result, "
                + ".Wait() or a lock, or that computes for long, and move it to threads of its own. "
                + "Too little processor time has the same effect.",
            StallCause.GarbageCollector when ProcessStops.IsShortOfMemory =>
                "Memory is nearly full. Give the process more memory, or keep fewer objects.",
            StallCause.GarbageCollector => "Create or keep fewer objects. Too little processor time also prolongs collections.",
            StallCause.Throttling => "Raise or remove the container's processor limit.",
            _ => "Look for SIGSTOP, a debugger, a suspended machine, swapping, or too little processor time.",
        };
        local.Log.Log(
            stall.Length < Harmful ? LogLevel.InfoLevel : LogLevel.WarningLevel, cause: null,
            "This node has stalled: {Cause}. Meanwhile, it was late with its own heartbeats, and with those of others. {Advice}",
            Describe(stall, "the"), advice);
    }

    public void OnChanged(ObservedNode node, LifeSign before, MonotonicNanos now)
    {
        var (address, answer, lasted) = (node.Address, node.Life.RecentAnswer(now), now.Value - node.ChangedAt.Value);
        (node.ChangedAt, node.IsAwaited) = (now, false);
        switch (node.Life.Sign)
        {
            case LifeSign.Busy:
                local.Log.Warning("{Node} is busy: {Cause}.", address, answer switch
                {
                    { Pool.IsRecent: true } =>
                        $"its process answers, but its actors don't. It says that {Describe(answer.Pool, "its")}",
                    not null =>
                        "its process answers, but its actors don't. Its thread pool isn't blocked, so check its dispatchers",
                    _ when node.IsConnected => "its process answers, but its actors don't",
                    _ => "it hasn't accepted this node's connection, and another member says that its thread pool is blocked",
                });
                break;
            case LifeSign.Silent:
                local.Log.Warning(
                    "{Node} is silent: its heartbeats are late, and its process doesn't answer either. That doesn't tell a pause "
                        + "from a failure of its machine or of the network.{Path}",
                    address, node.Link?.UsesTcp == true ? " Over TCP, a blocked thread pool also looks like that." : "");
                break;
            case LifeSign.Ended when !node.HasLeft:
                local.Log.Warning(
                    "{Node} has ended: {Sign}.",
                    address, node.IsReplaced ? "another process answers at its address" : "nobody listens at its port");
                break;
            case LifeSign.Responsive when before == LifeSign.Silent && answer is not null:
                local.Log.Warning("{Node} is responsive again. {Cause}.", address, Explain(answer, lasted));
                break;
            case LifeSign.Responsive when before != LifeSign.Ended && node.IsConnected:
                local.Log.Info("{Node} is responsive again.", address);
                break;
        }
    }

    /// <summary>Akka's rules would suspect a node now.</summary>
    /// <param name="node">The node.</param>
    /// <param name="isPatient">Whether this node overrules them.</param>
    /// <param name="isDeserved">Whether it would if no member were suspected.</param>
    /// <param name="delay">For how many nanoseconds the heartbeat is overdue.</param>
    public void OnDecided(ObservedNode node, bool isPatient, bool isDeserved, long delay)
    {
        var patience = MonotonicNanos.ToNanos(local.Settings.BusyNodePatience);
        if (node.Life.Sign != LifeSign.Busy || (isPatient && node.IsAwaited))
            return;
        node.IsAwaited = isPatient;
        if (isPatient)
        {
            local.Log.Info(
                "{Node} isn't suspected while it is busy, for {Patience} at most ({Setting}).",
                node.Address, Seconds(patience), Setting);
            return;
        }
        var why = node.Life.Answer switch
        {
            _ when isDeserved => "another member is suspected, and the members that work are no majority",
            null or { Patience: 0 } => "it doesn't have the setting, or can't say so",
            { Pool.IsRecent: false } => "no thread pool is known to be blocked",
            _ when node.Member is { IsUnreachable: true } => "another member already suspects it",
            { Accepts: false } => "it doesn't accept this node as a member",
            { } answer when delay >= Math.Min(answer.Patience, patience) =>
                $"its heartbeats have been missing for {Seconds(delay)}",
            _ => "its process no longer answers",
        };
        local.Log.Warning("{Node} is suspected in spite of {Setting}: {Reason}.", node.Address, Setting, why);
    }

    // A stall explains a silence if it has ended during it, or shortly before it was noticed.
    private static string Explain(LivenessMessage answer, long silence) =>
        ((Stall[])[answer.Pause, answer.Pool])
            .Where(stall => stall.Cause != StallCause.None && stall.Age < silence + Stall.Aftermath)
            .OrderByDescending(stall => stall.Length).ToArray() is [var longest, ..]
            ? $"It says that {Describe(longest, "its")}"
            : "It says that its process ran all the time, so check the network between both nodes";

    private static string Describe(Stall stall, string its) => stall.Cause switch
    {
        StallCause.ThreadPool =>
            $"{its} thread pool {(stall is { Continues: true } && its != "the" ? "has been" : "was")} blocked",
        StallCause.GarbageCollector => $"{its} garbage collector held it up",
        StallCause.Throttling => $"{its} container's processor limit held it up",
        _ => $"{its} whole process was paused",
    } + $" for at least {Seconds(stall.Length)}";

    private static string Seconds(long nanos) =>
        string.Create(CultureInfo.InvariantCulture, $"{nanos / (MonotonicNanos.PerSecond / 10) / 10.0:0.0} s");
}
