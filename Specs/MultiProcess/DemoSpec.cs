using System.Text;
using System.Text.Json.Nodes;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>The demo verifies its steps itself. `.ci/run --all` also runs it without TLS.</summary>
[Collection(Heavy.Name)]
public sealed class DemoSpec
{
    [Fact]
    public async Task All_steps_succeed_with_TLS()
    {
        await using var demo = CommandProcess.Run("demo", "--json", "--tls");
        (var exitCode, var output) = await demo.End(TimeSpan.FromMinutes(5));

        var json = Encoding.UTF8.GetString(output);
        Assert.True(exitCode == 0, json + demo.Errors);
        Assert.Equal(4, ((JsonArray)JsonNode.Parse(json)!["steps"]!).Count);
    }
}
