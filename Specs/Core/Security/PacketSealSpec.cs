using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Wire;

namespace ActorUdp.Specs.Core.Security;

public class PacketSealSpec
{
    private const long Second = MonotonicNanos.PerSecond;
    private readonly PacketSeal _dialer = Frames.NewSeal(isDialer: true, datagramsPerKey: 1);
    private readonly PacketSeal _listener = Frames.NewSeal(isDialer: false);
    private ulong _number;

    [Fact]
    public void A_packet_number_is_sealed_once()
    {
        Frames.Protected(_dialer, 1, 5, (ref w) => w.TryPing());
        Assert.Throws<ProtocolInvariantException>(() => Frames.Protected(_dialer, 1, 5, (ref w) => w.TryPadding(1)));
        Assert.Throws<ProtocolInvariantException>(() => Frames.Protected(_dialer, 1, 4, (ref w) => w.TryPing()));
        Assert.NotEmpty(Frames.Protected(_dialer, 1, 6, (ref w) => w.TryPing()));
    }

    [Fact]
    public void Any_change_of_a_datagram_is_detected()
    {
        var genuine = Sealed(_dialer);
        for (var bit = 0; bit < 8 * genuine.Length; bit++)
        {
            var changed = genuine.ToArray();
            changed[bit / 8] ^= (byte)(1 << bit % 8);
            Assert.NotEqual(Verdict.Ok, Open(_listener, changed));
        }
        for (var length = 0; length < genuine.Length; length++)
            Assert.NotEqual(Verdict.Ok, Open(_listener, genuine[..length]));
        Assert.NotEqual(Verdict.Ok, Open(_listener, [.. genuine, 0]));
        // The listener doesn't accept its own datagrams either.
        Assert.Equal(Verdict.BadSeal, Open(_listener, Sealed(_listener)));
        Assert.Equal(0, _listener.Updates);
        Assert.Equal(Verdict.Ok, Open(_listener, genuine));
    }

    [Fact]
    public void The_keys_change_at_both_ends_when_the_listener_has_answered()
    {
        for (var update = 1; update <= 5; update++)
        {
            Assert.Equal(Verdict.Ok, Open(_listener, Sealed(_dialer)));
            _dialer.Renew(0);
            Assert.Equal(update - 1, _dialer.Updates);
            Assert.Equal(Verdict.Ok, Open(_dialer, Sealed(_listener)));
            _dialer.Renew(0);
            Assert.Equal(update, _dialer.Updates);
        }
        Assert.Equal(4, _listener.Updates);
    }

    [Fact]
    public void A_key_is_replaced_after_an_hour_too()
    {
        var dialer = Frames.NewSeal(isDialer: true);
        Assert.Equal(Verdict.Ok, Open(dialer, Sealed(_listener)));
        dialer.Renew(3_599 * Second);
        Assert.Equal(0, dialer.Updates);
        dialer.Renew(3_600 * Second);
        Assert.Equal(1, dialer.Updates);
    }

    [Fact]
    public void Late_datagrams_with_the_previous_keys_are_valid_for_three_seconds()
    {
        Converse();
        byte[][] late = [Sealed(_dialer), Sealed(_dialer)];
        _dialer.Renew(0);
        Assert.Equal(Verdict.Ok, Open(_listener, Sealed(_dialer), now: Second));
        Assert.Equal(1, _listener.Updates);
        Assert.Equal(Verdict.Ok, Open(_listener, late[0], now: 4 * Second - 1));
        Assert.Equal(Verdict.BadSeal, Open(_listener, late[1], now: 4 * Second));
        Assert.Equal(Verdict.Ok, Open(_listener, Sealed(_dialer), now: 4 * Second));
    }

    [Fact]
    public void A_late_datagram_does_not_confirm_keys_that_the_listener_has_not_seen()
    {
        Assert.Equal(Verdict.Ok, Open(_listener, Sealed(_dialer)));
        var late = Sealed(_listener);
        Converse();
        _dialer.Renew(0);
        Converse();
        _dialer.Renew(0);
        Assert.Equal(2, _dialer.Updates);
        // It has the keys before the last ones, and therefore the same phase as the next ones.
        Assert.Equal(Verdict.Ok, Open(_dialer, late));
        Sealed(_dialer);
        _dialer.Renew(0);
        Assert.Equal(2, _dialer.Updates);
        Converse();
    }

    [Fact]
    public void A_listener_refuses_a_second_update_until_it_has_answered_the_first()
    {
        byte[] secret = [.. Enumerable.Range(0, 64).Select(i => (byte)i)];
        var first = SealKeys.First(secret, "dialer", key => new FrameworkCipher(key)).Next();
        Converse();
        Assert.Equal(Verdict.Ok, Open(_listener, SealedWith(first, phase: 1)));
        var second = SealedWith(first.Next(), phase: 0);
        Assert.Equal(Verdict.BadSeal, Open(_listener, second));
        Assert.Equal(1, _listener.Updates);
        Sealed(_listener);
        Assert.Equal(Verdict.Ok, Open(_listener, second));
        Assert.Equal(2, _listener.Updates);
    }

    [Fact]
    public void A_dialer_reads_each_datagram_once()
    {
        var early = Sealed(_listener);
        var late = Sealed(_listener);
        Assert.Equal(Verdict.Ok, Open(_dialer, late));
        Assert.Equal(Verdict.Duplicate, Open(_dialer, late));
        Assert.Equal(Verdict.Ok, Open(_dialer, early));
        Assert.Equal(Verdict.Duplicate, Open(_dialer, early));
    }

    /// <summary>Both ends always have a common key, even if the network loses, reorders or duplicates datagrams.</summary>
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Keys_can_be_updated_under_loss_reordering_and_duplication(int seed)
    {
        var random = new Random(seed);
        var waiting = new List<(byte[] Datagram, PacketSeal Target)>();
        for (var i = 0; i < 20_000; i++)
        {
            _dialer.Renew(i);
            var isFromDialer = random.Next(2) == 0;
            waiting.Add((Sealed(isFromDialer ? _dialer : _listener), isFromDialer ? _listener : _dialer));
            while (waiting.Count > random.Next(12))
            {
                var chosen = random.Next(waiting.Count);
                var (datagram, target) = waiting[chosen];
                if (random.Next(4) > 0)
                    waiting.RemoveAt(chosen);
                if (random.Next(3) > 0)
                    Open(target, datagram, i);
            }
            if (i % 100 == 0)
                Converse(i);
        }
        Assert.InRange(_dialer.Updates, 1_000, 20_000);
        Assert.InRange(_dialer.Updates - _listener.Updates, 0, 1);
    }

    private void Converse(long now = 0)
    {
        Assert.Equal(Verdict.Ok, Open(_listener, Sealed(_dialer), now));
        Assert.Equal(Verdict.Ok, Open(_dialer, Sealed(_listener), now));
    }

    private byte[] Sealed(PacketSeal sender) => Frames.Protected(sender, 1, ++_number, (ref w) => w.TryPing());

    private byte[] SealedWith(SealKeys keys, byte phase)
    {
        var datagram = new byte[60];
        new PacketHeader(PacketType.Sealed, 1, ++_number).Write(datagram);
        datagram[PacketHeader.FlagsOffset] = phase;
        keys.Seal(datagram, _number);
        return datagram;
    }

    private static Verdict Open(PacketSeal target, byte[] datagram, long now = 0) => target.Open(datagram, now, out _, out _);
}
