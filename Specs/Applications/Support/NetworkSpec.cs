using ActorUdp.TestKit;
using Akka.Cluster;
using Akka.Hosting;

namespace ActorUdp.Specs.Applications.Support;

/// <summary>The base class of specs with a network in virtual time.</summary>
public abstract class NetworkSpec : IAsyncLifetime
{
    protected SimulatedNetwork Network { get; } = new(seed: 7, SimulatedTime.Virtual, Limit);

    protected static TimeSpan Limit => TimeSpan.FromMinutes(3);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Network.DisposeAsync().AsTask();

    protected static TimeSpan S(double seconds) => TimeSpan.FromSeconds(seconds);

    protected SimulatedNode Start(string name, Action<AkkaConfigurationBuilder> configure) =>
        Network.CreateHost(name, services => services.AddAkka("app", configure));

    protected Task Until(Task task) => Network.Until(task, Limit);

    protected Task<T> Until<T>(Task<T> task) => Network.Until(task, Limit);

    protected Task MembersUp(int count) => Network.Until(
        () => Network.Nodes.Where(node => node.IsRunning).Select(node => Cluster.Get(node.System).State.Members)
            .All(members => members.Count == count && members.All(member => member.Status == MemberStatus.Up)),
        Limit);
}
