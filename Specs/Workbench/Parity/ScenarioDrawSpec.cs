using ActorUdp.Workbench.Parity.Scenarios;

namespace ActorUdp.Specs.Workbench.Parity;

public sealed class ScenarioDrawSpec
{
    private static readonly Scenario[] _scenarios =
        [.. Enumerable.Range(0, 2_000).Select(ScenarioDraw.Draw), .. Enumerable.Range(0, 500).Select(EventsDraw.Draw)];

    [Fact]
    public void A_seed_determines_the_scenario() =>
        Assert.All(
            _scenarios.Take(100), scenario => Assert.Equal(scenario.ToString(), ScenarioDraw.Draw(scenario.Seed).ToString()));

    [Fact]
    public void Everything_that_a_node_can_do_occurs() =>
        Assert.Empty(Enum.GetValues<Act>().Except(_scenarios.SelectMany(scenario => scenario.Steps).Select(step => step.Act)));

    [Fact]
    public void Only_running_nodes_do_something() => Assert.All(_scenarios, scenario =>
    {
        var running = new HashSet<string>();
        var text = scenario.ToString();
        foreach (var step in scenario.Steps)
        {
            switch (step.Act)
            {
                case Act.Start or Act.Restart or Act.Rename or Act.Copy:
                    Assert.True(running.Add(step.Node), $"{step} in {text}");
                    break;
                case Act.End or Act.Kill:
                    Assert.True(running.Remove(step.Node), $"{step} in {text}");
                    break;
                case Act.Farewell:
                    Assert.True(running.Contains(step.Node) && running.Remove(step.Peer), $"{step} in {text}");
                    break;
                case not (Act.Log or Act.Idle):
                    Assert.True(running.Contains(step.Node), $"{step} in {text}");
                    break;
            }
        }
    });
}
