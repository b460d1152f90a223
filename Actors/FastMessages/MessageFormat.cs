using ActorUdp.FastMessages.Contracts;
using ActorUdp.Remote.Serializers;
using MessagePack;

namespace ActorUdp.FastMessages;

/// <summary>One type of message in one format. Thread-safe.</summary>
/// <param name="prefix">Identifies the format in manifests.</param>
/// <param name="type">The type of message.</param>
internal abstract class MessageFormat(char prefix, Type type)
{
    private volatile bool _isReported;
    private int _isVerified;

    // Positive: yes. Negative: no.
    private volatile int _isExact;

    public Type Type => type;

    /// <summary>
    /// Whether objects arrive as they were sent, as far as that is known: constructors and setters may change what they get.
    /// </summary>
    public bool IsExact
    {
        get => _isExact > 0;
        set => _isExact = value ? 1 : -1;
    }

    /// <summary>Whether some arrive with other values.</summary>
    public bool IsInexact => _isExact < 0;

    /// <summary>Whether the log already says why a message isn't sent in the format.</summary>
    public bool IsReported => _isReported;

    /// <summary>What messages contain in place of the type.</summary>
    public string Manifest { get; } = $"{prefix}{TypeNames.Of(type)}";

    /// <summary>The <see cref="Manifest"/> in UTF-8.</summary>
    public byte[] EncodedManifest => field ??= System.Text.Encoding.UTF8.GetBytes(Manifest);

    /// <summary>Describes the members, so that another node can find out whether it understands the messages.</summary>
    public abstract string Schema { get; }

    /// <summary>The types inside messages, without those that have a format of their own.</summary>
    public abstract ContainedTypes Types { get; }

    /// <summary>Whether JSON writes the values without the name of their type, as it does for a text or a number.</summary>
    public bool IsUnnamedInJson { get; } = StandardContracts.IsUnnamed(type);

    /// <summary>Returns whether this is the first report.</summary>
    public bool TryReport() => !Interlocked.Exchange(ref _isReported, true);

    /// <summary>Returns true for the first caller, who must find out whether objects arrive as they were sent.</summary>
    public bool MustVerify() => _isExact == 0 && Interlocked.Exchange(ref _isVerified, 1) == 0;

    /// <summary>Reads a message, and finds out whether that changes it.</summary>
    /// <returns>Why the type doesn't fit; null if it does.</returns>
    public string? FindChange(byte[] bytes)
    {
        string? problem = null;
        try
        {
            var first = Deserialize(bytes);
            var second = Serialize(Deserialize(bytes))!;

            // Sets and dictionaries may have another order, but only once.
            if (!second.AsSpan().SequenceEqual(bytes)
                && !(HasKeys && Serialize(Deserialize(second)).AsSpan().SequenceEqual(second)))
            {
                problem = $"a constructor or setter changes {ChangedMember(first, Deserialize(second)) ?? "an object inside it"}";
            }
        }
        catch (Exception e)
        {
            // Members of the application's types may throw anything.
            problem = $"a message can't be read: {e.Message}";
        }
        return problem;
    }

    /// <summary>Serializes a message.</summary>
    /// <returns>Null if the message contains something that the format would change.</returns>
    public byte[]? Serialize(object message) => Lend(message) is { Problem: null } formatted ? formatted.Bytes.Keep() : null;

    /// <summary>
    /// Like <see cref="Serialize"/>, but the bytes may be in a buffer that this thread uses for its next message.
    /// </summary>
    public abstract FormattedMessage Lend(object message);

    /// <summary>Accepts any bytes, and throws any exception if they are invalid.</summary>
    public abstract object Deserialize(byte[] bytes);

    /// <summary>Writes an object inside a message.</summary>
    public abstract void Write(ref MessagePackWriter writer, object value, MessagePackSerializerOptions options);

    /// <summary>Reads an object inside a message.</summary>
    public abstract object? Read(ref MessagePackReader reader, MessagePackSerializerOptions options);

    /// <summary>Whether this node understands messages of a node with another version of the type.</summary>
    public abstract bool Understands(string schema);

    /// <summary>Whether messages contain sets or dictionaries.</summary>
    protected virtual bool HasKeys => true;

    /// <summary>Returns the name of a member that has another value in another message; null: none is known.</summary>
    protected virtual string? ChangedMember(object message, object other) => null;
}

/// <summary>A message in one format.</summary>
/// <param name="Bytes">The bytes; empty if the message doesn't fit.</param>
/// <param name="Formats">The formats of the message and of objects inside it. Only processes that accept all can read it.</param>
/// <param name="Problem">Why it doesn't fit.</param>
internal readonly record struct FormattedMessage(LentBytes Bytes, MessageFormat[] Formats, string? Problem = null);
