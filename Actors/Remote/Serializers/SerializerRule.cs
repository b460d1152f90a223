using System.Collections.Concurrent;
using ActorUdp.Configuration;
using Akka.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>Decides which messages may reach an application's serializer, and so need their node's turn. Thread-safe.</summary>
/// <remarks>
/// Akka.Remote has one actor that serializes for each other node, and one that deserializes. The application's serializers get no
/// more calls at once here, unless they are listed as thread-safe. Akka's composite serializers may call any of them. So on a
/// node that has one, their messages need the turn, too, unless it is known what they contain.
/// </remarks>
/// <param name="system">The actor system.</param>
/// <param name="listed">Returns <c>actor-udp.thread-safe-serializers</c>.</param>
/// <param name="onCreated">Gets Akka's serializers before they are used for a message.</param>
internal sealed class SerializerRule(ActorSystem system, Func<TextList> listed, Action<Serializer> onCreated)
{
    private const string Key = "actor-udp.thread-safe-serializers";

    // An envelope may contain itself.
    private const int MaximumDepth = 8;

    private static readonly ConcurrentDictionary<(Type Message, Type Serializer), bool> _envelopes = new();

    private volatile Tables? _tables;
    private volatile bool _hasUnlisted;

    /// <summary>Whether this node has had a serializer of the application that isn't listed.</summary>
    public bool HasUnlisted => _hasUnlisted || FindUnlisted();

    // Akka creates all serializers again whenever an extension adds its configuration.
    private Tables Current
    {
        get
        {
            var serialization = system.Serialization;
            var tables = _tables;
            return tables?.Serialization == serialization && tables.IsComplete ? tables : _tables = Read(serialization);
        }
    }

    /// <exception cref="ConfigurationException">A listed name is that of no serializer.</exception>
    public void CheckNames()
    {
        if (Current.ByName is not { } serializers)
            return;
        var own = serializers.Where(named => SerializerKinds.Of(named.Value) == SerializerKind.OfApplication);
        var names = string.Join(", ", own.Select(named => $"\"{named.Key}\"").Order(StringComparer.Ordinal));
        var problem = "no serializer has this name. Write names from akka.actor.serializers, or aliases of a SerializationSetup. "
            + (names.Length == 0 ? "The application has no serializer of its own." : $"The application has {names}.");
        UdpSettings.ThrowIfAny(
        [
            .. listed().Where(name => !serializers.ContainsKey(name))
                .Select(name => new ConfigurationProblem(ProblemSeverity.Error, Key, name, problem, ProblemKind.WrongValue)),
        ]);
    }

    /// <summary>Akka's serializer for a message. Null: there is none, which the encoder reports.</summary>
    public Serializer? WriterOf(object message)
    {
        try
        {
            return Current.Serialization.FindSerializerFor(message);
        }
        catch (Exception)
        {
            return null;
        }
    }

    /// <summary>Akka's serializer for an ID from the network. Null: none is known.</summary>
    public Serializer? ReaderOf(int identifier) => Find(Current.ById, identifier);

    /// <param name="message">The message.</param>
    /// <param name="writer">The result of <see cref="WriterOf"/>.</param>
    /// <param name="isControl">Whether it is for an actor that only gets Akka's own content, such as heartbeats.</param>
    public bool NeedsTurnToWrite(object message, Serializer? writer, bool isControl)
    {
        for (var depth = 0; writer is not null; depth++)
        {
            var kind = SerializerKinds.Of(writer);
            if (kind != SerializerKind.Composite)
                return kind == SerializerKind.OfApplication && IsUnlisted(writer);
            if (!HasUnlisted)
                return false;
            if (depth == MaximumDepth || ContentOf(message, writer) is not { } content)
                return !isControl;
            message = content;
            writer = WriterOf(content);
        }
        return false;
    }

    /// <param name="reader">The result of <see cref="ReaderOf"/>.</param>
    /// <param name="isControl">Whether the message is for an actor that only gets Akka's own content, such as heartbeats.</param>
    public bool NeedsTurnToRead(Serializer? reader, bool isControl)
    {
        var kind = reader is null ? SerializerKind.Composite : SerializerKinds.Of(reader);
        if (kind == SerializerKind.Composite)
            return !isControl && HasUnlisted;
        return kind == SerializerKind.OfApplication && IsUnlisted(reader!);
    }

    private static Serializer? Find<TKey>(Dictionary<TKey, Serializer>? serializers, TKey key)
        where TKey : notnull
    {
        try
        {
            return serializers is not null && serializers.TryGetValue(key, out var found) ? found : null;
        }
        catch (Exception)
        {
            // Akka's tables have no lock, and the application is adding a serializer just now.
            return null;
        }
    }

    /// <summary>The only part of a message that its serializer passes to another one. Null: that isn't known.</summary>
    private static object? ContentOf(object message, Serializer writer)
    {
        if (message is not IWrappedMessage envelope)
            return null;
        var isKnown = _envelopes.GetOrAdd(
            (message.GetType(), writer.GetType()),
            static types => FastMessagesInternals.ShapeOf(types.Message)?.Serializer == types.Serializer.FullName);
        return isKnown ? envelope.Message : null;
    }

    private Tables Read(Serialization serialization)
    {
        var tables = new Tables(serialization);
        Serializer?[] serializers;
        try
        {
            serializers = tables.ById?.Values.ToArray() ?? [];
        }
        catch (Exception)
        {
            // The application is adding a serializer just now, so the next message reads the tables again.
            return tables;
        }
        foreach (var serializer in serializers.OfType<Serializer>())
            onCreated(serializer);
        tables.Announced = serializers.Length;
        return tables;
    }

    // A type can be bound to a serializer that is in neither table, so this also notes what it finds.
    private bool IsUnlisted(Serializer own)
    {
        var tables = Current;
        foreach (var known in tables.Listed)
        {
            if (known == own)
                return false;
        }
        var names = listed();
        for (var i = 0; i < names.Count; i++)
        {
            if (Find(tables.ByName, names[i]) != own)
                continue;
            tables.Listed = [.. tables.Listed, own];
            return false;
        }
        if (!_hasUnlisted)
            _hasUnlisted = true;
        return true;
    }

    private bool FindUnlisted()
    {
        var tables = Current;
        if (tables is not { ById: { } byId, ByName: { } byName })
            return true;
        var count = byId.Count + byName.Count;
        if (count == tables.Searched)
            return _hasUnlisted;
        try
        {
            var all = byId.Values.Concat(byName.Values);
            if (all.Any(one => SerializerKinds.Of(one) == SerializerKind.OfApplication && IsUnlisted(one)))
                return true;
        }
        catch (Exception)
        {
            // The application is adding a serializer just now.
            return true;
        }
        tables.Searched = count;
        return false;
    }

    private sealed class Tables(Serialization serialization)
    {
        public Serialization Serialization => serialization;

        public Dictionary<int, Serializer>? ById { get; } = SerializerInternals.SerializersById(serialization);

        public Dictionary<string, Serializer>? ByName { get; } = SerializerInternals.SerializersByName(serialization);

        /// <summary>Serializers that are known to be listed, so that their messages need no search by name.</summary>
        public Serializer[] Listed { get; set; } = [];

        /// <summary>How many entries both had at the last search. They never lose one.</summary>
        public int Searched { get; set; }

        /// <summary>How many serializers were passed on as new ones.</summary>
        public int Announced { get; set; }

        /// <summary>False if the application has added a serializer since then.</summary>
        public bool IsComplete => Announced == (ById?.Count ?? 0);
    }
}
