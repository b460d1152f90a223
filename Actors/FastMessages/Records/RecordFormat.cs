using System.Buffers;
using System.Runtime.InteropServices;
using ActorUdp.FastMessages.Contracts;
using ActorUdp.Remote.Serializers;
using MessagePack;
using MessagePack.Formatters;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// Messages of a type as MessagePack: a map from names to values, so that versions of the type may have different members.
/// </summary>
/// <typeparam name="T">The type.</typeparam>
internal sealed class RecordFormat<T> : MessageFormat, IPayloadReader
{
    // Buffers of large messages aren't kept.
    private const int MaximumKept = 1 << 20;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _buffer;

    private readonly ActorPaths _actors;
    private readonly FastFormats? _formats;
    private readonly RecordSchema _schema = new(typeof(T));
    private readonly IMessagePackFormatter<T> _formatter = RecordResolver.Instance.GetFormatter<T>()!;
    private readonly MessageFormat[] _self;

    /// <param name="actors">References to actors.</param>
    /// <param name="formats">The formats of objects inside messages; null: there are none.</param>
    /// <exception cref="UnfitTypeException">
    /// Messages of the type may contain something that can't be sent without a loss.
    /// </exception>
    public RecordFormat(ActorPaths actors, FastFormats? formats)
        : base('R', typeof(T))
    {
        (_actors, _formats, _self) = (actors, formats, [this]);
        foreach (var type in _schema.Objects)
            RecordResolver.Prepare(type);
        if (_schema.Objects.All(type => RecordShape.Of(type).IsExact))
            IsExact = true;
    }

    /// <inheritdoc/>
    protected override bool HasKeys => _schema.HasKeyedMembers;

    /// <inheritdoc/>
    public override string Schema => _schema.Text;

    /// <inheritdoc/>
    public override ContainedTypes Types => _schema.Types;

    /// <inheritdoc/>
    public override FormattedMessage Lend(object message)
    {
        var buffer = _buffer ?? new ArrayBufferWriter<byte>(1 << 10);

        // A getter of the message may send another one.
        _buffer = null;
        buffer.ResetWrittenCount();
        using var options = RecordOptions.Rent(_actors, _formats);
        options.Locates = !IsReported;
        options.Output = buffer;
        var writer = new MessagePackWriter(buffer);
        _formatter.Serialize(ref writer, (T)message, options);
        writer.Flush();
        _buffer = buffer.Capacity <= MaximumKept ? buffer : null;
        return options.Problem is { } problem
            ? new(default, _self, problem)
            : new(LentBytes.InBuffer(buffer.WrittenMemory), options.Parts.Count == 0 ? _self : [this, .. options.Parts]);
    }

    /// <inheritdoc/>
    public override object Deserialize(byte[] bytes) => Read(new ArraySegment<byte>(bytes));

    /// <inheritdoc/>
    public object Read(ArraySegment<byte> bytes)
    {
        var reader = new MessagePackReader(bytes.AsMemory());
        using var options = RecordOptions.Rent(_actors, _formats);
        options.Message = bytes;
        object message = _formatter.Deserialize(ref reader, options)
            ?? throw new MessagePackSerializationException("the message is null");
        if (_formats?.Json is not { } json)
            return message;
        var change = json.FindChange(Types) ?? json.FindChange(CollectionsMarshal.AsSpan(options.Parts));
        return change is null ? message : json.Pass(message);
    }

    /// <inheritdoc/>
    public object Read(ReadOnlySpan<byte> bytes)
    {
        // MessagePack can't read a span.
        var copy = ArrayPool<byte>.Shared.Rent(bytes.Length);
        bytes.CopyTo(copy);
        var message = Read(new ArraySegment<byte>(copy, 0, bytes.Length));
        ArrayPool<byte>.Shared.Return(copy);
        return message;
    }

    /// <inheritdoc/>
    public override void Write(ref MessagePackWriter writer, object value, MessagePackSerializerOptions options) =>
        _formatter.Serialize(ref writer, (T)value, options);

    /// <inheritdoc/>
    public override object? Read(ref MessagePackReader reader, MessagePackSerializerOptions options) =>
        _formatter.Deserialize(ref reader, options);

    /// <inheritdoc/>
    public override bool Understands(string schema) => _schema.Understands(schema);

    /// <inheritdoc/>
    protected override string? ChangedMember(object message, object other) => RecordShape.Of(typeof(T)).Members
        .FirstOrDefault(member =>
            (member.Type.IsValueType || member.Type == typeof(string)) && !Equals(member.Get(message), member.Get(other)))?.Name;
}
