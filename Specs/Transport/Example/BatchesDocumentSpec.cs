namespace ActorUdp.Specs.Transport.Example;

/// <summary>
/// The example of batches in docs/reference/channels.md is the code that is compiled and run here, to the letter.
/// </summary>
public sealed class BatchesDocumentSpec
{
    [Fact]
    public async Task The_example_of_batches_receives_all_messages()
    {
        await using var server = Node.Start("server");
        await using var client = Node.Start("client");

        Assert.Equal(
            (new SendBatchResult(SendResult.Accepted, 3), 60), await BatchesExample.Run(server.Udp, client.Udp, server.Address));
    }

    [Fact]
    public void The_example_is_the_compiled_one() =>
        DocumentExample.AssertIn(
            "reference/channels.md", DocumentExample.Read("Transport/Example/BatchesExample.cs", "example-batches"));
}
