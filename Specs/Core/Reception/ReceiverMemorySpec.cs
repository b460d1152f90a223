using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Specs.Core.Reception;

/// <summary>More lanes or many small frames don't increase the memory that a dialer can occupy at a listener.</summary>
public class ReceiverMemorySpec
{
    private const int Chunk = 16 << 10;
    private const ulong Id = 1_001;

    private static readonly MonotonicNanos _now = new(MonotonicNanos.PerSecond);

    private readonly ProtocolSettings _settings =
        ProtocolSettings.Default with { InitialWindow = 256 << 10, MaximumWindow = 256 << 10 };
    private readonly byte[] _buffer = new byte[Datagram.MaximumSize];
    private ulong _number;

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(64)]
    public void One_byte_in_every_chunk_uses_no_more_memory_than_the_listeners_own_number_of_lanes(int lanes)
    {
        var inbound = Accept(lanes);
        var window = InitialWindowOf(inbound);
        var channels = LaneIds.FirstOrdinary + lanes;
        for (var channel = 0; channel < channels; channel++)
        {
            var writer = new DatagramWriter(_buffer, Id, ++_number);
            for (var end = Chunk; end <= window; end += Chunk)
                Write(ref writer, channel, end - 1);
            Assert.Equal(Verdict.Ok, inbound.OnDatagram(new(_buffer.AsSpan(0, writer.Finish()), _now)));
        }
        Assert.InRange(inbound.BytesHeld, 1, (_settings.LaneCount * (long)_settings.MaximumWindow) + (channels * Chunk));
    }

    [Fact]
    public void The_window_has_its_configured_size_unless_the_dialer_uses_more_lanes()
    {
        Assert.Equal(256 << 10, InitialWindowOf(Accept(1)));
        Assert.Equal(256 << 10, InitialWindowOf(Accept(4)));
        Assert.Equal(144 << 10, InitialWindowOf(Accept(8)));
        Assert.Equal(16 << 10, InitialWindowOf(Accept(64)));
    }

    [Fact]
    public void One_datagram_can_not_exceed_the_limit_of_holes()
    {
        var inbound = Accept(1);
        var writer = new DatagramWriter(_buffer, Id, ++_number);
        for (var i = 0; i <= LaneReassembly.MaximumHoles; i++)
            Write(ref writer, 0, 2 * i + 1);
        Assert.Equal(Verdict.TooManyHoles, inbound.OnDatagram(new(_buffer.AsSpan(0, writer.Finish()), _now)));
        Assert.Equal(0, inbound.HolesRemembered);
    }

    private static void Write(ref DatagramWriter writer, int channel, int offset)
    {
        Assert.True(writer.TryStream((byte)channel, (ulong)offset, 1, out var data));
        data[0] = 0;
    }

    private InboundConnection Accept(int lanes) => new(
        _settings, new LocalIdentity(22, "c", "listener", ""),
        new HelloInfo(11, 2_001, "c", "dialer", "", lanes), Id, new ResetToken(1, 2), _now);

    private int InitialWindowOf(InboundConnection inbound)
    {
        Assert.Equal(Verdict.Ok, Datagram.Open(_buffer.AsSpan(0, inbound.WriteWelcome(_buffer)), out _, out var body));
        Assert.Equal(Verdict.Ok, WelcomeMessage.Read(body, out var welcome));
        return (int)welcome.InitialWindow;
    }
}
