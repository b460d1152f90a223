using ActorUdp.Workbench;
using ActorUdp.Workbench.Bench;

// A node of the bench may have the assemblies of a release, with which the other verbs don't work.
ReleaseProgram.AllowEarlierAssemblies();
return await CommandRoot.RunAsync(
    args, "Tools for contributors to ActorUdp.",
    args is [BenchNode.VerbName]
        ? [ProcessVerb.Create(BenchNode.VerbName, () => new BenchNode().RunAsync())]
        : [.. WorkbenchVerbs.Create(), .. WorkbenchVerbs.CreateHidden()]).ConfigureAwait(false);
