using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>The scripts <c>actorudp</c> and <c>actorudp.cmd</c>. The second one is only read.</summary>
public sealed class ScriptSpec
{
    private static readonly string _windows = Read("actorudp.cmd");

    [UnixFact]
    [UnsupportedOSPlatform("windows")]
    public async Task Test_says_what_it_does_while_it_runs()
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder["actorudp"], Read("actorudp"));
        Directory.CreateDirectory(folder["Specs/Slow"]);
        File.WriteAllText(folder["Specs/Slow/Slow.csproj"], "");

        // Its specs run until the input ends.
        File.WriteAllText(folder["dotnet"], "#!/bin/sh\n[ \"$1\" != test ] || cat\n");
        File.SetUnixFileMode(folder["dotnet"], UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var start = new ProcessStartInfo("bash", [folder["actorudp"], "test"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["PATH"] = $"{folder.Path}:{start.Environment["PATH"]}";
        using var script = Process.Start(start)!;
        using (script.StandardInput)
        {
            foreach (var text in (string[])["building all specs", "running the specs", "projects left: 1 (Slow)"])
            {
                string? line;
                do
                    line = await script.StandardError.ReadLineAsync().WaitAsync(ControlledNode.Patience);
                while (line?.Contains(text, StringComparison.Ordinal) == false);
                Assert.True(line is not null, $"The script ended without \"{text}\".");
            }
        }
        await script.WaitForExitAsync().WaitAsync(ControlledNode.Patience);
    }

    [Fact]
    public void Windows_has_the_same_verbs_and_help()
    {
        var verbs = Regex.Matches(Read("actorudp"), @"\n  ([a-z]+)\)").Select(match => match.Groups[1].Value);

        Assert.Equal(verbs.Order(), Regex.Matches(_windows, "\nif /i \"%~1\"==\"([a-z]+)\" (goto|set)").Select(match => match.Groups[1].Value).Order());
        Assert.Contains("if defined inside echo %%l\n  if \"%%l\"==\"  cat <<'HELP'\"", _windows, StringComparison.Ordinal);
        Assert.Contains("\n  cat <<'HELP'\n", Read("actorudp"), StringComparison.Ordinal);
    }

    [Fact]
    public void Windows_announces_each_build() =>
        Assert.Equal(Regex.Count(_windows, "\ncall :dotnet build"), Regex.Count(_windows, "\necho building .*\ncall :dotnet build"));

    [Fact]
    public void README_has_its_first_commands_for_Windows_too() =>
        Assert.Contains(".\\actorudp.cmd demo\n.\\actorudp.cmd test\n", Read("README.md"), StringComparison.Ordinal);

    private static string Read(string file) => File.ReadAllText(Path.Combine(Readme.Repository, file)).ReplaceLineEndings("\n");
}
