using ActorUdp.TestKit.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.TestKit;

/// <summary>A host that the TestKit builds itself, with the application's set-up.</summary>
internal sealed class ConfiguredApplication : HostedApplication
{
    public ConfiguredApplication(SimulatedNetwork network, HostedNode node, Action<HostApplicationBuilder> configure)
        : base(network, node)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddSingleton(network.Clock);
        configure(builder);
        SimulateAkka(builder.Services);
        Simulate(builder.Services);
        if (HasWebServer(builder.Services))
        {
            throw new NotSupportedException(
                $"The web server of '{node.Name}' would open a real port. Leave it out, or use CreateProgram.");
        }
        Use(builder.Build());
    }

    public override Task Built => Task.CompletedTask;
}
