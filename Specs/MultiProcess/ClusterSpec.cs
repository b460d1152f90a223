using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>An Akka cluster of three processes over UDP. The one with the singleton is disconnected, and returns.</summary>
public sealed class ClusterSpec : IDisposable
{
    private static readonly string[] _names = ["a", "b", "c"];

    private readonly ClusterMember[] _members = [.. _names.Select(name => new ClusterMember(name, hasRelay: true))];

    public void Dispose()
    {
        foreach (var member in _members)
            member.Dispose();
    }

    [Fact]
    public async Task Three_processes_survive_a_partition()
    {
        await _members[0].Start(seed: null);
        await Task.WhenAll(_members[1..].Select(m => m.Start(_members[0])));
        await ClusterMember.AllUp(_members);
        var home = await Singleton(_members);

        // In a partition, the minority downs itself.
        ClusterMember[] majority = [.. _members.Where(m => m != home)];
        home.CutOff(majority);
        foreach (var member in majority)
            member.CutOff([home]);
        await Task.WhenAll(majority.Select(m => m.Node.SeesAsync("MemberRemoved", home.Node)));
        await home.Node.SeesAsync("Terminated");
        Assert.Contains(await Singleton(majority), majority);

        // After the partition, the node returns at its port with a new UID.
        foreach (var member in majority)
            member.CutOff([]);
        Assert.True(await home.Node.Process.EndAsync(ControlledNode.TimeLimit), $"{home.Node.Name} did not end by itself");
        await home.StartAgain(majority[0]);
        await ClusterMember.AllUp(_members);
        await Singleton(_members);
        await EndInOrder();
    }

    /// <summary>Waits until the singleton and all sharded entities have answered these members.</summary>
    /// <returns>The member with the singleton.</returns>
    private async Task<ClusterMember> Singleton(ClusterMember[] members)
    {
        var answers = await Task.WhenAll(members.Select(m => m.Node.DoAsync("check")));
        var home = Assert.Single(answers.Select(answer => (string)answer["singleton"]!).Distinct());
        return _members.Single(m => m.Node.Name == home);
    }

    private async Task EndInOrder()
    {
        string[] before = [.. _members.Select(m => m.Node.Process.Errors)];
        foreach (var member in _members)
        {
            var hasEnded = await member.Node.Process.EndAsync(ControlledNode.TimeLimit);
            Assert.True(hasEnded, $"{member.Node.Name} did not end by itself: {member.Node.Process.Errors}");
        }
        Assert.Equal(before, _members.Select(m => m.Node.Process.Errors));
    }
}
