using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace ActorUdp.Specs.Dashboard;

public sealed partial class EndpointSpec
{
    /// <summary>Applications written for earlier releases have such a filter.</summary>
    [Fact]
    public async Task A_filter_keeps_all_of_the_page_on_a_private_port()
    {
        await using var node = await WebNode.Start();
        var builder = WebNode.NewServer();
        builder.WebHost.UseUrls("http://127.0.0.1:0", "http://127.0.0.1:0");
        await using var app = builder.Build();
        var port = 0;
        app.MapActorUdp("/actor-udp", node.System).AddEndpointFilter(async (call, next) =>
            call.HttpContext.Connection.LocalPort == port ? await next(call) : Results.NotFound());
        await app.StartAsync();
        Uri[] urls = [.. app.Urls.Select(url => new Uri(url))];
        port = urls[1].Port;

        foreach (var path in (string[])["actor-udp/", "actor-udp/status", "actor-udp/dashboard.js"])
        {
            foreach (var url in urls)
            {
                using var response = await node.Client.GetAsync(new Uri(url, path), HttpCompletionOption.ResponseHeadersRead);
                Assert.Equal(url.Port == port ? HttpStatusCode.OK : HttpStatusCode.NotFound, response.StatusCode);
            }
        }
    }

    [Fact]
    public async Task Serves_files_that_load_nothing_from_elsewhere()
    {
        await using var node = await WebNode.Start();

        var redirect = await node.Client.GetAsync("actor-udp");
        Assert.Equal((HttpStatusCode.Found, "./actor-udp/"), (redirect.StatusCode, redirect.Headers.Location?.ToString()));

        var page = await Get("actor-udp/");
        string[] files = [.. ReferencePattern().Matches(page).Select(match => match.Groups[1].Value).Distinct()];
        Assert.Equal(["connection.js", "dashboard.css", "dashboard.js", "icon.png"], files.Order());
        foreach (var file in files)
        {
            var content = await Get($"actor-udp/{file}");
            Assert.DoesNotMatch("(url\\(|@import|import |https?://(?!www.w3.org/2000/svg))", content);
        }

        async Task<string> Get(string address)
        {
            var response = await node.Client.GetAsync(address);
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
            var policy = response.Headers.GetValues("Content-Security-Policy").Single();
            Assert.StartsWith("default-src 'none';", policy, StringComparison.Ordinal);
            Assert.DoesNotContain("unsafe", policy, StringComparison.Ordinal);
            Assert.Equal("nosniff", response.Headers.GetValues("X-Content-Type-Options").Single());
            return await response.Content.ReadAsStringAsync();
        }
    }

    [Fact]
    public async Task Is_only_at_its_path_and_only_for_reading()
    {
        await using var node = await WebNode.Start("/ops/udp");

        Assert.Equal(HttpStatusCode.OK, (await node.Client.GetAsync("ops/udp/")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await node.Client.GetAsync("actor-udp/")).StatusCode);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await node.Client.PostAsync("ops/udp/status", null)).StatusCode);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("/app", "/", "app")]
    [InlineData("/app", "/udp", "app/udp")]
    [InlineData("/", "/café:1", "caf%C3%A9:1")]
    public async Task Without_the_last_slash_the_browser_is_sent_to_the_page(string pathBase, string pattern, string address)
    {
        using var system = ActorSystem.Create("spec");
        await using var server = WebNode.NewServer().Build();
        server.UsePathBase(pathBase);
        server.UseRouting();
        server.MapActorUdp(pattern, system);
        await server.StartAsync();
        using var client = new HttpClient { BaseAddress = new Uri(server.Urls.Single()) };

        var page = await client.GetAsync(address);

        Assert.Equal((HttpStatusCode.OK, $"/{address}/"), (page.StatusCode, page.RequestMessage!.RequestUri!.AbsolutePath));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Conventions_apply_to_all_its_endpoints()
    {
        using var system = ActorSystem.Create("spec");
        await using var server = WebNode.NewServer().Build();

        server.MapActorUdp("/actor-udp", system).WithMetadata(this);

        IEndpointRouteBuilder routes = server;
        Endpoint[] endpoints = [.. routes.DataSources.SelectMany(source => source.Endpoints)];
        Assert.Equal(8, endpoints.Length);
        Assert.All(endpoints, endpoint => Assert.NotNull(endpoint.Metadata.GetMetadata<EndpointSpec>()));
    }

    [Fact]
    public async Task Without_an_actor_system_the_error_says_what_to_do()
    {
        await using var server = WebNode.NewServer().Build();

        var error = Assert.Throws<InvalidOperationException>(() => server.MapActorUdp());

        Assert.Contains("AddAkka", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Limits_open_pages_and_forgets_closed_ones()
    {
        await using var node = await WebNode.Start();
        List<StatusReader> pages = [];
        for (var i = 0; i < StatusStream.MaximumPages; i++)
            pages.Add(await node.OpenStatus());
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await Open());

        // The server learns soon that the page is closed, and collects nothing more for it.
        pages[0].Dispose();
        while (await Open() != HttpStatusCode.OK)
            await Task.Yield();
        pages.ForEach(page => page.Dispose());

        async Task<HttpStatusCode> Open()
        {
            using var response = await node.Client.GetAsync("actor-udp/status", HttpCompletionOption.ResponseHeadersRead);
            return response.StatusCode;
        }
    }

    [Fact]
    public async Task An_open_page_does_not_delay_the_end_of_the_application()
    {
        await using var node = await WebNode.Start();
        using var page = await node.OpenStatus();
        Assert.NotNull(await page.Next("peers"));

        var stopped = node.Server.StopAsync();

        // The stream ends in order. Otherwise, the server would abort it after half a minute.
        while (await page.Next("peers") is not null)
        {
        }
        await stopped;
    }

    [GeneratedRegex("(?:src|href)=\"([^\"]*)\"")]
    private static partial Regex ReferencePattern();
}
