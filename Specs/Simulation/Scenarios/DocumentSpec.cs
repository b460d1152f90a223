using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;

namespace ActorUdp.Specs.Simulation.Scenarios;

/// <summary>The example of docs/internals/simulation.md is identical to the code that is run here.</summary>
public sealed class DocumentSpec
{
    [Fact]
    public void The_example_works()
    {
        // <example>
        var nodes = new TwoNodes(new LinkConditions { Loss = LossModel.Random(0.01) }).Connected();
        nodes.Feed(LaneIds.Bulk, length: 10_000, count: 1_000);
        nodes.Await(() => nodes.Delivered == 1_000, TimeSpan.FromSeconds(2));
        nodes.Settle();
        // </example>
        DocumentExample.AssertIn(
            "internals/simulation.md", DocumentExample.Read("Simulation/Scenarios/DocumentSpec.cs", "example"));
    }
}
