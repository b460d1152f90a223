using System.Text;
using ActorUdp.Cli.Checks;
using ActorUdp.Configuration;
using Akka.Configuration;

namespace ActorUdp.Specs.Cli.Checks;

/// <summary>The check agrees with a node that starts with the same HOCON.</summary>
public sealed class FileCheckSpec : IDisposable
{
    private const string Node = """
        akka.actor.provider = "ActorUdp.Remote.UdpClusterActorRefProvider, ActorUdp.Remote"
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }

        """;

    private const string Sections = "<configSections>"
        + """<section name="akka" type="Akka.Configuration.Hocon.AkkaConfigurationSection, Akka" /></configSections>""";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("actor-udp.maximum-message-size = 40000")]
    [InlineData("actor-udp.give-up-timeout = 10 minutes")]
    [InlineData("actor-udp { heartbeat-interval = 10 s } # ten seconds")]
    [InlineData("akka.cluster.roles = [ a\n b, \"c\", ]\nakka.loglevel = error")]
    [InlineData("name = shop\nactor-udp.cluster-id = ${name}\"-\"${name}")]
    [InlineData("shop { \"a.b\" = \"\"\"{ \"x\" }\"\"\", text = \"C:\\\\temp\" }\n\"akka\".\"loglevel\" : \"ERROR\"")]
    [InlineData(
        "akka.remote { enabled-transports = [akka.remote.actor-udp], actor-udp { "
            + "transport-class = \"ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote\", hostname = \"127.0.0.1\" } }")]
    [InlineData("akka.persistence.journal.redis { class = \"\", plugin-dispatcher = x }")]
    public void Files_that_work_have_no_mistakes(string text)
    {
        Assert.Null(Start(Node + text));
        Assert.Empty(Check(Node + text));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("actor-udp.maximum-message-size = 16 mb", "There is no unit mb. Write one of B, ")]
    [InlineData("actor-udp.give-up-timeout = 1 Minute", "There is no unit Minute. Write one of ms, ")]
    [InlineData(
        "akka.remote.retry-gate-closed-for = 1 Minute",
        "akka.remote.retry-gate-closed-for = 1 Minute: must be a duration such as 5 s")]
    [InlineData("akka.remote.dot-netty.tcp.maximum-frame-size = 16 mb", "maximum-frame-size = 16 mb: must be a size")]
    [InlineData("akka.remote.dot-netty.tcp.maximum-frame-size = 16", "maximum-frame-size: a node fails with this setting: ")]
    [InlineData("akka.remote.dot-netty.tcp.port = 70000", "port = 70000: must be an integer from 0 to 65535")]
    [InlineData("akka.remote.dot-netty.tcp.hostname = \"tcp://127.0.0.1\"", "must be a host name")]
    [InlineData("akka.remote.dot-netty.tcp { enable-ssl = on, ssl.certificate.path = \"none.pfx\" }", "there is no such file")]
    [InlineData("akka.loglevel = WARN", "must be DEBUG, INFO, WARNING, ERROR or OFF")]
    [InlineData("akka.loglevel { root = INFO }", "akka.loglevel: is a section, but must be a value such as INFO")]
    [InlineData("akka.loglevel = [INFO]", "akka.loglevel: is a list, but must be a value such as INFO")]
    [InlineData("akka.scheduler = fast", "akka.scheduler = fast: must be a section")]
    [InlineData("akka.loggers = [ConsoleLogger]", "akka.loggers: a node fails with this setting: ")]
    [InlineData("akka.log-config-on-start = True", "must be on or off")]
    [InlineData("akka.cluster.seed-nodes = [\"127.0.0.1:4053\"]", "must be an address such as akka.tcp://SYSTEM@HOST:PORT")]
    [InlineData(
        "akka.actor.deployment { shop { router = round-robin-pool } }",
        "akka.actor.deployment.shop: a node fails with this setting: ")]
    [InlineData("akka.actor.default-dispatcher.throughput = many", "must be a number such as 30")]
    [InlineData("akka.scheduler.implementation = \"Akka.Actor.Clock, Akka\"", "the assembly Akka has no such type")]
    [InlineData("actor-udp.cluster-id = ${SHOP}", "${SHOP} isn't set in this file. Akka.NET doesn't read environment variables")]
    [InlineData("actor-udp.cluster-id = a@b", "line 3: text with @ must be in quotes")]
    [InlineData(
        "actor-udp.node-name = \"C:\\certs\"", "line 3: \\c has no meaning. In quotes, write \\\\ instead of \\, or / in paths")]
    [InlineData("a { b = 1 },\nc = 2", "line 3: Akka.NET allows no comma after a section")]
    [InlineData("[actor-udp]\ncluster-id = shop", "line 3: HOCON has no headings in brackets")]
    [InlineData("akka.cluster.seed-nodes = [ ]", "line 3: Akka.NET reads this as a list with an empty element. Write []")]
    [InlineData("shop:\n  name: paris", "line 3: shop has no value. If it is a section, write shop { … }")]
    [InlineData(
        "actor-udp.cluster-id = \"shop\nactor-udp.node-name = \"paris\"",
        "line 3: a quotation mark is missing: the text that begins here ends in another line")]
    public void What_stops_a_node_is_an_error(string text, string message)
    {
        Assert.NotNull(Start(Node + text));
        AssertReported(ProblemSeverity.Error, Node + text, message);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("akka.cluster.roles = web", "akka.cluster.roles = web: must be a list")]
    [InlineData("akka.coordinated-shutdown.run-by-clr-shutdown-hook = 1", "must be on or off")]
    [InlineData("akka.cluster.roles += web", "line 3: Akka.NET doesn't know +=, and ignores this line")]
    [InlineData(
        "akka.cluster.seed-nodes = [\"akka.tcp://a@127.0.0.1:1\", \"akka.tcp://b@127.0.0.1:1\"]", "the same actor system")]
    [InlineData("akka.cluster.seed-nodes = [\"akka.tcp://a@127.0.0.1\"]", "must be an address such as")]
    [InlineData("\"akka.loglevel\" = ERROR", "a path must not be in quotes")]
    [InlineData("actor-udp { cluster-id shop }", "line 3: there is no = or { after cluster-id")]
    [InlineData("actor-udp.cluster-id = \"shop", "line 3: a quotation mark is missing")]
    [InlineData("actor-udp.node-name =\nshop = 1", "line 3: node-name has no value")]
    [InlineData("akka.cluster.roles = [a", "line 3: the list that begins here isn't closed")]
    public void What_a_node_ignores_or_misreads_is_an_error(string text, string message)
    {
        Assert.Null(Start(Node + text));
        AssertReported(ProblemSeverity.Error, Node + text, message);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("akka.actor.fast-messages = [Shop]", "Did you mean actor-udp.fast-messages?")]
    [InlineData("akka.remote.dot-netty.tcp.publichostname = shop", "Did you mean akka.remote.dot-netty.tcp.public-hostname?")]
    [InlineData("akka.remote.helios.tcp.publichostname = shop", "Did you mean akka.remote.helios.tcp.public-hostname?")]
    [InlineData("akka.provider = cluster", "Did you mean akka.actor.provider?")]
    [InlineData("akka.remote.cluster.roles = [web]", "Did you mean akka.cluster?")]
    [InlineData("cluster { roles = [web] }", "Did you mean akka.cluster?")]
    [InlineData("Akka.loglevel = ERROR", "Did you mean akka?")]
    public void Keys_in_the_wrong_place_have_a_suggestion(string text, string message)
    {
        Assert.Null(Start(Node + text));
        AssertReported(ProblemSeverity.Warning, Node + text, message);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(
        "include \"common.conf\"", "line 3: include only works if the program reads this file with ConfigurationFile.Load(path)")]
    [InlineData("akka.loggers = [\"Shop.Logger, Shop\"]", "the program needs the assembly Shop")]
    [InlineData("akka.remote.dot-netty.tcp.enable-ssl = on", "the file names no certificate")]
    [InlineData("akka.remote.dot-netty.tcp.hostname = \"192.0.2.1\"", "this machine has another address")]
    public void What_only_some_programs_can_use_is_a_warning(string text, string message)
    {
        File.WriteAllText(_folder["common.conf"], "actor-udp.compression = lz4");

        Assert.NotNull(Start(Node + text));
        var problem = Assert.Single(Check(Node + text));
        Assert.Equal((ProblemSeverity.Warning, ProblemKind.Unverified), (problem.Severity, problem.Kind));
        Assert.Contains(message, $"{problem}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("akka.remote.retry-gate-closed-for = 30")]
    [InlineData("actor-udp.handshake-timeout = 30")]
    public void A_missing_unit_is_a_warning(string text) =>
        Assert.Contains(
            "the unit is missing, so it means 30 ms", Assert.Single(Check(Node + text)).Message, StringComparison.Ordinal);

    // A node with these files uses more and more memory.
    [Theory]
    [InlineData("akka.cluster.roles = [*]", "line 1: * isn't allowed in a list")]
    [InlineData(
        "akka { cluster {\n roles = [a, b }\n}", "line 2: } isn't allowed in a list, which begins in line 2. Add the missing ]")]
    [InlineData("actor-udp.port = ${?PORT}", "line 1: Akka.NET doesn't support optional substitutions")]
    public void What_Akka_never_finishes_is_an_error(string text, string message) =>
        AssertReported(ProblemSeverity.Error, text, message);

    [Fact]
    public void Deep_nesting_does_not_end_the_process()
    {
        foreach (var part in (string[])["a {", "a.", "[", "a = {"])
        {
            AssertReported(
                ProblemSeverity.Error,
                (part == "[" ? "a = " : "") + string.Concat(Enumerable.Repeat(part, 100_000)),
                "deeper than 100");
        }
    }

    public static TheoryData<string, Encoding, string> Forms()
    {
        TheoryData<string, Encoding, string> forms = [];
        foreach (var file in (string[])["node.conf", "appsettings.json", "App.config"])
        {
            forms.Add(file, new UTF8Encoding(true), "\r\n");
            forms.Add(file, Encoding.Unicode, "\r\n\t");
            forms.Add(file, Encoding.BigEndianUnicode, "\n\n");
        }
        return forms;
    }

    [Theory]
    [MemberData(nameof(Forms))]
    public void Files_are_read_as_editors_save_them(string name, Encoding encoding, string lineEnd)
    {
        var text = name switch
        {
            "appsettings.json" =>
                "{ // of the shop\n\"actorudp\": {\n\"NodeName\": \"Köln\",\n\"MaximumMessageSize\": \"16 MiB\",\n},\n}",
            "App.config" => $"<configuration>\n{Sections}\n<akka><hocon><![CDATA[\n{Node}]]></hocon></akka>\n</configuration>",
            _ => Node + "actor-udp.node-name = \"Köln\"\n",
        };
        void Write(string content) =>
            File.WriteAllText(_folder[name], content.Replace("\n", lineEnd, StringComparison.Ordinal), encoding);

        Write(text);
        Assert.Empty(CheckFile(name));

        Write(
            text.Replace("16 MiB", "16 mb", StringComparison.Ordinal).Replace("port = 0", "port = many", StringComparison.Ordinal)
                .Replace("\"Köln\"\n", "[a\n", StringComparison.Ordinal));
        Assert.Contains(CheckFile(name), problem => problem.Severity == ProblemSeverity.Error);
    }

    [Theory]
    [InlineData(
        "node.yaml", "akka:\n  loglevel: INFO", "this is YAML. The command checks HOCON, appsettings.json and App.config")]
    [InlineData("node.conf", "\0\0\0", "this is a binary file")]
    [InlineData("node.conf", "a\0k\0k\0a\0", "this is UTF-16 without a byte-order mark")]
    [InlineData("node.conf", " \n", "the file is empty")]
    [InlineData("node.csproj", "<Project />", "this is XML without a section <akka><hocon>, so nothing was checked")]
    [InlineData("App.config", "<configuration>\n<akka>", "this is XML with a mistake")]
    [InlineData(
        "App.config",
        "<configuration><akka><hocon>akka {}</hocon></akka></configuration>",
        "Add to <configSections>: <section name=\"akka\"")]
    [InlineData(
        "App.config",
        $"<configuration>{Sections}\n<akka><hocon>\na = b@c</hocon></akka></configuration>",
        "line 3: text with @")]
    [InlineData(
        "App.config",
        $"<configuration xmlns=\"urn:a\">{Sections}<akka><hocon>a = b@c</hocon></akka></configuration>",
        "text with @")]
    [InlineData(
        "App.config",
        $"<configuration>{Sections}<akka><hocon>include \"a.conf\"</hocon></akka></configuration>",
        "can't read include")]
    [InlineData(
        "App.config",
        $"<configuration><akka><hocon /></akka>{Sections}</configuration>",
        "Move <configSections> to the beginning")]
    [InlineData(
        "App.config",
        "<configuration><section name=\"akka\" type=\"x\" /><akka><hocon /></akka></configuration>",
        "with another type")]
    [InlineData("akka.config", "akka.loglevel = TRACE", "must be DEBUG, ")]
    [InlineData("appsettings.yaml", "ActorUdp:\n  NodeName: a", "this is YAML")]
    public void Other_files_get_a_true_answer(string name, string text, string message)
    {
        File.WriteAllText(_folder[name], text);
        Assert.Contains(message, Assert.Single(CheckFile(name)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void What_is_no_readable_file_is_an_error()
    {
        using (var large = File.Create(_folder["large.conf"]))
            large.SetLength(20 << 20);

        Assert.Equal("it is larger than 16 MiB, so it is no configuration", Assert.Single(CheckFile("large.conf")).Message);
        Assert.Equal("this is a folder. Name a file in it", Assert.Single(FileCheck.Run(_folder.Path)).Message);
        Assert.Equal("there is no such file", Assert.Single(CheckFile("none.conf")).Message);
        Assert.Equal(ProblemKind.Syntax, Assert.Single(FileCheck.Run("")).Kind);
    }

    /// <summary>Returns why a node doesn't start. Null: it does.</summary>
    private static Exception? Start(string text)
    {
        try
        {
            const string Quiet = "akka { stdout-loglevel = OFF, coordinated-shutdown.exit-clr = off }";
            var level = text.Contains("loglevel", StringComparison.Ordinal) ? "" : "\nakka.loglevel = OFF";
            var system = ActorSystem.Create(
                "node", ConfigurationFactory.ParseString(Quiet + level).WithFallback(ConfigurationFactory.ParseString(text)));
            ((ExtendedActorSystem)system).Abort();
            return null;
        }
        catch (Exception e)
        {
            return e;
        }
    }

    private ConfigurationProblem[] Check(string text)
    {
        File.WriteAllText(_folder["node.conf"], text);
        return CheckFile("node.conf");
    }

    private ConfigurationProblem[] CheckFile(string name) =>
        [.. FileCheck.Run(_folder[name]).Where(problem => problem.Kind != ProblemKind.MachineLimit)];

    private void AssertReported(ProblemSeverity severity, string text, string message)
    {
        var problem = Assert.Single(Check(text));
        Assert.Equal(severity, problem.Severity);
        Assert.Contains(message, $"{problem}", StringComparison.Ordinal);
    }
}
