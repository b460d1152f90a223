using ActorUdp.Cli.Checks;
using ActorUdp.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.Cli.Checks;

/// <summary>The check agrees with a program that reads the same appsettings.json.</summary>
public sealed class AppSettingsSpec : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("""{ "ActorUdp": { "MaximumMessageSize": 40000, "GiveUpTimeout": "00:10:00" } }""")]
    [InlineData("""{ "Logging": {}, "ACTORUDP": { "nodeName": "a", /* comma */ }, }""")]
    [InlineData("""{ "Logging": { "LogLevel": { "ActorUdp": "Debug" } }, "ActorUdp": { "NodeName": "a" } }""")]
    [InlineData("""{ "ActorUdp": {}, "Seed": "akka.tcp://a@127.0.0.1:1", "Actor": "akka://a/user/b", "File": "akka.conf" }""")]
    [InlineData("""{ "Akka": { "cluster": { "roles": [], "seed-nodes": ["akka.tcp://shop@127.0.0.1:9000"] } } }""")]
    [InlineData("""{ "Akka": { "ActorUdp": { "NodeName": "a" } } }""")]
    public void Files_that_work_have_no_mistakes(string json)
    {
        Assert.Null(Read(json));
        Assert.Empty(Check("appsettings.json", json));
    }

    [Fact]
    public void A_missing_unit_is_a_warning()
    {
        var problem = Assert.Single(Check("appsettings.json", """{ "ActorUdp": { "HandshakeTimeout": 30 } }"""));

        Assert.Equal(ProblemSeverity.Warning, problem.Severity);
        Assert.StartsWith(
            "ActorUdp:HandshakeTimeout = 30: the unit is missing, so it means 30 ms",
            problem.ToString(),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{ "ActorUdp": { "MaximumMessageSize": "16 mb" } }""", "ActorUdp:MaximumMessageSize = 16 mb: must be a size")]
    [InlineData("""{ "ActorUdp": { "Port": 9000 } }""", "ActorUdp:Port = 9000: is not allowed")]
    [InlineData("""{ "ActorUdp": { "Tls": { "Enabled": true } } }""", "ActorUdp:Tls:Certificate:Path")]
    [InlineData("""{ "ActorUdp": { "NodeName": "a", "nodename": "b" } }""", "A duplicate key 'ActorUdp:nodename' was found")]
    [InlineData("{\n  \"ActorUdp\": {\n", "line 3: .NET can't read this JSON")]
    [InlineData("{ \"ActorUdp\": { \"NodeName\": \"a } }", "line 1: .NET can't read this JSON")]
    [InlineData("", "line 1: .NET can't read this JSON")]
    [InlineData("[]", ".NET can't read this JSON. Top-level JSON element must be an object")]
    public void What_stops_the_program_is_an_error(string json, string message)
    {
        Assert.NotNull(Read(json));
        var problem = Assert.Single(Check("appsettings.json", json));
        Assert.Equal(ProblemSeverity.Error, problem.Severity);
        Assert.Contains(message, $"{problem}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{ "ActorUdp": { "MaximumMesageSize": 1 } }""", "Did you mean ActorUdp:MaximumMessageSize?")]
    [InlineData(
        "{ \"ActorUdp\": { \"NodeName\": \"K\ufffdln\" } }", "ActorUdp:NodeName: it contains a character that isn't UTF-8")]
    [InlineData("""{ "ActorUpd": { "MaximumMessageSize": 1 } }""", "Did you mean ActorUdp?")]
    [InlineData("""{ "ActorUpd": { "MaximumMessageSize": 1 }, "Akka": { "loglevel": "INFO" } }""", "Did you mean ActorUdp?")]
    [InlineData("""{ "ActorUdp": { "FastMessages": ["Shop"] } }""", "ActorUdp:FastMessages = Shop: not checked")]
    [InlineData("""{ "Akka": { "port": 9000 } }""", "This only applies if the program passes the section to AddHocon.")]
    [InlineData("""{ "Akka": { "Cluster": { "Min-Nr-Of-Members": "all" } } }""", "min-nr-of-members = all: must be")]
    [InlineData("""{ "Logging": { "LogLevel": "Debug" } }""", "the file has no such section")]
    [InlineData("""{ "Akka": { "loglevel": "TRACE" } }""", "akka.loglevel = TRACE: must be DEBUG, ")]
    [InlineData(
        """{ "Akka": { "remote": { "dot-netty": { "tcp": { "publichostname": "a" } } } } }""",
        "Did you mean akka.remote.dot-netty.tcp.public-hostname?")]
    [InlineData("""{ "Hocon": "akka { loglevel = TRACE }" }""", "akka.loglevel = TRACE: must be DEBUG, ")]
    public void Other_sections_are_checked_too(string json, string message) =>
        Assert.Contains(message, $"{Assert.Single(Check("appsettings.json", json))}", StringComparison.Ordinal);

    [Theory]
    [InlineData("settings.json", """{ "ActorUdp": { "Port": 1 } }""", "ActorUdp:Port")]
    [InlineData("node.json", """{ "akka": { "loglevel": "TRACE" } }""", "akka.loglevel")]
    [InlineData("node.conf", """{ "ActorUdp": { "Port": 1 } }""", "ActorUdp:Port")]
    [InlineData("node.conf", """{ "Logging": {}, "ActorUdp": { "Port": 1 } }""", "ActorUdp:Port")]
    [InlineData("node.json", """{ "akka": { "loglevel": "INFO" }, "ActorUdp": { "Port": 1 } }""", "ActorUdp:Port")]
    [InlineData("appsettings.conf", "akka.loglevel = TRACE", "akka.loglevel")]
    public void The_content_decides_how_JSON_is_read(string name, string json, string key) =>
        Assert.Equal(key, Assert.Single(Check(name, json)).Key);

    [Fact]
    public void A_file_without_a_section_for_ActorUdp_has_no_mistake() =>
        Assert.Equal(ActorUdp.Configuration.ProblemKind.Unverified,
            Assert.Single(Check("appsettings.json", """{ "Logging": {} }""")).Kind);

    [Fact]
    public void A_file_for_an_environment_completes_the_general_one()
    {
        File.WriteAllText(_folder["appsettings.json"], """{ "ActorUdp": { "GiveUpTimeout": "1 h" } }""");

        Assert.Contains(
            "(GiveUpTimeout = 1 h)",
            Assert.Single(Check("appsettings.Production.json", """{ "ActorUdp": { "IdleTimeout": "10 m" } }""")).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_mistake_in_the_general_file_names_that_file()
    {
        File.WriteAllText(_folder["appsettings.json"], "{");

        Assert.Equal(_folder["appsettings.json"], Assert.Single(Check("appsettings.Production.json", "{}")).Key);
    }

    // As in docs/guide/kubernetes.md. With the names of HOCON, the program would no longer find these settings.
    [Fact]
    public void Settings_for_the_classes_of_a_program_get_no_advice()
    {
        const string Json = """
            { "Akka": { "Remote": { "PublicHostName": "127.0.0.1", "Port": 9000 },
                        "Cluster": { "SeedNodes": ["akka.tcp://shop@127.0.0.1:9000"] } } }
            """;

        var problem = Assert.Single(Check("appsettings.json", Json));

        Assert.Equal(("Akka", ProblemKind.Unverified), (problem.Key, problem.Kind));
    }

    /// <summary>Returns why the program doesn't start. Null: it does.</summary>
    private Exception? Read(string json)
    {
        File.WriteAllText(_folder["appsettings.json"], json);
        return Record.Exception(() => new AkkaConfigurationBuilder(new ServiceCollection(), "shop")
            .WithActorUdp(new ConfigurationBuilder().AddJsonFile(_folder["appsettings.json"]).Build().GetSection("ActorUdp")));
    }

    private ConfigurationProblem[] Check(string name, string json)
    {
        File.WriteAllText(_folder[name], json);
        return [.. FileCheck.Run(_folder[name]).Where(problem => problem.Kind != ProblemKind.MachineLimit)];
    }
}
