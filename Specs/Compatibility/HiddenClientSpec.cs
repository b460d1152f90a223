namespace ActorUdp.Specs.Compatibility;

/// <summary>A client that can't be dialed gets its messages over its own flow, whichever end has the last release.</summary>
public class HiddenClientSpec
{
    [Fact]
    public async Task It_is_reached_by_reference_and_by_selection()
    {
        NodesProcess release = NodesProcess.Of(await Builds.Last), today = NodesProcess.Of(await Builds.Today);

        await Task.WhenAll(VisitAsync(client: release, server: today), VisitAsync(client: today, server: release));

        static async Task VisitAsync(NodesProcess client, NodesProcess server)
        {
            var address = await server.DoAsync("serve hidden client", "server");
            Assert.Equal("reference selection", await client.DoAsync("visit hidden", "client", address));
        }
    }
}
