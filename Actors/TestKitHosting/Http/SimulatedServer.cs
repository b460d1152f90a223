using System.IO.Pipelines;
using ActorUdp.TestKit.Outcomes;
using ActorUdp.TestKit.Processes;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.FileProviders;

namespace ActorUdp.TestKit.Http;

/// <summary>
/// Takes the place of Kestrel. ASP.NET's TestServer would run requests on the real thread pool, and doesn't wait for them when it
/// stops. Thread-safe.
/// </summary>
internal sealed class SimulatedServer(HostedNode node) : IServer, IWebServer
{
    private readonly List<Exchange> _open = [];
    private volatile Func<Exchange, Task>? _handle;
    private IWebHostEnvironment? _environment;

    public IFeatureCollection Features { get; } =
        new FeatureCollection { [typeof(IServerAddressesFeature)] = new ServerAddressesFeature() };

    public bool IsListening => _handle is not null;

    private Exchange[] Open
    {
        get
        {
            lock (_open)
                return [.. _open];
        }
    }

    public static IWebServer AddTo(IServiceCollection services, HostedNode node)
    {
        var server = new SimulatedServer(node);
        node.Process.Ending += server.Dispose;
        services.RemoveAll<IServer>().AddSingleton<IServer>(all =>
        {
            server._environment = all.GetService<IWebHostEnvironment>();
            return server;
        });
        return server;
    }

    public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
        where TContext : notnull
    {
        _handle = exchange => HandleAsync(application, exchange);
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        _handle = null;
        var ended = Task.WhenAll(Open.Select(exchange => exchange.Ended));
        await ended.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dispose();
    }

    public async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, byte[] body, PipeScheduler client, CancellationToken cancellationToken)
    {
        var handle = _handle!;
        var exchange = new Exchange(node, request, body, client);
        lock (_open)
            _open.Add(exchange);
        node.Process.Post(() => _ = handle(exchange));
        using var cancellation = cancellationToken.Register(exchange.Abort);
        return await exchange.Response.ConfigureAwait(false);
    }

    public void ReleaseFiles()
    {
        Release(_environment?.WebRootFileProvider);
        Release(_environment?.ContentRootFileProvider);
    }

    public void Dispose()
    {
        _handle = null;
        Array.ForEach(Open, exchange => exchange.Abort());
    }

    private static void Release(IFileProvider? files)
    {
        (files as IDisposable)?.Dispose();
        foreach (var part in (files as CompositeFileProvider)?.FileProviders ?? [])
            Release(part);
    }

    private async Task HandleAsync<TContext>(IHttpApplication<TContext> application, Exchange exchange)
        where TContext : notnull
    {
        RequestLog.BeginServing();
        var context = application.CreateContext(exchange.Features);
        Exception? failure = null;
        try
        {
            await application.ProcessRequestAsync(context).ConfigureAwait(true);
            await exchange.CompleteAsync().ConfigureAwait(true);
        }
        catch (Exception e)
        {
            failure = e;
            exchange.Fail(e);
        }
        await exchange.EndAsync().ConfigureAwait(true);
        application.DisposeContext(context, failure);
        lock (_open)
            _open.Remove(exchange);
    }
}
