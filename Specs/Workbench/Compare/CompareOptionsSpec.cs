using System.CommandLine;
using ActorUdp.Workbench.Compare;
using ActorUdp.Workbench.Compare.Network;

namespace ActorUdp.Specs.Workbench.Compare;

public sealed class CompareOptionsSpec
{
    [Theory]
    [InlineData("10.0.0.7", "10.0.0.7", 9400)]
    [InlineData("10.0.0.7:65533", "10.0.0.7", 65533)]
    [InlineData("node-1.example", "node-1.example", 9400)]
    [InlineData("node:7000", "node", 7000)]
    [InlineData("fd00::7", "fd00::7", 9400)]
    [InlineData("[fd00::7]", "fd00::7", 9400)]
    [InlineData("[fd00::7]:7000", "fd00::7", 7000)]
    public void An_address_is_a_host_with_an_optional_port(string text, string host, int port)
    {
        Assert.Equal(new CompareAddress(host, port), Parse("--listen", text).GetValue<CompareAddress>("--listen"));
        Assert.Equal(new CompareAddress(host, port), Parse("--peer", text).GetValue<CompareAddress>("--peer"));
    }

    [Theory]
    [InlineData("--listen", "0.0.0.0", "a wildcard isn't allowed")]
    [InlineData("--listen", "[::]:9400", "a wildcard isn't allowed")]
    [InlineData("--listen", "::ffff:0.0.0.0", "a wildcard isn't allowed")]
    [InlineData("--listen", "224.0.0.1", "multicast and broadcast aren't allowed")]
    [InlineData("--listen", "fe80::1", "link-local")]
    [InlineData("--listen", "10.0.0.7:65534", "a port from 0 to 65533")]
    [InlineData("--peer", "10.0.0.7:0", "a port from 1 to 65533")]
    [InlineData("--peer", "10.0.0.7:", "write host or host:port")]
    [InlineData("--peer", "10.0.0.256", "write host or host:port")]
    [InlineData("--peer", "9400", "write host or host:port")]
    [InlineData("--peer", "*", "write host or host:port")]
    [InlineData("--peer", "unix:/run/node", "write host or host:port")]
    public void An_invalid_address_is_reported_with_its_value(string option, string value, string because)
    {
        var message = Assert.Single(Parse(option, value).Errors).Message;

        Assert.StartsWith($"invalid address '{value}' for {option}; ", message, StringComparison.Ordinal);
        Assert.Contains(because, message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_machine_has_only_one_role()
    {
        Assert.Empty(Parse().Errors);
        var error = Assert.Single(Parse("--listen", "10.0.0.7", "--peer", "10.0.0.8").Errors);
        Assert.Contains("can't be used together", error.Message, StringComparison.Ordinal);
    }

    private static ParseResult Parse(params string[] arguments) =>
        new Command("actorudp") { CompareCommand.Create() }.Parse(["compare", .. arguments]);
}
