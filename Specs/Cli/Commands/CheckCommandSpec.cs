using ActorUdp.Cli.Commands;
using ActorUdp.Cli.Console;
using ActorUdp.Configuration;

namespace ActorUdp.Specs.Cli.Commands;

/// <summary>The exit code of <c>actorudp check</c>, for scripts.</summary>
public sealed class CheckCommandSpec : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("actor-udp.port = 9000", ExitCode.Success)]
    [InlineData("akka.actor.provider = cluster", ExitCode.Success)] // WithActorUdp() may replace it
    [InlineData("akka.actor.provider = cluster\nakka.remote.quarantine-after-silence = 1 m", ExitCode.Failure)]
    [InlineData("akka { actor-udp.port = 9000 }", ExitCode.Failure)]
    [InlineData("include \"more.hocon\"", ExitCode.Success)] // some programs can read it
    public async Task Only_mistakes_in_the_file_are_failures(string text, int exitCode)
    {
        File.WriteAllText(_folder["node.hocon"], text);
        File.WriteAllText(_folder["more.hocon"], "actor-udp.port = 9000");

        Assert.Equal(exitCode, await Check("node.hocon"));
        Assert.Equal(exitCode, await Check("more.hocon", "node.hocon"));
        Assert.Equal(exitCode, await Check("node.hocon", "more.hocon"));
    }

    [Fact]
    public void With_several_files_the_one_with_mistakes_is_named()
    {
        ConfigurationProblem[] problems = [new(ProblemSeverity.Error, "actor-udp.port", "x", "is wrong", ProblemKind.WrongValue)];

        Assert.Equal("node.hocon: has mistakes", CheckCommand.Describe("node.hocon", problems, isOneOfSeveral: true).Last());
    }

    private Task<int> Check(params string[] names) =>
        CommandRoot.RunAsync(["check", .. names.Select(name => _folder[name])], "", [CheckCommand.Create()]);
}
