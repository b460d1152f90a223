namespace ActorUdp.Specs.Compatibility;

/// <summary>A client that can't be dialed gets its messages over its own flow, whichever end has the earlier release.</summary>
public class HiddenClientSpec
{
    public static TheoryData<string> WithHiddenClients => Builds.Since("0.6.0");

    [Theory]
    [MemberData(nameof(WithHiddenClients))]
    public async Task It_is_reached_by_reference_and_by_selection(string version)
    {
        NodesProcess release = NodesProcess.Of(await Builds.Release(version)), today = NodesProcess.Of(await Builds.Today);

        await Task.WhenAll(VisitAsync(client: release, server: today), VisitAsync(client: today, server: release));

        static async Task VisitAsync(NodesProcess client, NodesProcess server)
        {
            var address = await server.DoAsync("serve hidden client", "server");
            Assert.Equal("reference selection", await client.DoAsync("visit hidden", "client", address));
        }
    }
}
