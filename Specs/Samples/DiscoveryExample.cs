using Akka.Cluster.Hosting;
using Akka.Discovery.KubernetesApi;
using Akka.Hosting;
using Akka.Management.Cluster.Bootstrap;
using Akka.Remote.Hosting;
using Microsoft.AspNetCore.Builder;

namespace ActorUdp.Specs.Samples;

/// <summary>
/// The example of docs/reference/kubernetes-variants.md, which is compiled here. KubernetesSpec compares the two.
/// </summary>
internal static class DiscoveryExample
{
    public static void Configure(AkkaConfigurationBuilder akka, WebApplicationBuilder builder)
    {
        akka.WithRemoting("0.0.0.0", 9000, builder.Configuration["POD_IP"])
            .WithClustering()
            .WithClusterBootstrap(serviceName: "shop", portName: "management", requiredContactPoints: 3)
            .WithKubernetesDiscovery()
            .WithActorUdp(options => options.Configuration = builder.Configuration.GetSection("ActorUdp"));
    }
}
