using System.Collections.Concurrent;
using ActorUdp.Harness;

namespace ActorUdp.Specs.Compatibility;

/// <summary>Nodes of each release and of today's version use each other.</summary>
public class MixedClusterSpec
{
    private static readonly string[] _clusterTopics = ["asks", "actors", "short-lived actors", "sharding", "large messages"];
    private static readonly string[] _transportTopics = ["channels", "streams", "replicas"];

    /// <summary>Options that together contain each pair of values, so that a release needs one run for each network.</summary>
    private static readonly Options[] _options =
    [
        new("0.1.0", "UDP", Compresses: false, Traces: false, ReleaseIsFirst: false),
        new("0.2.0", "UDP", Compresses: true, Traces: true, ReleaseIsFirst: true),
        new("0.1.0", "TCP", Compresses: false, Traces: true, ReleaseIsFirst: true),
        new("0.2.0", "TCP", Compresses: true, Traces: false, ReleaseIsFirst: false),
        new("0.2.0", "TLS", Compresses: false, Traces: false, ReleaseIsFirst: true),
        new("0.1.0", "TLS", Compresses: true, Traces: true, ReleaseIsFirst: false),
        new("0.3.0", "UDP", Compresses: false, Traces: true, ReleaseIsFirst: false),
        new("0.3.0", "TCP", Compresses: true, Traces: true, ReleaseIsFirst: true),
        new("0.3.0", "TLS", Compresses: true, Traces: false, ReleaseIsFirst: true),
        new("0.4.0", "UDP", Compresses: true, Traces: false, ReleaseIsFirst: true),
        new("0.4.0", "TCP", Compresses: false, Traces: true, ReleaseIsFirst: false),
        new("0.4.0", "TLS", Compresses: false, Traces: true, ReleaseIsFirst: true),
        new("0.5.0", "UDP", Compresses: false, Traces: true, ReleaseIsFirst: false),
        new("0.5.0", "TCP", Compresses: true, Traces: false, ReleaseIsFirst: true),
        new("0.5.0", "TLS", Compresses: true, Traces: true, ReleaseIsFirst: false),
        new("0.6.0", "UDP", Compresses: true, Traces: false, ReleaseIsFirst: false),
        new("0.6.0", "TCP", Compresses: false, Traces: true, ReleaseIsFirst: true),
        new("0.6.0", "TLS", Compresses: false, Traces: false, ReleaseIsFirst: true),
        new("0.7.0", "UDP", Compresses: false, Traces: true, ReleaseIsFirst: true),
        new("0.7.0", "TCP", Compresses: true, Traces: false, ReleaseIsFirst: false),
        new("0.7.0", "TLS", Compresses: true, Traces: true, ReleaseIsFirst: false),
        new("0.8.0", "UDP", Compresses: true, Traces: false, ReleaseIsFirst: false),
        new("0.8.0", "TCP", Compresses: false, Traces: true, ReleaseIsFirst: true),
        new("0.8.0", "TLS", Compresses: false, Traces: false, ReleaseIsFirst: true),
    ];

    private static readonly Options[] _gateways =
    [
        new("0.2.0", "gateway", Compresses: true, Traces: false, ReleaseIsFirst: true),
        new("0.3.0", "gateway", Compresses: false, Traces: true, ReleaseIsFirst: false),
        new("0.4.0", "gateway", Compresses: true, Traces: true, ReleaseIsFirst: true),
        new("0.5.0", "gateway", Compresses: false, Traces: false, ReleaseIsFirst: false),
        new("0.6.0", "gateway", Compresses: true, Traces: true, ReleaseIsFirst: true),
        new("0.7.0", "gateway", Compresses: false, Traces: false, ReleaseIsFirst: false),
        new("0.8.0", "gateway", Compresses: true, Traces: true, ReleaseIsFirst: true),
    ];

    public static TheoryData<string> WithGateways => Builds.Since("0.2.0");

    public static TheoryData<string> WithSecrets => Builds.Since("0.5.0");

    [Fact]
    public void Each_release_is_tested_over_each_network() => Assert.Equal(
        Builds.Versions.SelectMany(version => _options.Select(options => (version, options.Network))).Distinct().Order(),
        _options.Select(options => (options.Version, options.Network)).Order());

    /// <summary>Messages are fast messages if both nodes have them.</summary>
    [Theory]
    [MemberData(nameof(Builds.Releases), MemberType = typeof(Builds))]
    public Task They_are_members_of_one_Akka_cluster(string version) =>
        UseEachOtherAsync("start cluster", _clusterTopics, Of(version, _options));

    [Theory]
    [MemberData(nameof(Builds.Releases), MemberType = typeof(Builds))]
    public Task They_exchange_bytes_files_and_snapshots(string version) =>
        UseEachOtherAsync("start transport", _transportTopics, Of(version, _options));

    [Theory]
    [MemberData(nameof(WithGateways))]
    public Task They_reach_each_other_through_a_gateway(string version) =>
        UseEachOtherAsync("start transport", ["channels", "streams"], Of(version, _gateways));

    /// <summary>With a secret, the members of a cluster also have their own TCP transport.</summary>
    [Theory]
    [MemberData(nameof(WithSecrets))]
    public Task They_share_a_secret(string version)
    {
        Options[] both =
        [
            new(version, "UDP", Compresses: false, Traces: true, ReleaseIsFirst: true, HasSecret: true),
            new(version, "TCP", Compresses: true, Traces: false, ReleaseIsFirst: false, HasSecret: true),
        ];
        return Task.WhenAll(
            UseEachOtherAsync("start cluster", _clusterTopics, both), UseEachOtherAsync("start transport", _transportTopics, both));
    }

    private static Options[] Of(string version, Options[] all) => [.. all.Where(options => options.Version == version)];

    private static async Task UseEachOtherAsync(string start, string[] topics, Options[] all)
    {
        Assert.NotEmpty(all);
        var version = all[0].Version;
        var build = await Builds.Release(version);
        NodesProcess release = NodesProcess.Of(build), today = NodesProcess.Of(await Builds.Today);
        using var folder = new TempFolder();
        var certificates = folder["certificates"];
        if (all.Any(options => options.Network == "TLS"))
            await Builds.RunAsync("dotnet", build.Command, "certificates", certificates, "old", "new");
        if (all.Any(options => options.HasSecret))
            await File.WriteAllTextAsync(folder["secret"], new ToolCall("dotnet", build.Command, "secret").Run());
        var problems = new ConcurrentQueue<string>();
        await Task.WhenAll(all.Select(async options =>
        {
            var description = $"{options.Network}{(options.HasSecret ? " with a secret" : "")}"
                + $"{(options.Compresses ? " with compression" : "")}{(options.Traces ? " with traces" : "")}";
            var name = $"{start} {version} {description}";
            string addressOfRelease, addressOfToday;
            try
            {
                if (options.ReleaseIsFirst)
                {
                    addressOfRelease = await StartAsync(release, "old", seed: null);
                    addressOfToday = await StartAsync(today, "new", addressOfRelease);
                }
                else
                {
                    addressOfToday = await StartAsync(today, "new", seed: null);
                    addressOfRelease = await StartAsync(release, "old", addressOfToday);
                }
            }
            catch (NodeException e)
            {
                problems.Enqueue($"{version} and today's version can't form a cluster over {description}: {e.Message}");
                return;
            }
            foreach (var topic in topics)
            {
                var problem = $"{version} and today's version don't understand each other over {description}: {topic}";
                if (!await UsesAsync(release, topic, addressOfToday, $"{problem}, when {version} begins")
                    || !await UsesAsync(today, topic, addressOfRelease, $"{problem}, when today's version begins"))
                {
                    // Others would probably fail for the same reason, and each would wait for an answer.
                    break;
                }
            }
            if (topics.Contains("streams"))
            {
                await CheckInboxAsync(release);
                await CheckInboxAsync(today);
            }
            await Task.WhenAll(release.DoAsync("stop", name), today.DoAsync("stop", name));

            async Task CheckInboxAsync(NodesProcess process)
            {
                try
                {
                    await process.DoAsync("check inbox", name);
                }
                catch (NodeException e)
                {
                    problems.Enqueue($"{process.Version} doesn't understand the other version over {description}: streams: {e.Message}");
                }
            }

            Task<string> StartAsync(NodesProcess process, string node, string? seed) => process.DoAsync(start, name,
            [
                $"folder={Directory.CreateDirectory(folder[$"{name} {node}"]).FullName}",
                "fast",
                .. options.Network is "TCP" or "gateway" ? [options.Network.ToLowerInvariant()] : Array.Empty<string>(),
                .. options.Network == "TLS" ? [$"tls={Path.Combine(certificates, node)}"] : Array.Empty<string>(),
                .. options.HasSecret ? [$"secret-file={folder["secret"]}"] : Array.Empty<string>(),
                .. options.Compresses ? ["compression"] : Array.Empty<string>(),
                .. options.Traces ? ["traces"] : Array.Empty<string>(),
                .. seed is null ? Array.Empty<string>() : [$"seed={seed}"],
            ]);

            async Task<bool> UsesAsync(NodesProcess process, string topic, string peer, string problem)
            {
                try
                {
                    await process.DoAsync("use", name, topic, peer);
                    return true;
                }
                catch (NodeException e)
                {
                    problems.Enqueue($"{problem}: {e.Message}");
                    return false;
                }
            }
        }));
        Assert.True(problems.IsEmpty, string.Join('\n', problems));
    }

    /// <param name="Version">The release.</param>
    /// <param name="Network">How the nodes reach each other.</param>
    /// <param name="Compresses">Whether they compress messages.</param>
    /// <param name="Traces">Whether messages have a trace context.</param>
    /// <param name="ReleaseIsFirst">Whether the node of the release starts first.</param>
    /// <param name="HasSecret">Whether both have a secret that the release has created.</param>
    private sealed record Options(
        string Version, string Network, bool Compresses, bool Traces, bool ReleaseIsFirst, bool HasSecret = false);
}
