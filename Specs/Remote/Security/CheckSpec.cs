using ActorUdp.Cli.Checks;
using ActorUdp.Configuration;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>What <c>actorudp check</c> says about certificates in Akka's section <c>ssl</c>.</summary>
public sealed class CheckSpec(Certificates certificates) : IClassFixture<Certificates>
{
    [Theory]
    [InlineData("good.pfx", "off", null)]
    [InlineData("good", "off", null)]
    [InlineData("expired.pfx", "off", "it expired on")]
    [InlineData("expired.pfx", "on", null)]
    [InlineData("servers.pfx", "off", "Other nodes refuse it when this one connects to them.")]
    [InlineData("servers", "on", "enhanced key usage")]
    [InlineData("good/tls.crt", "off", "needs a PKCS#12 file")]
    public void Certificates_that_other_nodes_refuse_are_errors(string path, string suppressValidation, string? reason)
    {
        var file = certificates["node.hocon"];
        File.WriteAllText(file, $$"""
            akka.remote.dot-netty.tcp {
              enable-ssl = on
              ssl {
                suppress-validation = {{suppressValidation}}
                certificate { path = "{{certificates[path].Replace('\\', '/')}}", password = {{Certificates.Password}} }
              }
            }
            """);

        ConfigurationProblem[] problems = [.. NodeFile.CheckFile(file).Where(problem => problem.Kind == ProblemKind.Certificate)];

        Assert.Equal(reason is null ? 0 : 1, problems.Length);
        Assert.All(problems, problem =>
            Assert.StartsWith("akka.remote.dot-netty.tcp.ssl: certificate.path = ", $"{problem}", StringComparison.Ordinal));
        Assert.All(problems, problem => Assert.Contains(reason!, problem.Message, StringComparison.Ordinal));
    }
}
