using ActorUdp.Workbench;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Costs;

// A node of the bench may have the assemblies of a release, with which the other verbs don't work.
ReleaseProgram.AllowEarlierAssemblies();
return await CommandRoot.RunAsync(
    args, "Tools for contributors to ActorUdp.",
    args switch
    {
        [BenchNode.VerbName] => [ProcessVerb.Create(BenchNode.VerbName, () => new BenchNode().RunAsync())],
        [CostNodes.VerbName] => [ProcessVerb.Create(CostNodes.VerbName, CostNodes.RunAsync)],
        _ => [.. WorkbenchVerbs.Create(), .. WorkbenchVerbs.CreateHidden()],
    }).ConfigureAwait(false);
