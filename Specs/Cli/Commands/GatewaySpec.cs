using ActorUdp.Cli.Commands;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Pings;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace ActorUdp.Specs.Cli.Commands;

/// <summary>Commands that reach a node over HTTPS.</summary>
public sealed class GatewaySpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("Authorization: Bearer token", ExitCode.Success)]
    [InlineData("Authorization: Bearer other", ExitCode.Failure)]
    [InlineData("Bearer token", ExitCode.Usage)]
    public async Task A_gateway_gets_the_header_that_it_asks_for(string header, int expected)
    {
        using var system = ActorSystem.Create(
            "node", "akka.loggers = [], akka.stdout-loglevel = OFF, actor-udp.hostname = 127.0.0.1");
        UdpTransport.Get(system).Register(PingResponder.Recipient, system.ActorOf(Props.Create<PingResponder>()));
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        await using var server = builder.Build();
        server.Urls.Add("http://127.0.0.1:0");
        server.Use(next => context =>
        {
            if (context.Request.Headers.Authorization == "Bearer token")
                return next(context);
            context.Response.StatusCode = StatusCodes.Status401Unauthorized;
            return Task.CompletedTask;
        });
        server.MapActorUdpGateway("/cluster", system);
        await server.StartAsync();

        var address = $"{server.Urls.Single().Replace("http", "ws", StringComparison.Ordinal)}/cluster";
        Assert.Equal(
            expected,
            await CommandRoot.RunAsync(["ping", address, "--count", "1", "--header", header], "", [PingCommand.Create()]));
    }
}
