using ActorUdp.Workbench.Fuzz;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Specs.Workbench.Fuzz;

/// <summary>Runs the inputs that once revealed a bug again.</summary>
public sealed class CorpusSpec
{
    [Fact]
    public void Every_target_has_inputs_and_they_keep_its_invariants()
    {
        var corpus = Corpus.Read(Path.Combine(AppContext.BaseDirectory, "Fuzz", "corpus.txt"));
        var targets = FuzzTargets.All.ToDictionary(target => target.Name);

        Assert.Equal(targets.Keys.Order(), corpus.Select(input => input.Target).Distinct().Order());
        Assert.All(corpus, input => Assert.Null(targets[input.Target].Check(input.Bytes, new FuzzTrail())?.Detail));
    }
}
