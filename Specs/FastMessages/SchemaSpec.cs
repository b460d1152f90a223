using System.Numerics;
using System.Runtime.InteropServices;
using ActorUdp.FastMessages;
using ActorUdp.FastMessages.Packed;
using ActorUdp.FastMessages.Records;
using ActorUdp.Specs.FastMessages.Drawn;
using MemoryPack;

namespace ActorUdp.Specs.FastMessages;

/// <summary>Two nodes only use a binary format if its bytes mean the same to both.</summary>
public sealed partial class SchemaSpec
{
    [Theory]
    [InlineData(typeof(SystemMonitor.Disk), typeof(SystemMonitor.NextVersion.Disk))]
    [InlineData(typeof(System.Monitoring.Disk), typeof(System.Monitoring.NextVersion.Disk))]
    [InlineData(typeof(List<SystemMonitor.Disk>), typeof(List<SystemMonitor.NextVersion.Disk>))]
    [InlineData(typeof(int), typeof(float))]
    [InlineData(typeof(Level), typeof(WideLevel))]
    [InlineData(typeof(Level), typeof(ReorderedLevel))]
    [InlineData(typeof(Ordered), typeof(Reordered))]
    [InlineData(typeof(Overlaid), typeof(OverlaidInReverse))]
    [InlineData(typeof(Child), typeof(ChildOfOther))]
    public void MemoryPack_needs_the_same_version_of_each_type_inside_a_message(Type type, Type next) => Assert.NotEqual(
        PackedSchema.Of(typeof(PackedEnvelope<>).MakeGenericType(type)),
        PackedSchema.Of(typeof(PackedEnvelope<>).MakeGenericType(next)));

    [Theory]
    [InlineData(typeof(FieldAndProperty), "order")]
    [InlineData(typeof(PackedEnvelope<BigInteger>), "BigInteger")]
    [InlineData(typeof(WithCallback), "Measure")]
    [InlineData(typeof(PackedEnvelope<HandWritten>), "formatter")]
    [InlineData(typeof(PackedEnvelope<Concealing>), "_digits")]
    public void MemoryPack_is_not_used_if_the_members_do_not_determine_its_bytes(Type type, string reason)
    {
        MemoryPackFormatterProvider.Register(new HandWrittenFormatter());

        Assert.Contains(reason, Assert.Throws<UnfitTypeException>(() => PackedSchema.Of(type)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_type_of_the_application_may_have_any_namespace() => Assert.Contains(
        "Used\tinteger\nFree\tinteger", new RecordSchema(typeof(System.Monitoring.Disk)).Text, StringComparison.Ordinal);

    [Fact]
    public void MessagePack_needs_the_same_version_of_its_library()
    {
        var schema = new RecordSchema(typeof(Card));
        var version = typeof(MessagePack.MessagePackWriter).Assembly.GetName().Version!.ToString(2);

        Assert.True(schema.Understands(schema.Text));
        Assert.False(schema.Understands(schema.Text.Replace($"\t{version}", "\t3.0", StringComparison.Ordinal)));
    }

    /// <summary>Release 0.9.0 doesn't name its library, and some versions of that write a list of bytes in another way.</summary>
    [Theory]
    [InlineData(typeof(Envelope<List<int>>), "list", true)]
    [InlineData(typeof(Envelope<Queue<byte>>), "list", true)]
    [InlineData(typeof(Envelope<List<byte>>), "list", false)]
    [InlineData(typeof(Envelope<IReadOnlyList<byte>>), "any list", false)]
    public void A_node_that_does_not_name_its_library_gets_what_all_versions_write_alike(Type type, string kind, bool isUsed)
    {
        var older = $"2\n\tobject\nContent\t{kind}\nContent[]\tinteger";
        var schema = new RecordSchema(type);

        Assert.Equal(isUsed, schema.Understands(older));

        // That node compares the lines whose names it knows.
        Assert.Equal(isUsed, older.Split('\n').All(schema.Text.Split('\n').Contains));
    }

    [Fact]
    public void Enums_as_keys_need_the_same_numbers_because_JSON_has_their_names()
    {
        var schema = new RecordSchema(typeof(Dictionary<Level, int>));

        Assert.True(schema.Understands(new RecordSchema(typeof(Dictionary<WideLevel, int>)).Text));
        Assert.False(schema.Understands(new RecordSchema(typeof(Dictionary<ReorderedLevel, int>)).Text));
    }

    public enum WideLevel : long
    {
        Low,
        High,
        Secret,
    }

    public enum ReorderedLevel : byte
    {
        High,
        Low,
        Secret,
    }

    [MemoryPackable(SerializeLayout.Explicit)]
    public sealed partial record Ordered([property: MemoryPackOrder(0)] int A, [property: MemoryPackOrder(1)] int B);

    [MemoryPackable(SerializeLayout.Explicit)]
    public sealed partial record Reordered([property: MemoryPackOrder(1)] int A, [property: MemoryPackOrder(0)] int B);

    [StructLayout(LayoutKind.Explicit)]
    public record struct Overlaid([field: FieldOffset(0)] int A, [field: FieldOffset(4)] int B);

    [StructLayout(LayoutKind.Explicit)]
    public record struct OverlaidInReverse([field: FieldOffset(4)] int A, [field: FieldOffset(0)] int B);

    public abstract record Parent(int A, int B);

    public abstract record OtherParent(int B, int A);

    [MemoryPackable]
    public sealed partial record Child(int A, int B) : Parent(A, B);

    [MemoryPackable]
    public sealed partial record ChildOfOther(int A, int B) : OtherParent(B, A);

    /// <summary>An assembly doesn't say whether the field or the property comes first.</summary>
    [MemoryPackable]
    public sealed partial class FieldAndProperty
    {
        public int A;
        private int _b;

        public int B
        {
            get => _b;
            set => _b = Math.Abs(value);
        }
    }

    [MemoryPackable]
    public sealed partial class WithCallback
    {
        public int Length { get; set; }

        [MemoryPackOnSerializing]
        private void Measure() => Length++;
    }

    public readonly struct Concealing(int digits)
    {
        private readonly int _digits = digits;

        public int Digits => _digits % 100;
    }

    public sealed record HandWritten(int A);

    private sealed class HandWrittenFormatter : MemoryPackFormatter<HandWritten>
    {
        public override void Serialize<TBuffer>(ref MemoryPackWriter<TBuffer> writer, scoped ref HandWritten? value) =>
            writer.WriteUnmanaged(value!.A);

        public override void Deserialize(ref MemoryPackReader reader, scoped ref HandWritten? value) =>
            value = new(reader.ReadUnmanaged<int>());
    }
}
