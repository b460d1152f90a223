using System.Text.RegularExpressions;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>The scripts <c>actorudp</c> and <c>actorudp.cmd</c>. They are only read.</summary>
public sealed class ScriptSpec
{
    private static readonly string _windows = Read("actorudp.cmd");

    [Fact]
    public void Windows_has_the_same_verbs_and_help()
    {
        var verbs = Regex.Matches(Read("actorudp"), @"\n  ([a-z]+)\)").Select(match => match.Groups[1].Value);

        Assert.Equal(verbs.Order(), Regex.Matches(_windows, "\nif /i \"%~1\"==\"([a-z]+)\" (goto|set)").Select(match => match.Groups[1].Value).Order());
        Assert.Contains("if defined inside echo %%l\n  if \"%%l\"==\"  cat <<'HELP'\"", _windows, StringComparison.Ordinal);
        Assert.Contains("\n  cat <<'HELP'\n", Read("actorudp"), StringComparison.Ordinal);
    }

    private static string Read(string file) => File.ReadAllText(Path.Combine(Readme.Repository, file)).ReplaceLineEndings("\n");
}
