namespace ActorUdp.Specs.Transport.Example;

/// <summary>
/// The example of a stream in docs/reference/channels.md is the code that is compiled and run here, to the letter.
/// </summary>
public sealed class DocumentSpec
{
    [Fact]
    public async Task The_example_of_a_stream_stores_the_file()
    {
        await using var server = Node.Start("server");
        await using var client = Node.Start("client");
        var file = Path.GetFullPath("photos.zip");
        var inbox = Path.GetFullPath("inbox");
        await File.WriteAllTextAsync(file, "photos");
        try
        {
            Assert.Equal(StreamStatus.Stored, await StreamsExample.Run(server.Udp, client.Udp, server.Address));
            Assert.Equal("photos", await File.ReadAllTextAsync(Path.Combine(inbox, "photos.zip")));
        }
        finally
        {
            File.Delete(file);
            Directory.Delete(inbox, recursive: true);
        }
    }

    [Fact]
    public void The_example_is_the_compiled_one() =>
        DocumentExample.AssertIn(
            "reference/channels.md", DocumentExample.Read("Transport/Example/StreamsExample.cs", "example-stream"));
}
