using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ActorUdp.TestKit;
using Akka.Actor.Dsl;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;

namespace ActorUdp.Specs.Hosting;

/// <summary>
/// What Prometheus gets from a node has the metrics and labels that the alerts and the dashboard of Hosts/Samples/Monitoring use.
/// </summary>
public sealed partial class MonitoringSpec
{
    private static readonly string _samples = Path.Combine(Readme.Repository, "Hosts", "Samples", "Monitoring");

    [Fact]
    [Trait("Category", "Slow")]
    public async Task All_queries_have_a_result()
    {
        var scrape = await Scrape();
        string[] alerts = [.. ExpressionPattern().Matches(File.ReadAllText(Path.Combine(_samples, "alerts.yml"))).Select(match =>
            match.Groups[1].Value)];
        var dashboard = JsonNode.Parse(File.ReadAllText(Path.Combine(_samples, "dashboard.json")))!;
        JsonNode[] targets =
            [.. dashboard["panels"]!.AsArray().SelectMany(panel => panel!["targets"]!.AsArray()).Select(target => target!)];

        Assert.NotEmpty(alerts);
        Assert.NotEmpty(targets);
        Assert.All(alerts, alert => AssertFound(alert, [], scrape));
        Assert.All(targets, target => AssertFound(
            (string)target["expr"]!,
            LegendPattern().Matches((string)target["legendFormat"]!).Select(match => match.Groups[1].Value),
            scrape));
    }

    [Fact]
    public void The_document_has_the_code_that_exports_them()
    {
        var code =
            File.ReadAllText(Path.Combine(Readme.Repository, "Specs", "Hosting", "MonitoringSpec.cs")).ReplaceLineEndings("\n");
        var document = File.ReadAllText(Path.Combine(Readme.Repository, "docs", "guide", "monitoring.md"))
            .ReplaceLineEndings("\n");
        var example = Assert.Single(
            document.Split("```csharp\n")[1..], block => block.Contains("AddOpenTelemetry", StringComparison.Ordinal))
            .Split("```")[0];

        Assert.All(example.Split('\n'), line => Assert.Contains(line.Trim(), code, StringComparison.Ordinal));
    }

    /// <summary>Each metric of a query exists with its labels, and with those that the query groups by or shows.</summary>
    private static void AssertFound(string query, IEnumerable<string> shown, List<Series> scrape)
    {
        string[] groups = [.. GroupPattern().Matches(query).SelectMany(match => match.Groups[1].Value.Split(", "))];
        var selectors = SelectorPattern().Matches(GroupPattern().Replace(query, ""));
        Assert.NotEmpty(selectors);
        Assert.All(shown, label => Assert.Contains(label, groups));
        foreach (Match selector in selectors)
        {
            var found = scrape.Where(
                series => series.Name == selector.Groups["name"].Value && groups.All(series.Labels.ContainsKey));
            foreach (Match condition in ConditionPattern().Matches(selector.Groups["conditions"].Value))
                found = found.Where(series => Holds(series, condition));
            Assert.True(
                found.Any(), $"{selector.Value} isn't in the scrape, or not with the labels {string.Join(", ", groups)}.");
        }
    }

    private static bool Holds(Series series, Match condition)
    {
        var value = series.Labels.GetValueOrDefault(condition.Groups[1].Value);
        var expected = condition.Groups[3].Value.Replace("$node", ".*", StringComparison.Ordinal);
        return value is not null && condition.Groups[2].Value switch
        {
            "=" => value == expected,
            "!=" => value != expected,
            "!~" => !Regex.IsMatch(value, $"^({expected})$"),
            _ => Regex.IsMatch(value, $"^({expected})$"),
        };
    }

    private static async Task<List<Series>> Scrape()
    {
        await using HostedNode a = await HostedNode.StartRemoting(), b = await HostedNode.StartRemoting();
        var port = Ports.Reserve();
        string[] args = [$"--PrivatePort={port}"];
        var builder = WebApplication.CreateBuilder(args);
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0", $"http://127.0.0.1:{port}");
        builder.Services.AddSingleton(a.System);
        builder.Services.AddOpenTelemetry()
            .WithMetrics(metrics => metrics.AddMeter("ActorUdp").AddPrometheusExporter())
            .WithTracing(tracing => tracing.AddSource("ActorUdp"));
        await using var app = builder.Build();
        app.MapActorUdpOnPort(app.Configuration.GetValue("PrivatePort", 9464)).MapPrometheusScrapingEndpoint();
        await app.StartAsync();
        using var authority = new CertificateAuthority("root");
        using var certificate = authority.Issue("node");
        await using var withTls = await HostedNode.Start(akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp(
            options => options.Tls = new() { Certificate = () => certificate, TrustedAuthorities = [authority.Certificate] }));
        await a.Reach(b);
        await a.HasPath(b, RemotePath.Udp);
        b.System.ActorOf(actor => actor.ReceiveAny((message, context) => context.Sender.Tell(message)), "echo");
        var echo = a.System.ActorSelection($"{b.Address}/user/echo");
        await echo.Ask("question", TimeSpan.FromMinutes(1));
        await Eventually.Holds(
            () => UdpTransport.Get(a.System).Core.Services.Remoting!.ReadStatistics()!.Requests.Length > 1,
            () => "It isn't counted.");
        using var http = new HttpClient();
        foreach (var path in (string[])["metrics", "actor-udp/", "actor-udp/status", "actor-udp/dashboard.js"])
        {
            using var onPublicPort = await http.GetAsync($"{app.Urls.First()}/{path}");
            using var onPrivatePort = await http.GetAsync($"{app.Urls.Last()}/{path}", HttpCompletionOption.ResponseHeadersRead);
            Assert.Equal((HttpStatusCode.NotFound, HttpStatusCode.OK), (onPublicPort.StatusCode, onPrivatePort.StatusCode));
        }
        var text = await http.GetStringAsync($"{app.Urls.Last()}/metrics");

        // Prometheus adds the label job.
        return [.. SeriesPattern().Matches(text).Select(match => new Series(
            match.Groups[1].Value,
            ConditionPattern().Matches($"job=\"actorudp\",{match.Groups[2]}")
                .ToDictionary(label => label.Groups[1].Value, label => label.Groups[3].Value)))];
    }

    [GeneratedRegex(@"^\s+expr: (.+)$", RegexOptions.Multiline)]
    private static partial Regex ExpressionPattern();

    [GeneratedRegex(@"\{\{(\w+)\}\}")]
    private static partial Regex LegendPattern();

    [GeneratedRegex(@" by \(([^)]+)\)")]
    private static partial Regex GroupPattern();

    [GeneratedRegex(@"\b(?<name>actorudp_\w+)(\{(?<conditions>[^}]*)\})?(?=[\[\) ]|$)")]
    private static partial Regex SelectorPattern();

    [GeneratedRegex(@"(\w+)(=~|!~|!=|=)""([^""]*)""")]
    private static partial Regex ConditionPattern();

    [GeneratedRegex(@"^(\w+)\{(.*)\} \S+$", RegexOptions.Multiline)]
    private static partial Regex SeriesPattern();

    private sealed record Series(string Name, Dictionary<string, string> Labels);
}
