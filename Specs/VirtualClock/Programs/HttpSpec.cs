using System.Net;
using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Votes;

namespace ActorUdp.Specs.VirtualClock.Programs;

/// <summary>Requests to simulated programs, while those fail and stop.</summary>
public sealed class HttpSpec : NetworkSpec
{
    private readonly HashSet<string> _unready = [];

    [Fact]
    public async Task A_request_keeps_its_parts_and_the_client_its_cookies()
    {
        using var http = Serve("a", async context =>
        {
            var request = context.Request;
            using var body = new StreamReader(request.Body);
            context.Response.OnStarting(async () => context.Response.Cookies.Append("seen", "yes"));
            await context.Response.WriteAsync($"{request.Method} {request.Path.Value} {request.Query["q"]} ");
            await context.Response.WriteAsync($"{request.Cookies["seen"]} {await body.ReadToEndAsync()}");
        });

        await Until(http.GetAsync(""));
        var response = await Until(http.PutAsync("a b?q=%26", new StringContent("tea")));

        Assert.Equal("PUT /a b & yes tea", await response.Content.ReadAsStringAsync());
        Assert.Equal(TimeSpan.FromMilliseconds(2), Network.Elapsed);
        Assert.Empty(Network.Warnings);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_crash_fails_an_open_request_and_a_stop_lets_it_finish(bool hasBegun)
    {
        using var http = Serve("a", async context =>
        {
            if (hasBegun)
                await context.Response.StartAsync();
            await Task.Delay(S(20));
            await context.Response.WriteAsync("done");
        });
        var open = http.GetStringAsync("");
        await Network.Advance(S(1));

        await Network.Crash("a");
        await Assert.ThrowsAsync<HttpRequestException>(() => Until(open));
        await Assert.ThrowsAsync<HttpRequestException>(() => Until(http.GetAsync("")));

        await Network.Restart("a");
        open = http.GetStringAsync("");
        await Network.Advance(S(1));
        await Network.Stop("a");
        Assert.Equal("done", await Until(open));
    }

    [Fact]
    public async Task The_timeout_is_virtual_and_aborts_the_request()
    {
        var aborted = CancellationToken.None;
        using var http = Serve("a", context => Task.Delay(Timeout.Infinite, aborted = context.RequestAborted));
        http.Timeout = S(7);

        await Assert.ThrowsAsync<TaskCanceledException>(() => Until(Network.RunClient(() => http.GetAsync(""))));

        Assert.Equal(S(7), Network.Elapsed);
        Assert.True(aborted.IsCancellationRequested);
        Assert.Empty(Network.Errors);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_exception_is_logged_and_answered_with_500()
    {
        using var http = Serve("a", _ => throw new FormatException());

        Assert.Equal(HttpStatusCode.InternalServerError, (await Until(http.GetAsync(""))).StatusCode);
        Assert.IsType<FormatException>(Assert.Single(Network.Errors).Cause);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_load_balancer_only_uses_ready_nodes()
    {
        using var http = Network.CreateLoadBalancer();
        foreach (var name in new[] { "a", "b", "c" })
            Serve(name, context => context.Response.WriteAsync(name)).Dispose();
        await MembersUp(3);

        Assert.Equal("aabbcc", await SixAnswers());
        _unready.Add("a");
        Assert.Equal("bbbccc", await SixAnswers());
        await Network.Crash("b");
        Assert.Equal("cccccc", await SixAnswers());
        Network.Isolate("c");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await Until(http.GetAsync(""))).StatusCode);

        async Task<string> SixAnswers() =>
            string.Concat((await Until(Task.WhenAll(Enumerable.Repeat("", 6).Select(http.GetStringAsync)))).Order());
    }

    private HttpClient Serve(string name, RequestDelegate handle)
    {
        Network.CreateProgram<PollsController>(name, program => program.ConfigureServices(services => services
            .AddSingleton<IStartupFilter>(new OnlyHandler(handle))
            .AddHealthChecks()
            .AddCheck("own", () => new(_unready.Contains(name) ? HealthStatus.Unhealthy : HealthStatus.Healthy), ["ready"])));
        return Network.CreateHttpClient(name);
    }

    private sealed class OnlyHandler(RequestDelegate handle) : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => app.Run(handle);
    }
}
