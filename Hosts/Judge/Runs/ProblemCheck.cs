using ActorUdp.Diagnostics;
using ActorUdp.TestKit;

namespace ActorUdp.Judge.Runs;

/// <summary>Compares the nodes' lists of problems with the harm of a run: green must mean well, and red trouble.</summary>
internal sealed class ProblemCheck(SimulatedNetwork network, Recorder recorder)
{
    private double _timeouts;
    private string? _firstRed;
    private bool _hasMissed;

    /// <summary>Call it each second.</summary>
    public void Look(IEnumerable<SimulatedNode> all)
    {
        var nodes = all.Where(node => node.IsRunning).ToLookup(node => node.IsAkkaAlone);
        var problems = nodes[false].Where(node => !HasShutDown(node))
            .SelectMany(node => node.Udp.Core.Problems().Select(problem => (node.Name, Problem: problem))).ToList();
        if (problems.Find(one => one.Problem.IsBad) is ({ } name, var red))
            _firstRed ??= $"{name} is red at {Outcomes.Format(network.Elapsed.TotalSeconds)} s: {red.Text}";

        // A caller with Akka alone has no list.
        var hasFailed = recorder[Outcome.Timeouts] > _timeouts;
        var areCallersSeen = !nodes[true].Any(node => node.Name == RunningCluster.FrontName || !node.HasCluster);
        _timeouts = recorder[Outcome.Timeouts];
        if (hasFailed && areCallersSeen && !_hasMissed
            && !problems.Exists(one => one.Problem.Kind == NodeProblemKind.RequestsUnanswered))
        {
            _hasMissed = true;
            recorder.Count(Outcome.WrongColor, "requests time out, and no node shows that");
        }
    }

    /// <param name="hasFailure">Whether a node or the network has failed. That is harm, also if no caller has noticed it.</param>
    public void Close(bool hasFailure)
    {
        var hasHarm = Outcomes.All.Any(outcome => outcome.IsHarm() && recorder[outcome] > 0);
        var isHarmless = !hasFailure && !hasHarm && recorder.IsComplete;
        if (isHarmless && _firstRed is not null)
            recorder.Count(Outcome.WrongColor, $"nothing does harm, but {_firstRed}");
    }

    // Its process may still run for a moment, but nobody asks it any more.
    private static bool HasShutDown(SimulatedNode node) => node.Udp.Core.Problems().Contains(Endpoints.NodeProblems.ShutDown);
}
