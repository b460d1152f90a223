using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Envelope = ActorUdp.Messaging.Envelope;

namespace ActorUdp.Specs.Transport.Messaging;

public sealed class EnvelopeSpec
{
    private static readonly Gen<byte[]> _bytes =
        Gen.Choose(0, 300).SelectMany(n => Gen.Choose(0, 255).Select(i => (byte)i).ArrayOf(n));

    private static readonly Gen<string> _name = Gen.Elements("a", "ä€😀", new string('x', 255));

    [Theory]
    [InlineData("000161" + "00", true)]
    [InlineData("030161" + "00", true)]
    [InlineData("030161" + "0162", true)]
    [InlineData("02", true)]
    [InlineData("47fe", true)] // 2 x 1023
    [InlineData("47ff0161" + "00", true)]
    [InlineData("", false)]
    [InlineData("00", false)]
    [InlineData("01" + "016100", false)] // assigns number 0
    [InlineData("4800", false)] // 2 x 1024
    [InlineData("4801016100", false)]
    [InlineData("4002", false)] // longer than necessary
    [InlineData("40", false)]
    [InlineData("000000", false)] // no recipient
    [InlineData("000161", false)]
    [InlineData("000261", false)]
    [InlineData("0001610262", false)]
    [InlineData("0001ff00", false)] // not UTF-8
    [InlineData("00016101ff", false)]
    [InlineData("80016100", false)] // reserved for ActorUdp.Remote
    [InlineData("80000002", false)]
    [InlineData("ff", false)]
    public void Only_valid_envelopes_are_read(string hex, bool isValid)
    {
        Assert.Equal(isValid, Envelope.TryRead(Convert.FromHexString(hex), out var number, out var heading, out _));
        Assert.True(isValid || (number == 0 && heading.IsEmpty));
    }

    [Fact]
    public void Every_full_envelope_can_be_read() => Check(
        from number in Gen.Choose(0, Envelope.MaximumNumber)
        from recipient in _name
        from replyTo in Gen.OneOf(_name, Gen.Constant(""))
        from payload in _bytes
        select (number, recipient, replyTo, payload),
        c =>
        {
            var heading = Envelope.Heading(c.recipient, c.replyTo.Length == 0 ? null : c.replyTo);
            Envelope.Split(heading, out var recipient, out var replyTo);
            return ComesBack(c.number, heading, c.payload)
                && Encoding.UTF8.GetString(recipient) == c.recipient && Encoding.UTF8.GetString(replyTo) == c.replyTo;
        });

    [Fact]
    public void Every_numbered_envelope_can_be_read() => Check(
        from number in Gen.Choose(1, Envelope.MaximumNumber)
        from payload in _bytes
        select (number, payload),
        c => ComesBack(c.number, [], c.payload));

    [Fact]
    [Trait("Category", "Slow")]
    public void Random_bytes_cause_no_exception() =>
        Check(_bytes, bytes => !Envelope.TryRead(bytes, out _, out _, out var payload) || payload.Length < bytes.Length);

    [Theory]
    [InlineData("", null)]
    [InlineData("a", "")]
    public void A_name_is_not_empty(string recipient, string? replyTo) =>
        Assert.Throws<ArgumentException>(() => Envelope.Heading(recipient, replyTo));

    [Fact]
    public void A_name_has_at_most_255_bytes()
    {
        string tooLong = new('ä', 128);

        Assert.Throws<ArgumentException>(() => Envelope.Heading(tooLong, null));
        Assert.Throws<ArgumentException>(() => Envelope.Heading("a", tooLong));
    }

    private static void Check<T>(Gen<T> values, Func<T, bool> holds) =>
        Prop.ForAll(values.ToArbitrary(), holds)
            .Check(FsCheck.Config.QuickThrowOnFailure.WithReplay(SpecSeed.Value, SpecSeed.Gamma).WithMaxTest(1_000));

    private static bool ComesBack(int number, byte[] heading, byte[] payload)
    {
        var envelope = new byte[Envelope.MaximumLength];
        byte[] message = [.. envelope[..Envelope.Write(envelope, number, heading)], .. payload];
        return Envelope.TryRead(message, out var readNumber, out var readHeading, out var readPayload)
            && readNumber == number && readHeading.SequenceEqual(heading) && readPayload.SequenceEqual(payload);
    }
}
