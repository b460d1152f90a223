using System.Collections.Concurrent;
using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Internals;

/// <summary>
/// Checks the features that a node can do without, and remembers those that are off against its will. Thread-safe.
/// </summary>
internal sealed class FeatureChecks(ILoggingAdapter log)
{
    private readonly ConcurrentDictionary<string, Problem> _off = [];

    public IEnumerable<Problem> Problems => _off.Values.OrderBy(problem => problem.Text, StringComparer.Ordinal);

    /// <summary>Whether Akka has all that a feature uses. Otherwise, that is a problem, and is logged once.</summary>
    /// <param name="feature">The feature.</param>
    /// <param name="consequence">A sentence that says what happens instead.</param>
    public bool Works(AkkaFeature feature, string consequence)
    {
        if (feature.Problem() is not { } lack)
            return true;
        if (_off.TryAdd(feature.Name, Problem.Warning(NodeProblemKind.FeatureOff, $"{lack} {consequence} Upgrade ActorUdp.")))
            log.Warning("{Problem} {Effect} Upgrade ActorUdp.", lack, consequence);
        return false;
    }

    /// <summary>
    /// A feature has thrown an exception in the mailbox of one of Akka's actors, and leaves that actor alone from now on.
    /// </summary>
    public void OnFault(string feature, ActorPath actor, Exception fault)
    {
        var text = $"{feature} has failed at {actor.ToStringWithoutAddress()} ({fault.GetType().Name}). "
            + "That actor continues as with Akka alone.";
        _off.TryAdd(feature, Problem.Warning(NodeProblemKind.FeatureOff, text));
        log.Error(fault, "{Problem} Please report this ({Help}).", text, Manual.At("docs/troubleshooting.md#a-feature-is-off"));
    }

    /// <summary>Says if Akka is newer than the one that this assembly was built with, which is the one of the specs.</summary>
    public void CompareVersions()
    {
        var tested =
            typeof(FeatureChecks).Assembly.GetReferencedAssemblies().Single(name => name.Name == AkkaEntry.Core).Version!;
        var used = typeof(ActorSystem).Assembly.GetName().Version!;
        if (used <= tested)
            return;
        log.Info(
            "Akka {Version} is newer than {Tested}, with which this ActorUdp was tested. A node can check the names of Akka's "
                + "internals, but not their behaviour ({Help}).",
            used.ToString(3), tested.ToString(3), Manual.At("docs/reference/upgrades.md#upgrade-akkanet"));
    }
}
