using System.Diagnostics;
using System.Globalization;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Connections;

/// <summary>An idle connection releases the memory that it used while it was busy.</summary>
public class IdleMemorySpec
{
    private const int Peers = 64;

    /// <summary>The buffers of the test connection.</summary>
    private const int TestBuffers = 65_536 + 2_048;

    [Fact]
    public async Task Both_ends_of_an_idle_connection_use_little_memory_after_a_busy_time()
    {
        // The heap of this process also changes by what the test runner and the other specs keep or release.
        var measured = await Process.RunAndCaptureTextAsync("dotnet", [typeof(IdleMemorySpec).Assembly.Location]);

        Assert.Equal("", measured.StandardError);
        var each = long.Parse(measured.StandardOutput, CultureInfo.InvariantCulture);
        Assert.True(each is > 0 and <= 16 << 10, $"{each} bytes for each peer");
    }

    /// <summary>The program of this assembly. It prints the bytes for each peer.</summary>
    internal static void Main()
    {
        // The first run fills the shared pools.
        IdlePeers();
        var before = Held();
        var peers = IdlePeers();
        var each = (Held() - before) / Peers - TestBuffers;
        GC.KeepAlive(peers);
        Console.Write(each);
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

        // GetTotalMemory would also count the 8 KiB that a thread reserves for its next objects.
        GC.Collect();
        return GC.GetGCMemoryInfo(GCKind.FullBlocking).PromotedBytes;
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
