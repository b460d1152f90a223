using System.CommandLine;
using ActorUdp.Cli.Commands;
using ActorUdp.Workbench;

namespace ActorUdp.Specs.Workbench;

/// <summary>The commands of README.md exist. Other specs run its code blocks.</summary>
public sealed class ReadmeSpec
{
    private static readonly Command[] _verbs =
    [
        DemoCommand.Create(), NodeCommand.Create(), SendCommand.Create(), PingCommand.Create(), CheckCommand.Create(),
        SecretCommand.Create(), .. WorkbenchVerbs.Create(),
    ];

    public static TheoryData<string> Commands => [.. Readme.Commands.Distinct()];

    [Theory]
    [MemberData(nameof(Commands))]
    public void Its_commands_are_valid(string command)
    {
        var arguments = command.Split(' ');

        // The script `actorudp` runs these itself, or a sample.
        if (arguments[0] is "test" or "install" or "platforms" or "pack" or "shop" or "upgrade")
        {
            var script = File.ReadAllText(Path.Combine(Readme.Repository, "actorudp"));
            Assert.Contains($"\n  {arguments[0]})", script.ReplaceLineEndings("\n"), StringComparison.Ordinal);
        }
        else
        {
            Assert.Empty(_verbs.Single(verb => verb.Name == arguments[0]).Parse(arguments[1..]).Errors);
        }
    }

    /// <summary>The scripts find the verbs for contributors by their files.</summary>
    [Fact]
    public void The_script_knows_all_verbs()
    {
        var files = Directory.GetFiles(
            Path.Combine(Readme.Repository, "Hosts", "Workbench"), "*Command.cs", SearchOption.AllDirectories);

        Assert.All(WorkbenchVerbs.Create(), verb =>
            Assert.Contains($"{verb.Name}command.cs", files.Select(file => Path.GetFileName(file).ToLowerInvariant())));
    }

    [Fact]
    public void Each_code_block_has_a_spec() =>
        // PackageSpec runs the C# program, and Specs/Remote/Clusters/ReadmeSpec the HOCON.
        Assert.Equal(["csharp", "hocon"], Readme.Languages.Order());
}
