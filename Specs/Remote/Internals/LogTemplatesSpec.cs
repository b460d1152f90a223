using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Remote;

/// <summary>Structured loggers, such as Serilog, get named values and a real source.</summary>
public sealed partial class LogTemplatesSpec
{
    [Fact]
    public void No_template_has_numbered_values_and_all_loggers_understand_names()
    {
        var lines = Directory.GetFiles(Path.Combine(Readme.Repository, "Actors"), "*.cs", SearchOption.AllDirectories)
            .Where(file => Path.GetFileName(file) != "TransportLog.cs").SelectMany(File.ReadLines);

        Assert.DoesNotContain(lines, Unnamed().IsMatch);
    }

    [Fact]
    public async Task A_line_is_readable_with_Akkas_older_formatter()
    {
        const string Settings = "akka { loglevel = INFO, logger-formatter = \"Akka.Event.DefaultLogMessageFormatter, Akka\" }";
        await using RemoteNode a = RemoteNode.Start("a", settings: Settings), b = RemoteNode.Start("b");
        var lines = a.Subscribe(typeof(Info));

        await a.Reaches(b);

        var line = await lines.FishForMessageAsync<Info>(
            info => $"{info.Message}" == $"Messages to {b.Address} use UDP.", TimeSpan.FromSeconds(60));
        Assert.Equal(typeof(UdpTransport), line.LogClass);
        Assert.Equal(b.Address, Assert.IsAssignableFrom<LogMessage>(line.Message).GetProperties()["Node"]);
    }

    [GeneratedRegex(@"\{0\}|GetLogger\(|[sS]ystem\.Log\.")]
    private static partial Regex Unnamed();
}
