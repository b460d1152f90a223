namespace ActorUdp.Specs.TestKit.Example;

/// <summary>The examples of docs/reference/testkit.md are identical to the code that is compiled and run here.</summary>
public sealed class DocumentSpec
{
    [Theory]
    [InlineData("TestKit/Example/ClusterExample.cs")]
    [InlineData("VirtualClock/Programs/VotesExample.cs")]
    public void The_example_is_the_compiled_one(string file)
    {
        var code = Specs.DocumentExample.Read(file, "example");

        Assert.Contains("[Fact]", code, StringComparison.Ordinal);

        // Usings precede it. DocumentCodeSpec checks them.
        Specs.DocumentExample.AssertIn("reference/testkit.md", code, before: "\n\n");
    }
}
