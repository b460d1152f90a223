using Xunit.Sdk;

namespace ActorUdp.Specs.Compatibility;

/// <summary>The list of intended breaks allows no more than it says, and tells users about each.</summary>
public class IntendedBreaksSpec
{
    private static readonly IntendedBreaks _breaks = new(["step: A `port` is needed.", "  setting: port = * -> rejected *"]);

    [Fact]
    public void Each_listed_step_is_in_the_changelog() =>
        Assert.Empty(IntendedBreaks.Listed.StepsMissingIn(File.ReadAllText(Path.Combine(Readme.Repository, "CHANGELOG.md"))));

    [Theory]
    [InlineData("Before you upgrade:\n\n- Other.\n- **A [`port`](ports.md) is\n  needed.** Set it.\n", true)]
    [InlineData("Before you upgrade:\n\n- Other.\n\nNew:\n\n- A `port` is needed.\n", false)]
    [InlineData("Nothing.\n\n## 1.0.0\n\nBefore you upgrade:\n\n- A `port` is needed.\n", false)]
    public void Only_the_steps_of_the_next_release_count(string section, bool hasStep) =>
        Assert.Equal(hasStep, !_breaks.StepsMissingIn($"# Changelog\n\n## 2.0.0\n\n{section}").Any());

    [Fact]
    public void Only_listed_differences_pass()
    {
        const string Listed = "port = 0 -> rejected (was 0)";
        _breaks.AssertOnly(Check.Setting, [Listed], "Changed");

        var failure = FailureOf(Check.Setting, Listed, $"public-{Listed}");
        Assert.Contains("setting: public-port = 0", failure, StringComparison.Ordinal);
        Assert.Contains("api: port = 0", FailureOf(Check.Api, Listed), StringComparison.Ordinal);
    }

    [Fact]
    public void A_stale_entry_fails() =>
        Assert.Contains("match no difference", FailureOf(Check.Setting), StringComparison.Ordinal);

    [Theory]
    [InlineData("setting: port = 0")]
    [InlineData("step: A step.", "settings: port = 0")]
    [InlineData("step: A step.", "setting: *")]
    public void An_entry_needs_a_step_a_check_and_words(params string[] lines) =>
        Assert.Throws<FormatException>(() => new IntendedBreaks(lines));

    private static string FailureOf(Check check, params string[] differences) =>
        Assert.ThrowsAny<XunitException>(() => _breaks.AssertOnly(check, differences, "Changed")).Message;
}
