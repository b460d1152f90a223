using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>
/// A member of a cluster is stopped by SIGSTOP, like a suspended virtual machine. The others remove it. When it continues, it
/// notices this and ends.
/// </summary>
public sealed class LostMemberSpec : IDisposable
{
    private static readonly TimeSpan _stop = TimeSpan.FromSeconds(20);

    private readonly ClusterMember[] _members =
        [.. new[] { "a", "b", "c" }.Select(name => new ClusterMember(name, hasRelay: false))];

    public void Dispose()
    {
        foreach (var member in _members)
            member.Dispose();
    }

    [UnixFact]
    [Trait("Runs", "Audit")]
    public async Task A_member_that_is_stopped_for_20_seconds_is_replaced()
    {
        var others = _members[..2];
        var lost = _members[2];
        await _members[0].Start(seed: null);
        await Task.WhenAll(_members[1..].Select(member => member.Start(_members[0])));
        await ClusterMember.AllUp(_members);

        lost.Node.Process.Pause();
        var stopped = Task.Delay(_stop);
        await Task.WhenAll(others.Select(member => member.Node.SeesAsync("MemberRemoved", lost.Node)));
        await stopped;
        lost.Node.Process.Resume();
        await lost.Node.SeesAsync("Terminated");
        Assert.True(await lost.Node.Process.EndAsync(ControlledNode.TimeLimit), "the stopped member did not end by itself");

        await lost.StartAgain(_members[0]);
        await ClusterMember.AllUp(_members);
    }
}
