using System.Reflection;
using ActorUdp.FastMessages.Contracts;
using MessagePack;
using MessagePack.Formatters;
using MessagePack.ImmutableCollection;
using MessagePack.Resolvers;

namespace ActorUdp.FastMessages.Records;

/// <summary>A formatter whose code is generated later, because types can refer to each other.</summary>
internal interface IPrepared
{
    void Prepare();
}

/// <summary>Finds the formatter for each type that <see cref="RecordSchema"/> allows. Thread-safe.</summary>
internal sealed class RecordResolver : IFormatterResolver
{
    // The built-in format of DateTime loses its kind.
    private static readonly IFormatterResolver[] _others =
    [
        NativeDateTimeResolver.Instance, NativeGuidResolver.Instance, NativeDecimalResolver.Instance,
        BuiltinResolver.Instance, ImmutableCollectionResolver.Instance,
    ];

    private RecordResolver()
    {
    }

    public static RecordResolver Instance { get; } = new();

    /// <summary>
    /// Generates the code for a type. Call it for all types inside a message before the first one is written or read.
    /// </summary>
    public static void Prepare(Type type) => (FormatterOf(type) as IPrepared)?.Prepare();

    public static object FormatterOf(Type type) =>
        typeof(RecordResolver).GetMethod(nameof(GetFormatter))!.MakeGenericMethod(type)
            .Invoke(Instance, BindingFlags.DoNotWrapExceptions, null, null, null)!;

    public IMessagePackFormatter<T>? GetFormatter<T>() => Cache<T>.Formatter;

    private static class Cache<T>
    {
        public static readonly IMessagePackFormatter<T>? Formatter = Find();

        private static IMessagePackFormatter<T>? Find()
        {
            if (typeof(T) == typeof(IActorRef))
                return (IMessagePackFormatter<T>)(object)new ActorRefFormatter();
            if (typeof(T) == typeof(string))
                return (IMessagePackFormatter<T>)(object)new TextFormatter();
            if (RecordSchema.IsOpenCollection(typeof(T)))
                return new CollectionFormatter<T>()!;
            if (RecordSchema.IsOpen(typeof(T)))
                return new InnerMessageFormatter<T>()!;
            if (OfRecords() is { } records)
                return Exact(records);
            if (!typeof(T).IsEnum && !RecordSchema.IsCommon(typeof(T)))
                return new RecordFormatter<T>()!;

            // Formatters for optional values use that of the value.
            var known = Nullable.GetUnderlyingType(typeof(T)) is null
                ? _others.Select(resolver => resolver.GetFormatter<T>()).FirstOrDefault(formatter => formatter is not null)
                : null;
            known ??= DynamicGenericResolver.Instance.GetFormatter<T>()!;
            if (RecordSchema.HasKeys(typeof(T)))
                return Exact(new KeyedFormatter<T>(known)!);
            return Exact(RecordSchema.MayNest(typeof(T)) ? new LevelFormatter<T>(known) : known);
        }

        private static IMessagePackFormatter<T> Exact(IMessagePackFormatter<T> formatter) =>
            ValueChecks.MayBeDerived(typeof(T)) ? new ExactFormatter<T>(formatter) : formatter;

        private static IMessagePackFormatter<T>? OfRecords()
        {
            var isList = typeof(T).IsGenericType && typeof(T).GetGenericTypeDefinition() == typeof(List<>);
            var item = isList ? typeof(T).GenericTypeArguments[0] : typeof(T).IsSZArray ? typeof(T).GetElementType() : null;
            if (item is not { IsClass: true } || FormatterOf(item) is not IPrepared single)
                return null;
            return (IMessagePackFormatter<T>?)Activator.CreateInstance(typeof(RecordsFormatter<>).MakeGenericType(item), single);
        }
    }
}

/// <summary>Writes references to actors as their paths.</summary>
internal sealed class ActorRefFormatter : IMessagePackFormatter<IActorRef?>
{
    /// <inheritdoc/>
    public void Serialize(ref MessagePackWriter writer, IActorRef? value, MessagePackSerializerOptions options)
    {
        if (value is null)
            writer.WriteNil();
        else
            writer.WriteString(((RecordOptions)options).Actors.PathOf(value));
    }

    /// <inheritdoc/>
    public IActorRef? Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) =>
        reader.ReadString() is { } path ? ((RecordOptions)options).Actors.Resolve(path) : null;
}
