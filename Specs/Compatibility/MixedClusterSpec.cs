using System.Collections.Concurrent;
using ActorUdp.Harness;

namespace ActorUdp.Specs.Compatibility;

/// <summary>Nodes of the last release and of today's version use each other.</summary>
public class MixedClusterSpec
{
    private static readonly string[] _clusterTopics = ["asks", "actors", "short-lived actors", "sharding", "large messages"];
    private static readonly string[] _transportTopics = ["channels", "streams", "replicas"];

    /// <summary>Options that together contain each pair of values.</summary>
    private static readonly Options[] _options =
    [
        new("UDP", Compresses: false, Traces: false, ReleaseIsFirst: false),
        new("UDP", Compresses: true, Traces: true, ReleaseIsFirst: true),
        new("TCP", Compresses: false, Traces: true, ReleaseIsFirst: true),
        new("TCP", Compresses: true, Traces: false, ReleaseIsFirst: false),
        new("TLS", Compresses: false, Traces: false, ReleaseIsFirst: true),
        new("TLS", Compresses: true, Traces: true, ReleaseIsFirst: false),
        new("gateway", Compresses: true, Traces: false, ReleaseIsFirst: true),
        new("gateway", Compresses: false, Traces: true, ReleaseIsFirst: false),
    ];

    public static TheoryData<string> Networks => ["UDP", "TCP", "TLS"];

    /// <summary>Messages are fast messages.</summary>
    [Theory]
    [MemberData(nameof(Networks))]
    public Task They_are_members_of_one_Akka_cluster(string network) =>
        UseEachOtherAsync("start cluster", _clusterTopics, Of(network));

    [Theory]
    [MemberData(nameof(Networks))]
    public Task They_exchange_bytes_files_and_snapshots(string network) =>
        UseEachOtherAsync("start transport", _transportTopics, Of(network));

    [Fact]
    public Task They_reach_each_other_through_a_gateway() =>
        UseEachOtherAsync("start transport", ["channels", "streams"], Of("gateway"));

    /// <summary>With a secret, the members of a cluster also have their own TCP transport.</summary>
    [Fact]
    public Task They_share_a_secret()
    {
        Options[] both =
        [
            new("UDP", Compresses: false, Traces: true, ReleaseIsFirst: true, HasSecret: true),
            new("TCP", Compresses: true, Traces: false, ReleaseIsFirst: false, HasSecret: true),
        ];
        return Task.WhenAll(
            UseEachOtherAsync("start cluster", _clusterTopics, both),
            UseEachOtherAsync("start transport", _transportTopics, both));
    }

    private static Options[] Of(string network) => [.. _options.Where(options => options.Network == network)];

    private static async Task UseEachOtherAsync(string start, string[] topics, Options[] all)
    {
        Assert.NotEmpty(all);
        var build = await Builds.Last;
        var version = build.Version;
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
                    problems.Enqueue(
                        $"{process.Version} doesn't understand the other version over {description}: streams: {e.Message}");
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

    /// <param name="Network">How the nodes reach each other.</param>
    /// <param name="Compresses">Whether they compress messages.</param>
    /// <param name="Traces">Whether messages have a trace context.</param>
    /// <param name="ReleaseIsFirst">Whether the node of the release starts first.</param>
    /// <param name="HasSecret">Whether both have a secret that the release has created.</param>
    private sealed record Options(string Network, bool Compresses, bool Traces, bool ReleaseIsFirst, bool HasSecret = false);
}
