using System.Globalization;

namespace ActorUdp.Specs.Compatibility;

/// <summary>
/// A node of the last release is replaced by one of today's version, or the other way round, while its peer runs.
/// </summary>
public class ReplacedNodeSpec
{
    /// <summary>The length of the content that Program/Transfer.cs sends.</summary>
    private const long Length = 24 << 20;

    private const string Secret = "secret=a long secret of the release";

    /// <summary>
    /// The content can't be read twice, so it can only be completed if each receiver continues where the previous one ended.
    /// </summary>
    [Fact]
    public async Task Streams_and_snapshots_continue_when_their_receiver_is_replaced()
    {
        (var release, var today) = await StartAsync();
        await Task.WhenAll(ReplaceAsync("blocks"), ReplaceAsync("a snapshot of blocks"));

        async Task ReplaceAsync(string kind)
        {
            using TempFolder received = new(), sent = new();
            string sender = $"sender of {kind}", receiver = $"receiver of {kind}";
            var step = $"{release.Version} doesn't receive {kind}";
            try
            {
                await release.DoAsync("start transport", sender, $"folder={sent.Path}");
                var address = await release.DoAsync("start transport", receiver, $"folder={received.Path}");
                await release.DoAsync("send", sender, kind, address);
                await release.DoAsync("store", sender, $"{Length / 3}");

                step = $"today's version doesn't continue {kind} that {release.Version} has received in part";
                await release.DoAsync("stop", receiver);
                await today.DoAsync("start transport", receiver, $"folder={received.Path}", PortOf(address));
                await release.DoAsync("store", sender, $"{Length / 3 * 2}");

                step = $"{release.Version} doesn't continue {kind} that today's version has received in part";
                await today.DoAsync("stop", receiver);
                await release.DoAsync("start transport", receiver, $"folder={received.Path}", PortOf(address));
                var result = (await release.DoAsync("finish", sender)).Split('|')[0];
                Assert.True(result is "Stored" or "Delivered", $"{step}: {result}");
                await Task.WhenAll(release.DoAsync("stop", sender), release.DoAsync("stop", receiver));
            }
            catch (NodeException e)
            {
                Assert.Fail($"{step}: {e.Message}");
            }
        }
    }

    [Fact]
    public async Task Files_and_snapshots_continue_when_their_sender_is_replaced()
    {
        (var release, var today) = await StartAsync();
        await Task.WhenAll(ReplaceAsync("a file"), ReplaceAsync("a snapshot of files"));

        async Task ReplaceAsync(string kind)
        {
            using TempFolder received = new(), sent = new();
            string sender = $"first node with {kind}", receiver = $"second node with {kind}";
            var step = $"{release.Version} doesn't send {kind}";
            try
            {
                // Slow enough that a busy machine doesn't notice the first half too late.
                var address = await today.DoAsync("start transport", receiver, $"folder={received.Path}");
                var own = await release.DoAsync("start transport", sender, $"folder={sent.Path}", "rate=4000000");
                await release.DoAsync("send", sender, kind, address);
                var stored = long.Parse(await release.DoAsync("store", sender, $"{Length / 3}"), CultureInfo.InvariantCulture);

                step = $"today's version doesn't continue {kind} that {release.Version} has sent in part";
                await release.DoAsync("stop", sender);
                await today.DoAsync("start transport", sender, $"folder={sent.Path}", PortOf(own));
                await today.DoAsync("send", sender, kind, address);
                var result = (await today.DoAsync("finish", sender)).Split('|');
                Assert.True(result[0] is "Stored" or "Delivered", $"{step}: {result[0]}");

                // Without the stored bytes, but with datagrams that were lost.
                var bytes = long.Parse(result[1], CultureInfo.InvariantCulture);
                Assert.True(
                    bytes < Length - (stored / 2),
                    $"{step}, but begins again: it sent {bytes} of {Length} bytes, although {stored} were stored");
                await Task.WhenAll(today.DoAsync("stop", sender), today.DoAsync("stop", receiver));
            }
            catch (NodeException e)
            {
                Assert.Fail($"{step}: {e.Message}");
            }
        }
    }

    /// <summary>Without a reset that it trusts, a peer notices a restart only after a minute.</summary>
    [Fact]
    public async Task Peers_trust_resets_with_the_same_secret()
    {
        (var release, var today) = await StartAsync();
        foreach ((var from, var to) in ((NodesProcess, NodesProcess)[])[(release, today), (today, release)])
        {
            using TempFolder folder = new(), peerFolder = new();
            try
            {
                var address = await from.DoAsync("start transport", "restarted", $"folder={folder.Path}", Secret);
                var relay = await release.DoAsync("start relay", "relay", EndPointOf(address));
                await release.DoAsync("start transport", "peer", $"folder={peerFolder.Path}");
                await release.DoAsync("greet", "peer", relay);

                // The peer doesn't learn that the node shuts down.
                await release.DoAsync("interrupt relay", "relay");
                await from.DoAsync("stop", "restarted");
                await to.DoAsync("start transport", "restarted", $"folder={folder.Path}", PortOf(address), Secret);
                await release.DoAsync("repair relay", "relay");
                await release.DoAsync("wait for restart", "peer");
                await Task.WhenAll(release.DoAsync("stop", "peer"), to.DoAsync("stop", "restarted"));
            }
            catch (NodeException e)
            {
                Assert.Fail(
                    $"{release.Version} doesn't accept the reset of {to.Version} for a connection to {from.Version} "
                    + $"with the same reset-secret: {e.Message}");
            }
        }

        static string EndPointOf(string address) => new Uri(address).Authority;
    }

    private static async Task<(NodesProcess Release, NodesProcess Today)> StartAsync() =>
        (NodesProcess.Of(await Builds.Last), NodesProcess.Of(await Builds.Today));

    private static string PortOf(string address) => $"port={address.Split(':')[^1]}";
}
