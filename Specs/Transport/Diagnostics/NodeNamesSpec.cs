namespace ActorUdp.Specs.Transport.Diagnostics;

public sealed class NodeNamesSpec
{
    [Theory]
    [InlineData("a", "No answer from a. That node has ended. Start it again.")]
    [InlineData("a a", "No answer from a. That node has ended. Start it again.")]
    [InlineData("b a", "No answer from a, b. These nodes have ended. Start them again.")]
    [InlineData("a b c d e f g", "No answer from a, b, c, d, e and 2 more. These nodes have ended. Start them again.")]
    public void A_problem_fits_the_number_of_its_nodes(string nodes, string expected) =>
        Assert.Equal(expected, ReasonText.OfMissing(NodeNames.Of(nodes.Split(' '))!, haveEnded: true));
}
