using System.Collections.Concurrent;
using ActorUdp.Endpoints;
using ActorUdp.TestKit.Disks;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit;

public sealed partial class SimulatedNetwork
{
    private readonly ConcurrentDictionary<string, SimulatedDisk> _disks = new(StringComparer.OrdinalIgnoreCase);
    private readonly ConcurrentQueue<NodeDisk> _mounts = [];

    /// <summary>Returns the disk of a node, also before the node exists.</summary>
    /// <remarks>
    /// If no node ever gets that name, the end of the network fails, because the disk's faults have hit nothing.
    /// </remarks>
    /// <param name="name">The node's name.</param>
    /// <exception cref="InvalidOperationException">The network uses real time.</exception>
    /// <exception cref="ArgumentException">The name can't be used as a host name.</exception>
    public SimulatedDisk DiskOf(string name)
    {
        _ = Virtual(nameof(DiskOf));
        ThrowIfBadName(name);
        return _disks.GetOrAdd(name, _ => new());
    }

    /// <summary>In virtual time, the streams of a system use the node's turns and its disk.</summary>
    private TransportEnvironment WithStreams(TransportEnvironment environment, ActorSystem system, string name)
    {
        if (_time is not VirtualTime time)
            return environment;
        DiskOf(name).IsAccountedFor = true;
        var disk = new NodeDisk(DiskOf(name), time.Clock);
        _mounts.Enqueue(disk);
        return environment with { Disk = disk, StreamThreads = new StreamTurns(time, system) };
    }

    private static void AttachStreams(SimulatedNode node)
    {
        if (TransportEnvironment.Of(node.System) is not { StreamThreads: StreamTurns turns, Disk: NodeDisk disk })
            return;
        turns.Process = node.Process;

        // A host also ends by an unhandled exception. The system then closes its files.
        node.Process!.Ending += disk.Unmount;
    }

    /// <summary>Call while no actor runs.</summary>
    private static void CrashDisk(SimulatedNode node) => (TransportEnvironment.Of(node.System).Disk as NodeDisk)?.Crash();

    private InvalidOperationException? TakeUnusedDisk()
    {
        // The start of a host may have failed before it used its disk.
        var unused = _disks.Where(disk => !disk.Value.IsAccountedFor)
            .ExceptBy(_hosts.Select(host => host.Name), disk => disk.Key, StringComparer.OrdinalIgnoreCase)
            .ToList();
        if (unused is [])
            return null;
        unused.ForEach(disk => disk.Value.IsAccountedFor = true);
        var calls = string.Join(", ", unused.Select(disk => $"DiskOf(\"{disk.Key}\")").Order(StringComparer.Ordinal));
        var names = string.Join(", ", Nodes.Select(node => node.Name));
        return new($"The test has used {calls}, but no node has had that name. The nodes are: {names}.");
    }

    private void ReleaseDisks()
    {
        while (_mounts.TryDequeue(out var mount))
            mount.Unmount();
        foreach (var disk in _disks.Values)
            disk.DeleteFolder();
    }
}
