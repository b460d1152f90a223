namespace ActorUdp.Specs.Transport.Messaging;

/// <summary>Programs that wait for a handler.</summary>
public sealed class HandlerContextSpec
{
    [Fact]
    public async Task Who_awaits_a_handler_doesnt_continue_on_the_transports_thread()
    {
        await using Node node = Node.Start("node"), other = Node.Start("other");

        // Without RunContinuationsAsynchronously, as most programs create it.
        var received = new TaskCompletionSource<int>();
        node.Udp.Register("inbox", (in ReceivedPayload _) => received.TrySetResult(Environment.CurrentManagedThreadId));
        Task<(int Handler, int Program)> program = Task.Run(
            async () => (await received.Task, Environment.CurrentManagedThreadId));

        Assert.Equal(SendResult.Accepted, other.Udp.Open(node.Address, ChannelKind.Ordinary, "inbox").TrySend([1]));

        (var handler, var continuation) = await program.WaitAsync(TimeSpan.FromSeconds(20));
        Assert.NotEqual(handler, continuation);
    }
}
