using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;

namespace ActorUdp.Specs.Remote;

/// <summary>Without <c>grace-period</c>, a node assumes the default of its platform.</summary>
public sealed class GracePeriodSpec
{
    [Theory]
    [InlineData("", 30, null)]
    [InlineData("DOTNET_RUNNING_IN_CONTAINER=false", 30, null)]
    [InlineData("/.dockerenv", 10, "in a container, so it assumes that it may live for 10 s")]
    [InlineData("/run/.containerenv", 10, "for 10 s")]
    [InlineData("DOTNET_RUNNING_IN_CONTAINER=true", 10, "for 10 s")]
    [InlineData("container=podman", 10, "for 10 s")]
    [InlineData(
        "/.dockerenv DOTNET_RUNNING_IN_CONTAINER=true KUBERNETES_SERVICE_HOST=api",
        30,
        "in Kubernetes, so it assumes that it may live for 30 s")]
    public void The_platform_decides_and_the_log_says_what_is_assumed(string signs, int seconds, string? note)
    {
        var found = signs.Split(' ').Select(sign => sign.Split('=')).ToDictionary(sign => sign[0], sign => sign[^1]);

        var settings = Read(
            "grace-period = auto, lossless-hand-off = on", Platform.Detect(found.GetValueOrDefault, found.ContainsKey));

        Assert.Equal(seconds, settings.GracePeriod.TotalSeconds);
        if (note is null)
            Assert.Null(GracePeriodNote.For(settings));
        else
            Assert.Contains(note, GracePeriodNote.For(settings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_setting_wins_although_it_has_the_value_of_another_platform()
    {
        var inCode = (new UdpSettings() with { GracePeriod = TimeSpan.FromSeconds(30) }).ToConfig();

        var settings = Read(SettingKeys.SectionOf(inCode), Platform.Container);

        Assert.Equal(30, settings.GracePeriod.TotalSeconds);
        Assert.Null(GracePeriodNote.For(settings));
    }

    [Fact]
    public async Task A_node_knows_the_platform_of_its_process()
    {
        await using var node = RemoteNode.Start("a");

        Assert.Same(Platform.OfProcess, UdpTransport.Get(node.System).Settings.Platform);
    }

    private static UdpSettings Read(Config section, Platform platform) =>
        UdpSettings.Read(section, new() { Platform = platform });
}
