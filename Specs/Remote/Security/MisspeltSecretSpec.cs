using ActorUdp.Configuration;
using ActorUdp.Security;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>A mistake in the key of the secret or the mode doesn't start a node without TLS.</summary>
public sealed class MisspeltSecretSpec
{
    [Theory]
    [InlineData("actor-udp.tls.secret-fiel = x", "tls.secret-file")]
    [InlineData("actor-udp.tls.secretFile = x", "tls.secret-file")]
    [InlineData("actor-udp.tls.secret-path = x", "tls.secret-file")]
    [InlineData("actor-udp.tls.shared-secret = x", "tls.secret-file")]
    [InlineData("actor-udp.secret-file = x", "tls.secret-file")]
    [InlineData("actor-udp.ssl { secret-file = x }", "tls.secret-file")]
    [InlineData("actor-udp.tls.certificate.secret-file = x", "tls.secret-file")]
    [InlineData("actor-udp { \"tls.secret-file\" = x }", "tls.secret-file")]
    [InlineData("\"actor-udp.tls.secret-file\" = x", "tls.secret-file")]
    [InlineData("actorudp.tls.secret-file = x", "tls.secret-file")]
    [InlineData("akka.actor-udp.tls.secret-file = x", "tls.secret-file")]
    [InlineData("akka.remote.actor-udp.tls.secret-file = x", "tls.secret-file")]
    [InlineData("actor-udp.tls.mod = require", "tls.mode")]
    [InlineData("actor-udp.tls-mode = use", "tls.mode")]
    [InlineData("actor-udp.enable-ssl = on", "tls.enabled")]
    [InlineData("actor-udp.tls.enable-ssl = true", "tls.enabled")]
    public void The_node_does_not_start_and_the_check_agrees(string setting, string meant)
    {
        var error = Assert.ThrowsAny<Exception>(() => RemoteNode.Start("a", settings: setting));

        Assert.Contains($"Did you mean actor-udp.{meant}?", $"{error}", StringComparison.Ordinal);
        Assert.Contains(Errors(setting), problem => problem.Message.EndsWith($"actor-udp.{meant}?", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("actor-udp.tls.secret-fiel = ")]
    [InlineData("actorudp.tls.secret = ")]
    public void The_error_does_not_contain_the_secret(string key)
    {
        var setting = key + Secret.Create();

        var error = Assert.ThrowsAny<Exception>(() => RemoteNode.Start("a", settings: setting));

        Assert.False(SecretText.IsIn($"{error} {string.Concat(Errors(setting).Select(problem => problem.Key + problem.Value))}"));
    }

    [Theory]
    [InlineData("actor-udp.reset-secrets = x")]
    [InlineData("actor-udp.reset-secret-file = x")]
    [InlineData("actor-udp.secret = x")]
    [InlineData("actor-udp.tls.secure = on")]
    [InlineData("actor-udp.tls.certificate.secret = x")]
    [InlineData("actor-udp.mode = fast")]
    [InlineData("shop.tls.secret-file = x")]
    [InlineData("actor-udp.traces = off, production.actor-udp.tls.secret-file = x")]
    public void Other_unknown_keys_are_no_errors(string setting) => Assert.Empty(Errors(setting));

    private static IEnumerable<ConfigurationProblem> Errors(string setting) => SettingsValidator
        .Check(ConfigurationFactory.ParseString(setting)).Where(problem => problem.Severity == ProblemSeverity.Error);
}
