using System.Diagnostics;
using System.Diagnostics.Metrics;
using ActorUdp.Dashboard;
using ActorUdp.Hosting;
using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ActorUdp.Compatibility;

/// <summary>
/// <c>names</c>: prints the names that monitoring depends on, one a line: metrics with their unit and attributes, traces, the
/// dashboard's routes, and the health check.
/// </summary>
internal static class Names
{
    private static readonly SortedSet<string> _names = [];
    private static readonly TaskCompletionSource _roundTrip = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private static readonly TaskCompletionSource _trace = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static async Task<int> Run()
    {
        using var meters = new MeterListener
        {
            InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter.Name == "ActorUdp")
                {
                    Add($"metric {instrument.Name} ({instrument.GetType().Name.Split('`')[0]}, {instrument.Unit})");
                    listener.EnableMeasurementEvents(instrument);
                }
            },
        };
        meters.SetMeasurementEventCallback<long>((instrument, _, tags, _) => AddAttributes(instrument, tags));
        meters.SetMeasurementEventCallback<int>((instrument, _, tags, _) => AddAttributes(instrument, tags));
        meters.SetMeasurementEventCallback<double>((instrument, _, tags, _) =>
        {
            AddAttributes(instrument, tags);
            _roundTrip.TrySetResult();
        });
        meters.Start();
        using var traces = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "ActorUdp",
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = activity =>
            {
                if (activity.Source.Name == "ActorUdp")
                {
                    Add($"trace {activity.DisplayName} {string.Join(' ', activity.TagObjects.Select(tag => tag.Key))}");
                    _trace.TrySetResult();
                }
            },
        };
        ActivitySource.AddActivityListener(traces);

        Add($"health check {ActorUdpHostingExtensions.HealthCheck}");
        using ActorSystem a = ActorSystem.Create("a", "akka.loglevel = OFF, akka.stdout-loglevel = OFF"),
            b = ActorSystem.Create("b", a.Settings.Config);
        var receiver = UdpTransport.Get(b);
        var received = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        receiver.Register("orders", (in _) => received.TrySetResult());
        var channel = UdpTransport.Get(a).Open(receiver.LocalAddress, ChannelKind.Ordinary, "orders");
        channel.TrySend("first"u8);
        await received.Task;

        // Only messages to a connected node have a trace.
        using (new Activity("test").Start())
            channel.TrySend("traced"u8);
        await AddRoutes(a);
        await _roundTrip.Task.Happens("a round trip is measured");
        await _trace.Task.Happens("a trace ends");
        meters.RecordObservableInstruments();
        lock (_names)
        {
            foreach (var name in _names)
                Console.WriteLine(name);
        }
        return 0;
    }

    private static async Task AddRoutes(ActorSystem system)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        await using var app = builder.Build();
        app.Urls.Add("http://127.0.0.1:0");
        app.MapActorUdp("/actor-udp", system);
        await app.StartAsync();
        var address = app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First();
        using var client = new HttpClient();
        foreach (var endpoint in app.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>())
        {
            var route = "/" + endpoint.RoutePattern.RawText!.TrimStart('/');
            Add($"route {route}");
            using var answer = await client.GetAsync(address + route, HttpCompletionOption.ResponseHeadersRead);
            answer.EnsureSuccessStatusCode();
        }
    }

    private static void AddAttributes(Instrument instrument, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        foreach (var tag in tags)
        {
            // The values of others are the node's own.
            var hasFixedValues = !tag.Key.StartsWith("actorudp.node.", StringComparison.Ordinal);
            Add($"attribute {instrument.Name} {tag.Key}{(hasFixedValues ? $" {tag.Value}" : "")}");
        }
    }

    private static void Add(string name)
    {
        lock (_names)
            _names.Add(name);
    }
}
