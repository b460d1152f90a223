namespace ActorUdp.Specs.Transport;

public sealed class PeerAddressSpec
{
    [Theory]
    [InlineData("10.0.0.7:9000", "udp://10.0.0.7:9000")]
    [InlineData("udp://10.0.0.7:9000", "udp://10.0.0.7:9000")]
    [InlineData("UDP://Host.Example:1/", "udp://host.example:1")]
    [InlineData("[::1]:9000", "udp://[::1]:9000")]
    [InlineData("udp://[FE80::1]:65535", "udp://[fe80::1]:65535")]
    [InlineData("unix:/run/App/node.sock", "unix:/run/App/node.sock")]
    [InlineData("UNIX:/a b", "unix:/a b")]
    public void Addresses_are_parsed_and_normalized(string text, string expected) =>
        Assert.Equal(expected, PeerAddress.Parse(text).ToString());

    [Theory]
    [InlineData("127.0.0.01:9000", "udp://127.0.0.1:9000")]
    [InlineData("[0::1]:9000", "udp://[::1]:9000")]
    [InlineData("host:9000", "udp://host:9000")]
    public void Received_addresses_have_one_spelling(string text, string expected)
    {
        Assert.True(PeerAddress.TryParseReceived(text, out var address));
        Assert.Equal(expected, address.ToString());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("host")]
    [InlineData(":9000")]
    [InlineData("host:")]
    [InlineData("host:-1")]
    [InlineData("host:65536")]
    [InlineData("host:99999999999999")]
    [InlineData("::1:9000")]
    [InlineData("[::1]")]
    [InlineData("[nonsense]:9000")]
    [InlineData("tcp://host:9000")]
    [InlineData("a b:9000")]
    [InlineData("udp://\t:9000")]
    [InlineData("udp://\v\0:9000")]
    [InlineData("a\nb:9000")]
    [InlineData("unix:")]
    [InlineData("unix:/")]
    [InlineData("unix:node.sock")]
    [InlineData("unix:/run/")]
    [InlineData("unix:/run//node.sock")]
    [InlineData("unix:/run/../node.sock")]
    [InlineData("unix:/run/.")]
    [InlineData("unix:/a\nb")]
    [InlineData("unix:\0abstract")]
    [InlineData(
        "unix:/0123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789012345678")]
    public void Invalid_addresses_are_refused(string? text) => Assert.False(PeerAddress.TryParse(text, out _));

    [Fact]
    public void The_error_shows_the_text_and_the_allowed_formats()
    {
        var error = Assert.Throws<FormatException>(() => PeerAddress.Parse("host"));

        Assert.Contains("'host'", error.Message, StringComparison.Ordinal);
        Assert.Contains("host:port", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_case_of_hosts_is_ignored() => Assert.Equal(PeerAddress.Parse("A:1"), PeerAddress.Parse("a:1"));

    [Fact]
    public void The_address_of_an_unadvertised_peer_contains_its_connection_id()
    {
        var address = PeerAddress.Unadvertised(0xABC);

        Assert.True(address.IsUnadvertised);
        Assert.Equal("udp://peer-0000000000000abc:0", address.ToString());
        Assert.False(PeerAddress.Parse("peer-x:9000").IsUnadvertised);
    }
}
