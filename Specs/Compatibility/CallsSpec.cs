namespace ActorUdp.Specs.Compatibility;

/// <summary>
/// Calls of each public method of a release compile with today's packages. <see cref="PackagesSpec"/> finds missing members;
/// this finds calls that have become ambiguous.
/// </summary>
public class CallsSpec
{
    [Theory]
    [MemberData(nameof(Builds.Releases), MemberType = typeof(Builds))]
    public async Task Calls_of_all_methods_compile(string version)
    {
        Build release = await Builds.Release(version), today = await Builds.Today;
        var calls = await Builds.RunAsync("dotnet", Path.Combine(release.Program, Build.ProgramName), "calls");
        Assert.Contains(".TrySend(", calls, StringComparison.Ordinal);

        (var assembly, var errors) = new Compiler(today.References).Compile(isProgram: false, calls);

        Assert.True(assembly is not null, $"Source code that was written for {version} doesn't compile:\n{errors}");
    }
}
