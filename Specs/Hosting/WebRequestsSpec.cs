using Akka;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ActorUdp.Specs.Hosting;

/// <summary>A web request is open when Akka's shutdown begins, as at SIGTERM.</summary>
public sealed class WebRequestsSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("", true)]
    [InlineData("akka.coordinated-shutdown.run-by-clr-shutdown-hook = on", false)]
    [InlineData("actor-udp.lossless-hand-off = off", false)]
    public async Task The_server_stops_first_but_an_endless_request_does_not_keep_the_node(string settings, bool waits)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddAkka("shop", akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp()
            .AddHocon(
                $"akka {{ loglevel = OFF, stdout-loglevel = OFF }}\nactor-udp.grace-period = 30 s\n{settings}",
                HoconAddMode.Append));
        await using var app = builder.Build();
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var answer = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        app.MapGet("/", () =>
        {
            arrived.SetResult();
            return answer.Task;
        });
        await app.StartAsync();
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var request = client.GetStringAsync(app.Urls.Single());
        await arrived.Task.WaitAsync(_timeout);
        var shutdown = CoordinatedShutdown.Get(app.Services.GetRequiredService<ActorSystem>());
        var (clock, isStopping) = (System.Diagnostics.Stopwatch.StartNew(), false);
        shutdown.AddTask(CoordinatedShutdown.PhaseServiceUnbind, "note", () =>
        {
            clock.Stop();
            isStopping = app.Lifetime.ApplicationStopping.IsCancellationRequested;
            answer.SetResult("done");
            return Task.FromResult(Done.Instance);
        });

        await shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance).WaitAsync(_timeout);

        Assert.Equal("done", await request);
        Assert.Equal(waits, isStopping);
        Assert.True(!waits || clock.Elapsed.TotalSeconds > 2.9, $"The request had {clock.Elapsed}.");
        await app.StopAsync();
    }
}
