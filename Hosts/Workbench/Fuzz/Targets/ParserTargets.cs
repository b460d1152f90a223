using System.Text;
using ActorUdp.Cli.Lines;
using ActorUdp.Messaging;
using ActorUdp.Protocol.Wire;
using ActorUdp.Streams;
using ActorUdp.Workbench.Fuzz.Datagrams;
using ActorUdp.Workbench.Fuzz.Engine;
using K4os.Compression.LZ4;
using static ActorUdp.Workbench.Fuzz.Engine.FuzzTrail;
using Envelope = ActorUdp.Messaging.Envelope;

namespace ActorUdp.Workbench.Fuzz.Targets;

/// <summary>Parsers without state. What they accept must be the same when it is written again.</summary>
internal static class ParserTargets
{
    private const int MaximumPayload = 256 << 10;
    private const byte Untouched = 0xA5;

    private static readonly string _folder = Path.GetFullPath("/received");

    private static readonly string[] _addresses =
        [
            "127.0.0.1:9000", "udp://host:1", "[::1]:65535", "[fe80::1%eth0]:5",
            "peer-0123456789abcdef:0", "a:b:1", "host:99999", ":1", "udp://", "[]:1", "ß:1",
        ];

    private static readonly string[] _names =
    [
        "a.txt", "..", ".", "../x", "a/b", "/etc/passwd", "C:\\x", "a\\b", ".hidden", "con", "NUL.txt", "COM1", "x.", "y ", "a:b",
        "straße", "𝄞", "\u0000", "a\nb", ".a.00112233445566778899aabbccddeeff.part",
    ];

    public static FuzzTarget[] All =>
    [
        Row("envelope", NewEnvelope, ReadEnvelope, memory: 0, length: 1_024),
        Row("compressed", NewCompressed, Decompress, memory: 0, length: 2_048),
        Row("file-name", NewFileName, CheckFileName, memory: 32 << 10, length: 600),
        Row("line", NewLine, ReadLine, memory: 1_024, length: 512),
        Row("address", NewAddress, ReadAddress, memory: 32 << 10, length: byte.MaxValue),
        Row("handshake-fields", NewFields, ReadFields, memory: 0, length: 600),
    ];

    // The memory and the length of an input are limits in bytes.
    private static FuzzTarget Row(
        string name, Func<Random, byte[]> create, Func<byte[], FuzzTrail, bool> read, int memory, int length) =>
        new(name, create, (input, trail) => trail.Count(read(input, trail) ? "Read" : "Refused"), memory)
        {
            MaximumLength = length,
        };

    private static byte[] NewEnvelope(Random random)
    {
        var number = random.OneIn(4) ? 0 : 1 + random.Next(random.OneIn(2) ? 20 : Envelope.MaximumNumber);
        (var recipient, var replyTo) = (random.Text(), random.OneIn(2) ? [] : random.Text());
        byte[] heading =
            number == 0 || random.OneIn(2) ? [(byte)recipient.Length, .. recipient, (byte)replyTo.Length, .. replyTo] : [];
        var envelope = new byte[Envelope.MaximumLength];
        return [.. envelope[..Envelope.Write(envelope, number, heading)], .. random.Bytes(random.Next(40))];
    }

    private static bool ReadEnvelope(byte[] input, FuzzTrail trail)
    {
        var isShort = Envelope.TryReadNumber(input, out var shortNumber);
        if (!Envelope.TryRead(input, out var number, out var heading, out var payload))
        {
            Must.Hold(!isShort, "every envelope of one byte is valid");
            Must.Hold(number == 0 && heading.IsEmpty && payload.IsEmpty, "an invalid envelope has no content");
            return false;
        }
        Envelope.Split(heading, out var recipient, out var replyTo);
        trail.See(1, Magnitude(number), Magnitude(payload.Length));
        trail.See(2, Magnitude(recipient.Length), Magnitude(replyTo.Length));
        Must.Hold(input[0] < 0x80, "the first byte of an envelope is below 0x80");
        Must.Hold(
            isShort
                ? number == shortNumber && heading.IsEmpty && payload.Length == input.Length - 1
                : payload.Length < input.Length - 1,
            "both ways to read an envelope agree");
        Must.Hold(number is >= 0 and <= Envelope.MaximumNumber, "numbers have a limit");
        Must.Hold(heading.IsEmpty ? number > 0 : !recipient.IsEmpty, "a message has a recipient or the number of a heading");
        Must.Hold(WireText.IsValid(recipient) && WireText.IsValid(replyTo), "names are UTF-8");
        Span<byte> again = stackalloc byte[Envelope.MaximumLength];
        again = again[..Envelope.Write(again, number, heading)];
        Must.Hold(again.SequenceEqual(input.AsSpan(..^payload.Length)), "an envelope that is written again has the same bytes");
        return true;
    }

    // The length of a payload, and the compressed payload.
    private static byte[] NewCompressed(Random random)
    {
        // Random bytes with short repeated parts, as in text.
        var payload = random.Bytes(random.Between(1, 1_000));
        for (var at = 0; at < payload.Length; at += 40)
            payload.AsSpan(at..Math.Min(payload.Length, at + random.Next(40))).Fill((byte)random.Next(4));
        var input = new byte[VarInt.MaximumLength + LZ4Codec.MaximumOutputSize(payload.Length)];
        var start = VarInt.Write(input, (ulong)(random.OneIn(8) ? random.Between(1, MaximumPayload) : payload.Length));
        return input[..(start + LZ4Codec.Encode(payload, input.AsSpan(start)))];
    }

    private static bool Decompress(byte[] input, FuzzTrail trail)
    {
        var reader = new SpanReader(input);
        var claimed = reader.ReadVarInt();
        if (reader.Failed || !CompressedFormat.IsAllowed(Compression.Lz4, claimed, reader.Rest.Length, MaximumPayload))
            return false;
        var length = (int)claimed;
        (var payload, var compressed, var again) =
            (new byte[length + 64], new byte[LZ4Codec.MaximumOutputSize(length)], new byte[length]);
        payload.AsSpan(length).Fill(Untouched);
        trail.Ready();
        var isValid = CompressedFormat.TryDecompress(Compression.Lz4, reader.Rest, payload.AsSpan(0, length));
        trail.See(1, Magnitude(length), Magnitude(reader.Rest.Length));
        Must.Hold(!payload.AsSpan(length).ContainsAnyExcept(Untouched), "nothing is written beyond the claimed length");
        if (!isValid)
            return false;
        var written = LZ4Codec.Encode(payload.AsSpan(0, length), compressed);
        Must.Hold(
            CompressedFormat.TryDecompress(Compression.Lz4, compressed.AsSpan(0, written), again)
                && payload.AsSpan().StartsWith(again),
            "what is compressed again is the same");
        return true;
    }

    private static byte[] NewFileName(Random random)
    {
        var name = random.Text(_names);
        return random.OneIn(4) ? name : name.Splice(random.Between(0, name.Length), 0, random.Text());
    }

    // An accepted name must always refer to a file in the folder, also while the file is incomplete.
    private static bool CheckFileName(byte[] input, FuzzTrail trail)
    {
        var name = Encoding.UTF8.GetString(input);
        var partial = FileName.Partial(name, StreamFrameTarget.Id);
        Must.BeAtMost(
            Encoding.UTF8.GetByteCount(partial), FileName.MaximumBytes, "the name of an incomplete file is short enough");
        var isTaken = FileName.Fault(name, windows: false) is null;
        var faultOnWindows = FileName.Fault(name, windows: true);
        trail.See(1, Magnitude(name.Length), isTaken ? 1 : 0);
        trail.See(2, faultOnWindows?.Length ?? 0);
        Must.Hold(isTaken || faultOnWindows is not null, "what Windows takes, others take");
        if (!isTaken)
            return false;
        Must.Hold(
            name.Length > 0 && Encoding.UTF8.GetByteCount(name) <= FileName.MaximumBytes, "a name that is taken is short enough");
        var isRefusedHere = OperatingSystem.IsWindows() && faultOnWindows is not null;
        Must.Hold(isRefusedHere || IsInFolder(name), "a name that is taken names a file in the folder");
        Must.Hold(IsInFolder(partial), "an incomplete file is in the folder");
        Must.Hold(FileName.IsPartial(partial) && !FileName.IsPartial(name), "names of incomplete files are kept apart");
        Must.Hold(!name.Any(char.IsControl), "a name that is taken has no control characters");
        Must.Hold(faultOnWindows is not null || !name.AsSpan().ContainsAny("<>:\"|?*"), "Windows takes no special characters");
        return true;

        static bool IsInFolder(string file) =>
            Path.GetFullPath(Path.Combine(_folder, file)) == _folder + Path.DirectorySeparatorChar + file;
    }

    private static byte[] NewLine(Random random) =>
        LineFrame.Encode((LineFrameKind)random.Between(0, 8), random.Edge(), random.Edge(), random.Bytes(random.Next(40)));

    private static bool ReadLine(byte[] input, FuzzTrail trail)
    {
        var isFrame = LineFrame.TryDecode(input, out var frame);
        trail.See(1, (int)frame.Kind, Magnitude(input.Length));
        Must.Hold(!isFrame || Enum.IsDefined(frame.Kind), "a line frame's kind is a known one");
        Must.Hold(
            !isFrame || LineFrame.Encode(frame.Kind, frame.Stream, frame.Number, frame.Bytes.Span).SequenceEqual(input),
            "a line frame that is encoded again has the same bytes");
        return isFrame;
    }

    // Some have a field of a later version.
    private static byte[] NewFields(Random random)
    {
        var fields = HandshakeForge.Fields(random);
        var bytes = new byte[fields.Length];
        var writer = new SpanWriter(bytes);
        fields.Write(ref writer);
        byte[] later = random.OneIn(3) ? [(byte)random.Between(4, 255), 3, .. random.Bytes(3)] : [];
        return [.. bytes, .. later, .. new byte[random.Next(20)]];
    }

    private static bool ReadFields(byte[] input, FuzzTrail trail)
    {
        Must.Hold(
            (HandshakeFields.Read(input, highestVersion: 1, out _) == Verdict.Ok) != input.AsSpan().ContainsAnyExcept((byte)0),
            "version 1 has only zeros");
        var verdict = HandshakeFields.Read(input, byte.MaxValue, out var fields);
        trail.See(1, (long)verdict, Magnitude(fields.Length));
        if (verdict != Verdict.Ok)
        {
            Must.Hold(!fields.IsPresent, "invalid fields have no content");
            return false;
        }
        Must.BeAtMost(fields.Length, input.Length, "known fields are no longer than their input");
        Must.Hold(WireText.IsValid(fields.Address) && WireText.IsValid(fields.System), "names are UTF-8");
        Span<byte> written = stackalloc byte[fields.Length];
        var writer = new SpanWriter(written);
        fields.Write(ref writer);
        Must.Hold(
            writer.Position == written.Length && HandshakeFields.Read(written, byte.MaxValue, out var again) == Verdict.Ok
                && (again.Version, again.Series, again.IsOverFlow) == (fields.Version, fields.Series, fields.IsOverFlow)
                && again.Address.SequenceEqual(fields.Address) && again.System.SequenceEqual(fields.System),
            "fields that are written again read the same");
        return true;
    }

    private static byte[] NewAddress(Random random) =>
        [.. random.Text(_addresses), .. random.OneIn(2) ? random.Text(_addresses) : []];

    private static bool ReadAddress(byte[] input, FuzzTrail trail)
    {
        var text = Encoding.UTF8.GetString(input);
        if (!PeerAddress.TryParse(text, out var address))
            return false;
        trail.See(1, Magnitude(address.Host.Length), (address.IsUnadvertised ? 1 : 0) + (text.Contains('[') ? 2 : 0));
        Must.Hold(address.Port is >= 0 and <= 65_535, "a port is one");
        Must.Hold(
            PeerAddress.TryParse(address.HostAndPort, out var again) && again == address, "host and port read the same again");
        Must.Hold(PeerAddress.TryParse(address.ToString(), out again) && again == address, "a URI reads the same again");
        return true;
    }
}
