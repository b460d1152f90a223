using System.Buffers;
using System.Text;
using ActorUdp.FastMessages.Contracts;
using ActorUdp.Remote.Serializers;
using MemoryPack;
using MessagePack;

namespace ActorUdp.FastMessages.Packed;

/// <summary>Messages of a type as MemoryPack. It has no names, so both nodes need the same version of the type.</summary>
/// <typeparam name="T">A type with <see cref="MemoryPackableAttribute"/>.</typeparam>
internal sealed class PackedFormat<T> : MessageFormat
{
    private readonly MemoryPackSerializerOptions _options;
    private readonly MessageFormat[] _self;
    private readonly PackedSchema _schema;
    private readonly ValueCheck? _check;
    private readonly DefaultJson? _json;

    /// <param name="actors">References to actors.</param>
    /// <param name="formats">Has the node's settings for JSON; null: there are none.</param>
    /// <exception cref="UnfitTypeException">
    /// The type can contain itself, or something that can't be sent without a loss.
    /// </exception>
    public PackedFormat(ActorPaths actors, FastFormats? formats)
        : base('P', typeof(T))
    {
        _json = formats?.Json;
        _self = [this];
        ActorRefPacker.Register();
        _options = MemoryPackSerializerOptions.Default with { ServiceProvider = actors };
        _schema = new(typeof(T));
        _check = new PackedValues(_json).CheckOf(typeof(T));
    }

    /// <inheritdoc/>
    public override string Schema => _schema.Hash;

    /// <inheritdoc/>
    public override ContainedTypes Types => _schema.Types;

    /// <inheritdoc/>
    public override FormattedMessage Lend(object message) => _check?.Invoke(message) is { } problem
        ? new(default, _self, problem)
        : new(LentBytes.InOwnArray(MemoryPackSerializer.Serialize((T)message, _options)), _self);

    /// <inheritdoc/>
    public override object Deserialize(byte[] bytes)
    {
        var message = Read(bytes);
        return _json?.FindChange(Types) is null ? message : _json.Pass(message);
    }

    /// <inheritdoc/>
    public override void Write(ref MessagePackWriter writer, object value, MessagePackSerializerOptions options) =>
        writer.Write(Lend(value).Bytes.Span);

    /// <inheritdoc/>
    public override object Read(ref MessagePackReader reader, MessagePackSerializerOptions options) =>
        Read(reader.ReadBytes()!.Value.ToArray());

    /// <inheritdoc/>
    public override bool Understands(string schema) => schema == Schema;

    private object Read(byte[] bytes) =>
        MemoryPackSerializer.Deserialize<T>(bytes, _options) ?? throw new MemoryPackSerializationException("the message is null");
}

/// <summary>Writes references to actors as their paths. Members need <see cref="MemoryPackAllowSerializeAttribute"/>.</summary>
internal sealed class ActorRefPacker : MemoryPackFormatter<IActorRef>
{
    /// <summary>
    /// MemoryPack has one table of formatters for the process. One that the application has registered remains.
    /// </summary>
    public static void Register()
    {
        if (!MemoryPackFormatterProvider.IsRegistered<IActorRef>())
            MemoryPackFormatterProvider.Register(new ActorRefPacker());
    }

    /// <inheritdoc/>
    public override void Serialize<TBufferWriter>(ref MemoryPackWriter<TBufferWriter> writer, scoped ref IActorRef? value)
    {
        if (value is null)
            writer.WriteNullCollectionHeader();
        else
            writer.WriteUnmanagedSpan(PathsOf(writer.Options).PathOf(value));
    }

    /// <inheritdoc/>
    public override void Deserialize(ref MemoryPackReader reader, scoped ref IActorRef? value)
    {
        var path = reader.ReadUnmanagedArray<byte>();
        value = path is null ? null : PathsOf(reader.Options).Resolve(Encoding.UTF8.GetString(path));
    }

    private static ActorPaths PathsOf(MemoryPackSerializerOptions options) =>
        options.ServiceProvider?.GetService(typeof(ActorPaths)) as ActorPaths
        ?? throw new MemoryPackSerializationException("references to actors can only be serialized in messages between nodes");
}
