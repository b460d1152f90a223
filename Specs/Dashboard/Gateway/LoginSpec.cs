using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.Dashboard.Gateway;

/// <summary>Gateways for users who have logged in. ASP.NET Core recognizes them by a cookie.</summary>
public sealed class LoginSpec
{
    [Fact]
    public async Task Only_clients_with_a_login_and_its_rights_can_connect()
    {
        await using var node = await Start();
        node.Udp.RegisterEcho();
        PeerAddress members = PeerAddress.Parse($"ws://127.0.0.1:{node.Url.Port}/members"),
            admins = PeerAddress.Parse($"ws://127.0.0.1:{node.Url.Port}/admins");
        Assert.Contains(
            "401 (Unauthorized). A login is required.",
            await RefusalSpec.WhyUnavailable(node.StartClient(), members),
            StringComparison.Ordinal);

        var cookies = new CookieContainer();
        using var handler = new HttpClientHandler { CookieContainer = cookies };
        using var browser = new HttpClient(handler);
        (await browser.GetAsync(new Uri(node.Url, "login"))).EnsureSuccessStatusCode();
        var client = node.StartClient(configure: options => options.Cookies = cookies);

        Assert.Equal("question", await client.Ask(members, "echo", "question"));
        Assert.Contains(
            "403 (Forbidden). This client isn't allowed to connect.",
            await RefusalSpec.WhyUnavailable(client, admins),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_server_tells_clients_of_earlier_versions_that_a_login_is_required()
    {
        await using var node = await Start();
        using var client = new HttpClient();

        Assert.Equal(HttpStatusCode.Unauthorized, (await client.GetAsync(new Uri(node.Url, "members"))).StatusCode);
    }

    [Fact]
    public async Task A_server_that_would_lead_browsers_to_a_page_says_that_a_login_is_required()
    {
        await using var node = await Start();

        var why = await RefusalSpec.WhyUnavailable(node.StartClient(), PeerAddress.Parse($"ws://127.0.0.1:{node.Url.Port}/page"));

        Assert.Contains("401 (Unauthorized). A login is required.", why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_error_says_that_a_proxy_leads_to_a_web_page()
    {
        await using GatewayNode node = await GatewayNode.Start(configure: node => node.Server.Use(next => context =>
        {
            if (context.Request.Path == "/cluster")
                context.Response.Redirect("/page");
            return Task.CompletedTask;
        }));

        Assert.Contains(
            "200 (OK). This is a web page and no gateway. If it is for logging in: Set the header",
            await RefusalSpec.WhyUnavailable(node.StartClient(), node.Address), StringComparison.Ordinal);
    }

    /// <summary>Starts a node with a page for logging in, and two gateways that need that.</summary>
    private static Task<GatewayNode> Start() => GatewayNode.Start(
        services: services =>
            services.AddAuthorization().AddAuthentication(CookieAuthenticationDefaults.AuthenticationScheme).AddCookie(),
        configure: node =>
        {
            node.Server.MapGet(
                "/login",
                (HttpContext context) => context.SignInAsync(new(new ClaimsIdentity([new(ClaimTypes.Name, "Ada")], "password"))));
            node.Server.MapGet("/page", () => "text").RequireAuthorization();
            node.Server.MapActorUdpGateway("/members", node.Udp.Core.Services.System).RequireAuthorization();
            node.Server.MapActorUdpGateway("/admins", node.Udp.Core.Services.System).RequireAuthorization(policy =>
                policy.RequireRole("admin"));
        });
}
