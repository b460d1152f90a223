namespace ActorUdp.Specs.Dashboard.Gateway;

public sealed class GatewayAddressSpec
{
    [Theory]
    [InlineData("wss://Shop.Example/Cluster", "wss://shop.example/Cluster", "shop.example", 443)]
    [InlineData("WS://shop.example:80", "ws://shop.example/", "shop.example", 80)]
    [InlineData("wss://[::1]:8443/cluster?region=eu", "wss://[::1]:8443/cluster?region=eu", "::1", 8443)]
    public void A_URL_is_an_address(string text, string normalized, string host, int port)
    {
        var address = PeerAddress.Parse(text);

        Assert.Equal((normalized, normalized, host, port), (address.ToString(), address.HostAndPort, address.Host, address.Port));
        Assert.Equal(address, PeerAddress.Parse(normalized));
        Assert.NotEqual(address, PeerAddress.Parse(normalized + "x"));
    }

    [Theory]
    [InlineData("wss://")]
    [InlineData("wss:///cluster")]
    [InlineData("wss://shop.example:0/")]
    [InlineData("wss://user:password@shop.example/")]
    [InlineData("wss://shop.example/#part")]
    [InlineData("wss://shop.example/a b")]
    [InlineData("wss://shop.example/100%")]
    [InlineData("wss://[fe80::1%3]/")]
    [InlineData("wss://\ud800/")]
    [InlineData("https://shop.example/cluster")]
    public void Other_URLs_are_refused(string text) => Assert.False(PeerAddress.TryParse(text, out _));

    [Fact]
    public void Other_nodes_cannot_make_this_one_send_HTTP_requests() =>
        Assert.False(PeerAddress.TryParseReceived("ws://service.internal/", out _));
}
