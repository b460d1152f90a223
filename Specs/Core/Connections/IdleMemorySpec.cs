using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Connections;

/// <summary>An idle connection releases the memory that it used while it was busy.</summary>
[Collection(nameof(IdleMemorySpec))]
[CollectionDefinition(nameof(IdleMemorySpec), DisableParallelization = true)]
public class IdleMemorySpec
{
    private const int Peers = 64;

    /// <summary>The buffers of the test connection.</summary>
    private const int TestBuffers = 65_536 + 2_048;

    [Fact]
    public void Both_ends_of_an_idle_connection_use_little_memory_after_a_busy_time()
    {
        // The first run fills the shared pools.
        IdlePeers();
        var before = Held();
        var peers = IdlePeers();
        var each = (Held() - before) / Peers - TestBuffers;
        GC.KeepAlive(peers);
        Assert.True(each <= 16 << 10, $"{each} bytes for each peer");
    }

    /// <summary>
    /// The memory in use after the pools have released unused buffers. They do so in finalizers after full collections.
    /// </summary>
    private static long Held()
    {
        for (var i = 0; i < 3; i++)
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }
        return GC.GetTotalMemory(forceFullCollection: true);
    }

    private static Wired[] IdlePeers()
    {
        var peers = Enumerable.Range(0, Peers).Select(_ => Busy()).ToArray();
        foreach (var peer in peers)
            Idle(peer);
        return peers;
    }

    private static Wired Busy()
    {
        var wired = new Wired().Connected();
        for (var i = 0; i < 20; i++)
        {
            wired.Send(LaneIds.Bulk, 100_000);
            wired.Send(LaneIds.FirstOrdinary, 100);
            wired.Send(LaneIds.Control, 100);
            wired.Exchange();
        }
        Assert.True(wired.Outbound.IsDrained);
        return wired;
    }

    private static void Idle(Wired wired)
    {
        for (var i = 0; i < 8; i++)
        {
            wired.Pass(TimeSpan.FromSeconds(1));
            wired.Outbound.OnTimeout(wired.Now);
            wired.Exchange();
        }
    }
}
