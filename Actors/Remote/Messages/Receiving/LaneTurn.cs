using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// A lane's share of its node's <see cref="SerializerTurn"/>. The lane keeps the turn for several messages, because passing it on
/// takes longer than most serializers. Owned by the lane, except for <see cref="IsGranted"/>.
/// </summary>
/// <param name="lanes">All lanes that deserialize the node's messages.</param>
/// <param name="schedule">Runs the lane soon.</param>
/// <param name="isControl">Whether heartbeats wait with the lane.</param>
internal sealed class LaneTurn(ReadingLanes lanes, Action schedule, bool isControl)
{
    private bool _isTaken;
    private long _takenAt;

    /// <summary>Whether the turn is this lane's, so that no other one continues before it runs.</summary>
    public bool IsGranted => lanes.IsOwner(schedule);

    /// <summary>Called for each message. If it fails, the lane is scheduled when it has got the turn.</summary>
    public bool TryTake()
    {
        if (lanes.IsWanted && Environment.TickCount64 - _takenAt >= DeliveryExecutor.MaximumTurn)
            Release();
        if (_isTaken)
            return true;
        _isTaken = lanes.TryEnter(schedule, isUrgent: isControl);
        _takenAt = Environment.TickCount64;
        return _isTaken;
    }

    /// <summary>Gives the turn back if the lane has taken it. Called before the lane leaves its thread.</summary>
    public void Release()
    {
        if (!_isTaken)
            return;
        _isTaken = false;
        lanes.Exit();
    }
}
