namespace ActorUdp.Specs.Compatibility;

/// <summary>
/// Calls of each public method of the last release compile with today's packages. <see cref="PackagesSpec"/> finds missing
/// members; this finds calls that have become ambiguous.
/// </summary>
public class CallsSpec
{
    [Fact]
    public async Task Calls_of_all_methods_compile()
    {
        Build release = await Builds.Last, today = await Builds.Today;
        var calls = await Builds.RunAsync("dotnet", Path.Combine(release.Program, Build.ProgramName), "calls");
        Assert.Contains(".TrySend(", calls, StringComparison.Ordinal);

        var errors = new Compiler(today.References).Compile(isProgram: false, calls).Errors;

        // Without their positions, which are those in the generated file.
        var differences = errors.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(error => error.Split(": error ", 2)[^1]);
        IntendedBreaks.Listed.AssertOnly(Check.Call, differences, $"Source code that was written for {release} doesn't compile");
    }
}
