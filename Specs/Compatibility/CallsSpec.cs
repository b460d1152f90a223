namespace ActorUdp.Specs.Compatibility;

/// <summary>
/// Source code for the last release compiles with today's packages. <see cref="PackagesSpec"/> finds missing members; this finds
/// calls that have become ambiguous, and methods of interfaces that have lost their default.
/// </summary>
public class CallsSpec
{
    [Fact]
    public async Task Calls_of_all_methods_and_implementations_of_all_interfaces_compile()
    {
        var release = await Builds.Last;
        var today = await Builds.Today;
        var program = Path.Combine(release.Program, Build.ProgramName);
        var calls = await Builds.RunAsync("dotnet", program, "calls");
        var implementers = await Builds.RunAsync("dotnet", program, "implementers");
        Assert.Contains(".TrySend(", calls, StringComparison.Ordinal);

        var newlyRequired = ErrorsOf(implementers, today).Except(ErrorsOf(implementers, release));

        var differences = ErrorsOf(calls, today).Concat(newlyRequired);
        IntendedBreaks.Listed.AssertOnly(Check.Call, differences, $"Source code that was written for {release} doesn't compile");
    }

    /// <summary>Without their positions, which are those in the generated code.</summary>
    private static IEnumerable<string> ErrorsOf(string code, Build build) =>
        new Compiler(build.References).Compile(isProgram: false, code).Errors
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(error => error.Split(": error ", 2)[^1]);
}
