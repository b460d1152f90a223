using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// For whom records have begun to wait in an overflow queue, since it was last empty. Owned by the sender's turn.
/// </summary>
internal sealed class WaitingProcesses
{
    // Lanes are bits. Two lanes may share one.
    private readonly Dictionary<PeerProcess, (long Since, ulong Lanes)> _processes = [];
    private readonly Dictionary<PeerProcess, ProcessWay> _ways = [];
    private ulong _addressLanes;

    public int Count => _processes.Count;

    /// <summary>Whether records only name the address.</summary>
    public bool HasAddress => _addressLanes != 0;

    public IEnumerable<(PeerProcess PeerProcess, long Since)> Waiting =>
        _processes.Select(entry => (entry.Key, entry.Value.Since));

    /// <param name="process">The process that a record is for; null if it only names the address.</param>
    /// <param name="lane">Its lane.</param>
    /// <param name="since">When it began to wait.</param>
    public void Add(PeerProcess? process, int lane, long since)
    {
        var lanes = lane == LaneChoice.AllLanes ? ulong.MaxValue : 1UL << lane;
        if (process is null)
        {
            _addressLanes |= lanes;
        }
        else
        {
            _processes[process] = _processes.TryGetValue(process, out var known)
                ? (known.Since, known.Lanes | lanes)
                : (since, lanes);
        }
    }

    /// <summary>Notes the way to each process, before records leave the queue.</summary>
    public void Decide(Func<PeerProcess, ProcessWay> wayOf)
    {
        foreach (var process in _processes.Keys)
            _ways[process] = wayOf(process);
    }

    /// <summary>The last decision for a process. Records for the address need none.</summary>
    public ProcessWay WayOf(PeerProcess? process) =>
        process is null ? ProcessWay.Address : _ways.GetValueOrDefault(process, ProcessWay.Wait);

    public long? SinceOf(PeerProcess process) => _processes.TryGetValue(process, out var known) ? known.Since : null;

    /// <summary>Whether an actor of the application may get records of both kinds.</summary>
    public bool SharesLaneWithAddress(PeerProcess process) =>
        (_processes.GetValueOrDefault(process).Lanes & _addressLanes & ~(1UL << LaneIds.Control)) != 0;

    /// <summary>The records for some processes have left. Null stands for the address.</summary>
    public void Remove(Func<PeerProcess?, bool> includes)
    {
        if (includes(null))
            _addressLanes = 0;
        foreach (var process in _processes.Keys)
        {
            if (!includes(process))
                continue;
            _processes.Remove(process);
            _ways.Remove(process);
        }
    }
}
