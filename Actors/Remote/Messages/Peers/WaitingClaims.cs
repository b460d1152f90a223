using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// For whom records have begun to wait in an overflow queue, since it was last empty. Owned by the sender's turn.
/// </summary>
internal sealed class WaitingClaims
{
    // Lanes are bits. Two lanes may share one.
    private readonly Dictionary<Claimant, (long Since, ulong Lanes)> _claimants = [];
    private readonly Dictionary<Claimant, ClaimWay> _ways = [];
    private ulong _addressLanes;

    public int Count => _claimants.Count;

    /// <summary>Whether records only name the address.</summary>
    public bool HasAddress => _addressLanes != 0;

    public IEnumerable<(Claimant Claimant, long Since)> Waiting => _claimants.Select(entry => (entry.Key, entry.Value.Since));

    /// <param name="claimant">The process that a record is for; null if it only names the address.</param>
    /// <param name="lane">Its lane.</param>
    /// <param name="since">When it began to wait.</param>
    public void Add(Claimant? claimant, int lane, long since)
    {
        if (claimant is null)
            _addressLanes |= 1UL << lane;
        else
            _claimants[claimant] = _claimants.TryGetValue(claimant, out var known) ? (known.Since, known.Lanes | (1UL << lane)) : (since, 1UL << lane);
    }

    /// <summary>Notes the way to each process, before records leave the queue.</summary>
    public void Decide(Func<Claimant, ClaimWay> wayOf)
    {
        foreach (var claimant in _claimants.Keys)
            _ways[claimant] = wayOf(claimant);
    }

    /// <summary>The last decision for a process. Records for the address need none.</summary>
    public ClaimWay WayOf(Claimant? claimant) => claimant is null ? ClaimWay.Address : _ways.GetValueOrDefault(claimant, ClaimWay.Wait);

    public long? SinceOf(Claimant claimant) => _claimants.TryGetValue(claimant, out var known) ? known.Since : null;

    /// <summary>Whether an actor of the application may get records of both kinds.</summary>
    public bool SharesLaneWithAddress(Claimant claimant) =>
        (_claimants.GetValueOrDefault(claimant).Lanes & _addressLanes & ~(1UL << LaneIds.Control)) != 0;

    /// <summary>The records for some processes have left. Null stands for the address.</summary>
    public void Remove(Func<Claimant?, bool> includes)
    {
        if (includes(null))
            _addressLanes = 0;
        foreach (var claimant in _claimants.Keys)
        {
            if (!includes(claimant))
                continue;
            _claimants.Remove(claimant);
            _ways.Remove(claimant);
        }
    }
}
