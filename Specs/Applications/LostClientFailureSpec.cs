using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Applications;

/// <summary>A test doesn't pass because it has forgotten the task of a client that has failed.</summary>
public sealed class LostClientFailureSpec : NetworkSpec
{
    private const string Problem = "the balance is wrong";

    [Fact]
    public async Task It_fails_the_seed()
    {
        var failure = await Assert.ThrowsAsync<FaultSearchException>(() => FaultSearch.Run(seeds: 1, test: ForgetClientAsync));

        Assert.Contains(Problem, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_fails_the_shutdown()
    {
        await ForgetClientAsync(Network);

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(Network.Shutdown);

        Assert.Contains(Problem, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_seen_failure_and_a_running_client_pass() => FaultSearch.Run(seeds: 1, test: async network =>
    {
        var client = network.RunClient(() => throw new InvalidDataException(Problem));
        _ = network.RunClient(() => new TaskCompletionSource().Task);
        await network.Until(() => client.IsCompleted, Limit);
        await Assert.ThrowsAsync<InvalidDataException>(() => client);

        await network.Shutdown();
    });

    private static Task ForgetClientAsync(SimulatedNetwork network)
    {
        var client = network.RunClient(() => throw new InvalidDataException(Problem));
        return network.Until(() => client.IsCompleted, Limit);
    }
}
