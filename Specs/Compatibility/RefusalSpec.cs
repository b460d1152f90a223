using ActorUdp.Cli.Processes;

namespace ActorUdp.Specs.Compatibility;

/// <summary>Nodes of releases before 0.9.0 get no connection, and both sides name the step of the upgrade.</summary>
[Trait("Runs", "Audit")]
public sealed class RefusalSpec : IDisposable
{
    private const string Step = "upgrade all nodes to 0.9.0 first";
    private const string Listening = "listening on ";

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>The first and the last release with each version of the wire.</summary>
    [Theory]
    [InlineData("0.1.0", false)]
    [InlineData("0.5.0", false)]
    [InlineData("0.5.0", true)]
    [InlineData("0.6.0", false)]
    [InlineData("0.8.0", false)]
    [InlineData("0.8.0", true)]
    public async Task A_ping_fails_in_both_directions_and_names_the_step(string version, bool usesTls)
    {
        var old = await Builds.Release(version);
        var today = await Builds.Today;
        if (usesTls)
            await Builds.RunAsync("dotnet", old.Command, "certificates", _folder.Path, "node");
        string[] tls = usesTls ? ["--tls", _folder["node"]] : [];

        using var oldNode = Start(old, ["node", "--listen", "127.0.0.1:0", .. tls]);
        using var node = Start(today, ["node", "--listen", "127.0.0.1:0", .. tls]);

        await AssertRefusedAsync(today, oldNode, tls);
        await AssertRefusedAsync(old, node, tls);
        await node.LineAsync(line => line.Contains(Step, StringComparison.Ordinal), _limit);
    }

    private static NodeProcess Start(Build build, string[] arguments) =>
        new($"the node of {build}", NodeProcess.Dotnet(build.Command, arguments), isText: true);

    private static async Task AssertRefusedAsync(Build dialer, NodeProcess listener, string[] options)
    {
        var line = await listener.LineAsync(line => line.Contains(Listening, StringComparison.Ordinal), _limit);
        var address = line.Split(Listening)[1].Split(' ')[0].Replace("udp://", "", StringComparison.Ordinal);

        (var exitCode, var output) = await Builds.TryRunAsync("dotnet", [dialer.Command, "ping", address, "-c", "1", .. options]);

        Assert.True(
            exitCode != 0 && output.Contains(Step, StringComparison.Ordinal), $"{dialer} pings {listener.Name}:\n{output}");
    }
}
