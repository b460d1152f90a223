using ActorUdp.Configuration;

namespace ActorUdp.Specs.Transport.Configuration;

/// <summary>What a node ignores or misreads: a warning in its log, and an error of <c>actorudp check</c>.</summary>
public sealed class OversightsSpec : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("akka { loglevel = INFO, actor-udp { give-up-timeout = 1 m } }", "akka.actor-udp", "not in akka")]
    [InlineData("akka { remote { a = 1\n actor-udp.idle-timeout = 2 m } }", "akka.remote.actor-udp", "not in akka.remote")]
    [InlineData("akka.actor-udp.port = 1\nactor-udp.cluster-id = code", "akka.actor-udp", "not in akka")]
    [InlineData("shop { actor-udp { port = 9000 } }", "shop.actor-udp", "not in shop")]
    [InlineData("actor-udp { port = 9000, akka { loglevel = INFO } }", "actor-udp.akka", "not in actor-udp")]
    [InlineData("\"actor-udp.port\" = 9000", "\"actor-udp.port\"", "must not be in quotes")]
    [InlineData("actor-udp.cluster-id = “shop”", "actor-udp.cluster-id", "“ (U+201C) is no quotation mark in HOCON")]
    [InlineData("actor-udp.cluster-id = 'shop'", "actor-udp.cluster-id", "' is no quotation mark in HOCON")]
    [InlineData("actor-udp.node-name = \"shop\u00a0\"", "actor-udp.node-name", "special space (U+00A0)")]
    [InlineData("actor-udp.node-name = \"\ufeffshop\"", "actor-udp.node-name", "invisible character (U+FEFF)")]
    [InlineData("actor-udp.node-name = \"M\ufffdller\"", "actor-udp.node-name", "Save the file as UTF-8")]
    [InlineData("actor-udp.public-hostname = my–host", "actor-udp.public-hostname", "– (U+2013) is a dash")]
    [InlineData("akka.cluster.roles = [«shop»]", "akka.cluster.roles", "« (U+00AB) is no quotation mark")]
    public void It_is_a_warning_at_the_start_and_an_error_of_check(string text, string key, string message)
    {
        var config = ConfigurationFactory.ParseString(text);

        _ = UdpSettings.CreateFromRoot(config, out var warnings);
        var warning = Assert.Single(warnings);
        var error = Assert.Single(SettingsValidator.Check(config), problem => problem.Severity == ProblemSeverity.Error);

        Assert.Equal((key, ProblemSeverity.Warning), (warning.Key, warning.Severity));
        Assert.Contains(message, warning.Message, StringComparison.Ordinal);
        Assert.Equal(warning, error with { Severity = ProblemSeverity.Warning });
    }

    [Theory]
    [InlineData("")]
    [InlineData("akka.remote.actor-udp { hostname = a, port = 9000 }")]
    [InlineData("akka.remote.actor-udp { transport-class = \"A, B\", maximum-payload-bytes = 1 }")]
    [InlineData("test.actor-udp.port = 1\nlive.actor-udp.port = 2\nactor-udp.port = 2")] // the program has chosen one
    [InlineData("actor-udp.node-name = \"Köln – West “2”!\"")]
    [InlineData("actor-udp.node-name = \"it's\"\nakka.actor.deployment { /a.router = x }")]
    public void Other_configurations_have_no_warnings(string text)
    {
        var config = ConfigurationFactory.ParseString(text).WithFallback(ConfigurationFactory.Default());

        _ = UdpSettings.CreateFromRoot(config, out var warnings);

        Assert.Empty(warnings);
    }

    [Fact]
    public async Task A_node_logs_the_warning()
    {
        using var system = ActorSystem.Create("shop", """
            akka { loglevel = WARNING, loggers = [], stdout-loglevel = OFF }
            akka { actor-udp { node-name = till } }
            actor-udp { hostname = "127.0.0.1", port = 0 }
            """);
        var log = Collector<Warning>.Events(system);

        _ = UdpTransport.Get(system);

        Assert.StartsWith(
            "akka.actor-udp: is ignored, because section actor-udp belongs at the top level",
            $"{(await log.Next()).Message}",
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("akka {\n  remote {\n    a = 1\n}\nactor-udp.port = 1", "line 1: the section that begins here isn't closed")]
    [InlineData(
        "akka {\n  a = 1\n}\n}\nactor-udp.port = 1", "line 4: this } closes nothing, and the rest of the file is ignored")]
    [InlineData("actor-udp {\n  give-up-timeout = 200\u00a0s\n}", "line 2: it contains a special space (U+00A0)")]
    [InlineData("actor-udp.cluster-id = “shop”", "line 1: “ (U+201C) is no quotation mark in HOCON")]
    [InlineData(
        "actor-udp.cluster-id = x\nakka.cluster.seed-nodes = [“akka.tcp://a@b:1”]",
        "line 2: “ (U+201C) is no quotation mark in HOCON")]
    public void Check_names_the_line(string text, string message) =>
        Assert.StartsWith(message, CheckFile(text)[0].Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("# don’t {\nactor-udp { port = 1 } // “a” }\n")]
    [InlineData("x = \"\"\"{ “\n\"a\"\n}}\"\"\"\ny = \"\\\"}\"\nactor-udp.port = 1")]
    [InlineData("actor-udp\u00a0{\n\u00a0\u00a0port\u00a0=\u00a09000\n}\u00a0")]
    [InlineData("\ufeffactor-udp { port = 9000 }\r\n")]
    public void Comments_quoted_texts_and_indentation_are_free(string text) => Assert.Empty(CheckFile(text));

    [Fact]
    public void Substitutions_that_refer_to_each_other_dont_end_the_process() =>
        Assert.Empty(Oversights.Find(ConfigurationFactory.ParseString("a = ${b}\nb = ${a}")));

    private ConfigurationProblem[] CheckFile(string text)
    {
        File.WriteAllText(_folder["node.hocon"], text);
        return [.. SettingsValidator.CheckFile(_folder["node.hocon"]).Where(problem => problem.Kind != ProblemKind.MachineLimit)];
    }
}
