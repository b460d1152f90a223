using System.Globalization;
using ActorUdp.Harness;

namespace ActorUdp.Specs.Compatibility;

/// <summary>Today's version opens what any release has stored. No node of an earlier release talks to one of today.</summary>
public class StoredDataSpec
{
    private const int Length = 24 << 20;

    public static TheoryData<string> EarlierReleases => [.. Release.All.SkipLast(1).Select(release => release.Version)];

    [Fact]
    public async Task Data_of_the_last_release_opens()
    {
        var release = await Builds.Last;
        await OpenAllAsync(release);

        // After going back.
        await RenewCertificateAsync(await Builds.Today, renewer: release);
    }

    [Theory]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(EarlierReleases))]
    public async Task Data_of_an_earlier_release_opens(string version) => await OpenAllAsync(await Builds.Release(version));

    private static async Task OpenAllAsync(Build release)
    {
        await ContinueAsync(release, "file");
        await ContinueAsync(release, "snapshot");
        await RenewCertificateAsync(release, renewer: await Builds.Today);
        await UseSecretAsync(release);
    }

    private static async Task ContinueAsync(Build release, string kind)
    {
        using var folder = new TempFolder();
        var content = new byte[Length];
        new Random(Length).NextBytes(content);
        await File.WriteAllBytesAsync(folder["film"], content);

        var stored = await StoreAsync(release, "part");
        var sent = await StoreAsync(await Builds.Today, "rest");

        // Without the stored bytes, but with datagrams that were lost.
        Assert.True(
            stored < Length && sent < Length - (stored / 2),
            $"{release} has stored {stored} of the {Length} bytes of a {kind}, and today's version sent {sent}.");

        async Task<long> StoreAsync(Build build, string share)
        {
            var program = Path.Combine(build.Program, Build.ProgramName);
            var output = await Builds.RunAsync("dotnet", program, "store", kind, share, folder.Path);
            return long.Parse(output, CultureInfo.InvariantCulture);
        }
    }

    /// <summary>The old certificate and the renewed one have the same authority.</summary>
    private static async Task RenewCertificateAsync(Build issuer, Build renewer)
    {
        using var certificates = new TempFolder();
        await Builds.RunAsync("dotnet", issuer.Command, "certificates", certificates["all"], "node1", "node2");
        BuiltFolder.Copy(Path.Combine(certificates["all"], "node1"), certificates["previous"]);

        await Builds.RunAsync("dotnet", renewer.Command, "certificates", certificates["all"]);

        await GreetAsync(
            $"a certificate of {issuer}, and one that {renewer} has renewed",
            $"tls={certificates["previous"]}",
            $"tls={Path.Combine(certificates["all"], "node2")}");
    }

    private static async Task UseSecretAsync(Build release)
    {
        var hasSecrets = Version.Parse(release.Version) >= new Version(0, 5);
        if (!hasSecrets)
            return;
        using var folder = new TempFolder();
        await File.WriteAllTextAsync(folder["secret"], new ToolCall("dotnet", release.Command, "secret").Run());

        await GreetAsync($"a secret of {release}", $"secret-file={folder["secret"]}", $"secret-file={folder["secret"]}");
    }

    /// <summary>Sends a message between two nodes of today's version.</summary>
    private static async Task GreetAsync(string subject, string optionOfServer, string optionOfClient)
    {
        var today = NodesProcess.Of(await Builds.Today);
        using var folder = new TempFolder();
        var server = $"server with {subject}";
        var client = $"client with {subject}";
        try
        {
            var address = await today.DoAsync("start transport", server, $"folder={folder["server"]}", optionOfServer);
            await today.DoAsync("start transport", client, $"folder={folder["client"]}", optionOfClient);
            await today.DoAsync("greet", client, address);
            await Task.WhenAll(today.DoAsync("stop", server), today.DoAsync("stop", client));
        }
        catch (NodeException e)
        {
            Assert.Fail($"Today's nodes don't work with {subject}: {e.Message}");
        }
    }
}
