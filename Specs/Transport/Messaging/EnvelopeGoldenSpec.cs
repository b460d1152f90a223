using Envelope = ActorUdp.Messaging.Envelope;

namespace ActorUdp.Specs.Transport.Messaging;

/// <summary>The files in Golden/ contain the bytes of each kind of envelope.</summary>
public sealed class EnvelopeGoldenSpec
{
    private static readonly Dictionary<string, Func<byte[]>> _writers = new()
    {
        ["envelope-full"] = () => Message(0, Envelope.Heading("orders", null)),
        ["envelope-numbering"] = () => Message(300, Envelope.Heading("orders", "bills")),
        ["envelope-numbered"] = () => Message(5, []),
    };

    public static TheoryData<string> Names => [.. _writers.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Writers_make_the_golden_bytes(string name) =>
        Assert.Equal(Convert.ToHexString(GoldenFile.Load<EnvelopeGoldenSpec>(name).Bytes), Convert.ToHexString(_writers[name]()));

    [Theory]
    [MemberData(nameof(Names))]
    public void Readers_understand_the_golden_bytes(string name)
    {
        var golden = GoldenFile.Load<EnvelopeGoldenSpec>(name);
        Assert.Equal(golden.Reads, Describe(golden.Bytes));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Truncated_golden_bytes_are_read_differently(string name)
    {
        var golden = GoldenFile.Load<EnvelopeGoldenSpec>(name);
        for (var length = 0; length < golden.Bytes.Length; length++)
            Assert.NotEqual(golden.Reads, Describe(golden.Bytes[..length]));
    }

    [Fact]
    public void Every_golden_file_has_a_writer() =>
        Assert.Equal(_writers.Keys.Order(), GoldenFile.NamesOf<EnvelopeGoldenSpec>().Order());

    private static byte[] Message(int number, byte[] heading)
    {
        var envelope = new byte[Envelope.MaximumLength];
        return [.. envelope[..Envelope.Write(envelope, number, heading)], 0xCA, 0xFE];
    }

    private static string[] Describe(byte[] message)
    {
        if (!Envelope.TryRead(message, out var number, out var heading, out var payload))
            return ["invalid"];
        Envelope.Split(heading, out var recipient, out var replyTo);
        var names = heading.IsEmpty ? "" : $"to=\"{WireText.Decode(recipient)}\" replyTo=\"{WireText.Decode(replyTo)}\" ";
        return [$"{names}number={number}", Convert.ToHexStringLower(payload)];
    }
}
