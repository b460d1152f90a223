using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote;

/// <summary>Earlier versions give frequent callers names that share a lane.</summary>
public sealed class CallersSpec : IAsyncLifetime
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly RemoteNode _node = RemoteNode.Start("a");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _node.DisposeAsync();

    [Theory]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task Callers_that_share_a_lane_are_found_by_their_paths(Remoting other)
    {
        await using var b = RemoteNode.Start("b", other);
        var server = b.Probe("server");
        var target = _node.Provider.ResolveActorRef(server.Ref.Path.ToSerializationFormatWithAddress(b.Address));
        foreach (var name in Enumerable.Range(10, 72).Select(number => $"{number}b-"))
        {
            var answer = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
            var caller = new FutureActorRef<string>(answer, _node.Provider.TempContainer.Path / name, _node.Provider);
            _node.Provider.RegisterTempActor(caller, caller.Path);
            target.Tell(name, caller);
            await server.ExpectMsgAsync(name, _timeout);
            var resolved = b.Provider.ResolveActorRef(server.LastSender.Path.ToSerializationFormat());

            resolved.Tell(name);

            Assert.Equal((server.LastSender as UdpActorRef)?.Lane, (resolved as UdpActorRef)?.Lane);
            Assert.Equal(name, await answer.Task.WaitAsync(_timeout));
        }
    }
}
