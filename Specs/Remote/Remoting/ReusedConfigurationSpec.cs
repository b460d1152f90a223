namespace ActorUdp.Specs.Remote;

/// <summary>Programs create actor systems with the configuration of another one. Specs often do.</summary>
[Trait("Category", "Slow")]
public sealed class ReusedConfigurationSpec
{
    private const string AnyPort = "akka.remote.dot-netty.tcp.port = 0";

    [Theory]
    [InlineData(Remoting.DotNetty, false, "")]
    [InlineData(Remoting.Udp, false, "")]
    [InlineData(Remoting.Udp, true, "")]
    [InlineData(Remoting.Udp, true, "actor-udp { cluster-id = shop, ordinary-lanes = 4 }")]
    public async Task Each_system_has_an_address_of_its_own(Remoting remoting, bool isClustered, string settings)
    {
        await using var first = RemoteNode.Start("first", remoting, $"{AnyPort}\n{settings}", isClustered: isClustered);
        await using var second = RemoteNode.Start("second", first.System.Settings.Config);
        await using var third = RemoteNode.Start("third", second.System.Settings.Config);

        third.Echo("echo");
        var echo = await first.Resolve(third, "echo");

        Assert.Equal("hello", await echo.Ask<string>("hello", TimeSpan.FromSeconds(30)));
        Assert.Equal(3, new[] { first, second, third }.Select(node => node.Address.Port).Distinct().Count());
    }
}
