using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Checks;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Targets;

/// <summary>
/// Thousands of small STREAM frames at regular distances, in ascending or descending order. The cost of a frame must not depend
/// on the number of earlier ones. The input consists of seven bytes for each series: channel and size of the datagrams, offset of
/// the first frame (u16, in units of 16 bytes), distance (i16), and number of frames (u16).
/// </summary>
internal static class HolesTarget
{
    private const int SeriesLength = 7;
    private const int MaximumFrames = 32 << 10;
    private const ulong LocalId = 0x1001;

    private static readonly ProtocolSettings _settings =
        new() { OrdinaryLanes = 1, InitialWindow = 1 << 20, MaximumWindow = 1 << 20 };
    private static readonly LocalIdentity _identity = new(22, "c", "listener", "");
    private static readonly HelloInfo _dialer = new(11, 0x2001, "c", "dialer", "", 1);
    private static readonly MonotonicNanos _now = new(MonotonicNanos.PerSecond);

    // The memory is for chunks of the whole windows. The lists of gaps are much smaller.
    public static FuzzTarget Target { get; } = new("holes", Generate, Run, 2L * _settings.LaneCount * _settings.MaximumWindow)
    {
        MaximumLength = 8 * SeriesLength,
        TimeBound = TimeSpan.FromMilliseconds(40),
    };

    private static byte[] Generate(Random random) => [.. Enumerable.Range(0, random.Between(1, 8)).SelectMany(_ => (byte[])
    [
        .. random.Bytes(3), .. BitConverter.GetBytes((short)random.Between(-9, 9)),
        .. BitConverter.GetBytes((ushort)(1 << random.Next(16)))
    ])];

    private static void Run(byte[] input, FuzzTrail trail)
    {
        var connection = new InboundConnection(_settings, _identity, _dialer, LocalId, new ResetToken(1, 2), _now);
        var buffer = new byte[Datagram.MaximumSize];
        (var number, var left) = (0UL, MaximumFrames);
        trail.Ready();
        for (var reader = new SpanReader(input); reader.Rest.Length >= SeriesLength && left > 0;)
        {
            (var first, var offset, var distance) = (reader.ReadByte(), reader.ReadUInt16() * 16, (short)reader.ReadUInt16());
            var channel = (byte)((first & 0x7F) % _settings.LaneCount);
            for (var end = Math.Max(0, left - reader.ReadUInt16()); left > end;)
            {
                var writer = new DatagramWriter(
                    buffer.AsSpan(0, first < 0x80 ? _settings.DatagramSize : buffer.Length), LocalId, ++number);
                for (; left > end && writer.TryStream(channel, (ulong)offset, 1, out var data); left--)
                {
                    data[0] = 0; // an empty message
                    offset = (offset + distance) & (_settings.InitialWindow - 1);
                }
                trail.Count(connection.OnDatagram(new(buffer.AsSpan(0, writer.Finish()), _now)));
            }
            while (connection.PollMessage(out _))
            {
            }
            MemoryBounds.Check(connection, _settings, "holes");
            trail.See(1, FuzzTrail.Magnitude(connection.HolesRemembered));
        }
    }
}
