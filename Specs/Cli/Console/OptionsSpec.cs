using ActorUdp.Cli.Commands;

namespace ActorUdp.Specs.Cli.Console;

public sealed class OptionsSpec
{
    [Theory]
    [InlineData("--count abc")]
    [InlineData("--count 0")]
    [InlineData("--size 15")]
    [InlineData("--interval 1001h")]
    public void Invalid_values_are_reported_with_the_option(string option) =>
        Assert.Contains(
            option.Split(' ')[0],
            Assert.Single(PingCommand.Create().Parse($"127.0.0.1:9000 {option}").Errors).Message,
            StringComparison.Ordinal);
}
