using ActorUdp.Specs.FastMessages.Messages;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Specs.FastMessages;

/// <summary>One line for Akka.Hosting.</summary>
public sealed class HostingSpec
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task One_line_selects_the_messages_of_an_assembly()
    {
        using var host = await Start(akka => akka.WithActorUdp().WithFastMessages(typeof(OrderPlaced).Assembly));
        await using Node a = Node.Start(Node.Fast), b = Node.Of(host.Services.GetRequiredService<ActorSystem>());
        b.Echo();

        await a.UsesFastFormat(b, OrderPlaced.Create(1));
    }

    [Fact]
    public async Task Several_calls_add_up()
    {
        using var host = await Start(akka => akka
            .WithFastMessages(typeof(IShopMessage), typeof(ShopMessageAttribute))
            .WithFastMessages("ActorUdp.Specs.FastMessages.Messages.*, ActorUdp.Specs.FastMessages")
            .WithActorUdp());

        Assert.Equal(
            [
                "ActorUdp.Specs.FastMessages.Messages.IShopMessage, ActorUdp.Specs.FastMessages",
                "ActorUdp.Specs.FastMessages.Messages.ShopMessageAttribute, ActorUdp.Specs.FastMessages",
                "ActorUdp.Specs.FastMessages.Messages.*, ActorUdp.Specs.FastMessages",
            ],
            host.Services.GetRequiredService<ActorSystem>().Settings.Config.GetStringList("actor-udp.fast-messages"));
        await host.StopAsync();
    }

    private static async Task<IHost> Start(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("shop", akka =>
        {
            configure(akka.WithRemoting("127.0.0.1", Ports.Reserve()));
            akka.AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Append);
        });
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }
}
