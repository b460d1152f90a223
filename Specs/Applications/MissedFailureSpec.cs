using ActorUdp.TestKit;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Specs.Applications;

/// <summary>A test doesn't pass because it has missed a failure, however it ends its network.</summary>
public sealed class MissedFailureSpec : IDisposable
{
    private const string Problem = "the balance is wrong";

    private readonly SimulatedNetwork _network = new(seed: 7, SimulatedTime.Virtual, TimeSpan.FromMinutes(3));

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_exception_of_Run_fails_the_end(bool shutsDown)
    {
        _ = _network.CreateNode("a").Run(FailAsync);
        await _network.Advance(TimeSpan.FromSeconds(1));

        await AssertEndFails(shutsDown, "Run on 'a' has thrown InvalidDataException, and the test hasn't awaited its task");
    }

    [Fact]
    public async Task An_exception_of_a_client_fails_the_disposal()
    {
        _ = _network.RunClient(FailAsync);
        await _network.Advance(TimeSpan.FromSeconds(1));

        await AssertEndFails(shutsDown: false, Problem);
    }

    [Fact]
    public async Task A_test_may_await_the_task_of_its_code_instead_and_may_forget_code_that_a_crash_ends()
    {
        var node = _network.CreateNode("a");
        var ofCode = Task.CompletedTask;
        _ = node.Run(() => ofCode = FailAsync());
        _ = node.Run(() => new TaskCompletionSource().Task);
        await _network.Advance(TimeSpan.FromSeconds(1));
        await Assert.ThrowsAsync<InvalidDataException>(() => ofCode);
        await _network.Crash("a");

        await _network.Shutdown();
    }

    [Fact]
    public async Task Code_may_fail_because_of_the_shutdown()
    {
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _network.CreateNode("a").System.RegisterOnTermination(stopped.SetResult);
        var client = _network.RunClient(async () =>
        {
            await stopped.Task;
            throw new InvalidDataException(Problem);
        });

        await _network.Shutdown();

        Assert.True(client.IsFaulted);
    }

    [Fact]
    public async Task An_exception_that_has_ended_a_host_fails_the_disposal()
    {
        await BreakHost();

        await AssertEndFails(shutsDown: false, $"An unhandled InvalidDataException has ended a: {Problem}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_test_may_expect_the_end_of_a_host(bool readsErrors)
    {
        await BreakHost();

        Assert.True(readsErrors ? _network.Errors.Count > 0 : !_network["a"].IsRunning);

        await _network.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_disk_of_a_mistyped_name_fails_the_end(bool shutsDown)
    {
        _network.DiskOf("b").Capacity = 0;
        _network.CreateNode("b");
        _network.DiskOf("bb").Capacity = 0;

        await AssertEndFails(shutsDown, "The test has used DiskOf(\"bb\"), but no node has had that name");
    }

    private async Task FailAsync()
    {
        await Task.Delay(TimeSpan.FromSeconds(0.1), _network.Clock);
        throw new InvalidDataException(Problem);
    }

    private Task BreakHost()
    {
        _network.CreateHost("a", services => services.AddAkka("app", _ => { }).AddHostedService(_ => new Engine(FailAsync)));
        return _network.Advance(TimeSpan.FromMinutes(1));
    }

    // The disposal after the spec shows that a failure is only thrown once.
    private async Task AssertEndFails(bool shutsDown, string text)
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => shutsDown ? _network.Shutdown() : _network.DisposeAsync().AsTask());

        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
    }

    private sealed class Engine(Func<Task> work) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => work();
    }
}
