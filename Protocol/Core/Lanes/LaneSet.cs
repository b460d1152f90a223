using System.Numerics;

namespace ActorUdp.Protocol;

/// <summary>
/// Some of the ordinary lanes, counted from 0. Most lanes are idle, and work for each datagram must not visit them.
/// </summary>
internal struct LaneSet
{
    private ulong _bits;

    public readonly bool IsEmpty => _bits == 0;

    public readonly bool Contains(int lane) => (_bits & (1UL << lane)) != 0;

    public void Add(int lane) => _bits |= 1UL << lane;

    public void Remove(int lane) => _bits &= ~(1UL << lane);

    /// <summary>The lanes in rising order, beginning with <paramref name="first"/> and wrapping around.</summary>
    public readonly Enumerator From(int first) => new(BitOperations.RotateRight(_bits, first), first);

    public readonly Enumerator GetEnumerator() => From(0);

    public struct Enumerator(ulong rotated, int first)
    {
        private const int LastLane = 63;

        private ulong _rest = rotated;

        public int Current { get; private set; }

        public readonly Enumerator GetEnumerator() => this;

        public bool MoveNext()
        {
            if (_rest == 0)
                return false;
            Current = (BitOperations.TrailingZeroCount(_rest) + first) & LastLane;
            _rest &= _rest - 1;
            return true;
        }
    }
}
