using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using ActorUdp.Dashboard;
using ActorUdp.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ActorUdp.Specs.TestKit.Support;

/// <summary>What operators read of a node. That must work in each state.</summary>
internal static class Reports
{
    private static readonly ConditionalWeakTable<ActorSystem, NodeStatus> _pages = [];

    public static HealthCheckResult Health(this SimulatedNode node)
    {
        var registration = new HealthCheckRegistration(ActorUdpHostingExtensions.HealthCheck, _ => null!, null, null);
        return new UdpHealthCheck()
            .CheckHealthAsync(new AkkaHealthCheckContext(node.System) { Registration = registration }).Result;
    }

    /// <summary>
    /// Reads the health check, the dashboard and the metrics of all nodes that run, and checks their extractors.
    /// </summary>
    public static void ReadReports(this SimulatedNetwork network)
    {
        foreach (var node in network.Nodes.Where(node => node.IsRunning))
        {
            Assert.NotEmpty(node.Health().Description!);
            using var page = JsonDocument.Parse(_pages.GetValue(node.System, system => new(system)).WritePeers(network.Elapsed));
            Assert.NotNull(page.RootElement.GetProperty("address").GetString());
        }
        var measurements = 0;
        using var metrics = new MeterListener();
        metrics.InstrumentPublished = (metric, _) =>
        {
            if (metric is { Meter.Name: "ActorUdp", IsObservable: true })
                metrics.EnableMeasurementEvents(metric);
        };
        metrics.SetMeasurementEventCallback<long>((_, _, _, _) => measurements++);
        metrics.Start();
        metrics.RecordObservableInstruments();
        Assert.True(measurements > 0 || !network.Nodes.Any(node => node.IsRunning), "There are no metrics.");
        Assert.Empty(StrictExtractor.FaultsIn(network));
    }
}
