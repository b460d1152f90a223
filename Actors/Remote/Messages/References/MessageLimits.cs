using Akka.Remote.Serialization;
using Akka.Serialization;
using Google.Protobuf;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The limits for Akka's envelopes, selections and paths, through which Akka's code calls itself. DotNetty's small frames have
/// the same effect. Thread-safe.
/// </summary>
internal static class MessageLimits
{
    /// <summary>A selection with so many elements fits into the stack of any thread.</summary>
    public const int ShortSelection = 1_000;

    private const int MaximumEnvelopes = 500;

    // More than fit into a frame of DotNetty, at 2 bytes for each.
    private const int MaximumSelection = 65_536;

    // Each can multiply the actors that the rest of the selection visits.
    private const int MaximumRepeatedPatterns = 16;

    // More than fit into a frame of DotNetty.
    private const int MaximumPath = 131_072;
    private const int MaximumParents = 1_000;

    // Types whose messages need no check, at an index that follows from their handle. Casts to interfaces would take longer.
    private static readonly Type?[] _flatTypes = new Type?[256];

    // A node uses few types of envelopes.
    private static Type? _lastOfAkka;

    /// <summary>Lets a serializer refuse what is too deep or too large, if it can't do that itself.</summary>
    public static void Apply(Serializer serializer, LocalNode local)
    {
        var maximumSize = (int)local.Settings.MaximumMessageSize;
        if (serializer is AkkaJsonSerializer json)
            json.MaximumSize = maximumSize;
        else
            HyperionLevels.Guard(serializer, new HyperionDepth(local.System, maximumSize), local.Checks);
    }

    /// <summary>Checks a message before any code has followed it.</summary>
    public static MessageLimitException? FindExcessToSend(object message, LocalNode local) =>
        IsKnownAsFlat(message) ? null : Examine(message, local);

    /// <summary>Checks Akka's envelopes around a message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="content">What is inside them.</param>
    public static MessageLimitException? FindExcess(object message, out object content)
    {
        content = message;
        for (var depth = 0; InnerOf(content) is { } inner; depth++)
        {
            if (depth == MaximumEnvelopes)
                return new(MaximumEnvelopes, "of Akka's envelopes, or exceptions, inside each other");

            // An inner selection is resolved on the stack of an actor.
            if (content is ActorSelectionMessage { Elements.Length: > MaximumRepeatedPatterns } selection
                && FindExcess(selection.Elements, depth == 0 ? MaximumSelection : ShortSelection) is { } excess)
            {
                return excess;
            }
            content = inner;
        }
        return null;
    }

    /// <summary>Returns the path of a reference.</summary>
    /// <exception cref="MessageLimitException">Akka can't resolve it safely.</exception>
    public static string CheckPath(string path)
    {
        if (path is not { Length: > MaximumParents })
            return path;
        if (path.Length > MaximumPath)
            throw new MessageLimitException(MaximumPath, "characters in the path of an actor");
        if (path.AsSpan().Count("/..") > MaximumParents)
            throw new MessageLimitException(MaximumParents, "elements '..' in the path of an actor");
        return path;
    }

    private static bool IsKnownAsFlat(object message) => ReferenceEquals(_flatTypes[IndexOf(message)], message.GetType());

    private static byte IndexOf(object message) => (byte)(message.GetType().TypeHandle.Value >> 3);

    private static MessageLimitException? Examine(object message, LocalNode local)
    {
        var content = message;
        if (message is IWrappedMessage or Status && FindExcess(message, out content) is { } excess)
            return excess;
        if (IsKnownAsFlat(content))
            return null;
        if (content is IMessage protobuf && ProtobufDepth.MayNest(protobuf))
            return ExamineProtobuf(protobuf, local);
        if (content is not (IWrappedMessage or Status))
            _flatTypes[IndexOf(content)] = content.GetType();
        return null;
    }

    private static MessageLimitException? ExamineProtobuf(IMessage protobuf, LocalNode local)
    {
        var excess = ProtobufDepth.FindExcess(protobuf, (int)local.Settings.MaximumMessageSize);

        // A serializer of the application may have other limits.
        return excess is not null && local.System.Serialization.FindSerializerFor(protobuf) is ProtobufSerializer ? excess : null;
    }

    private static MessageLimitException? FindExcess(SelectionPathElement[] selection, int maximum)
    {
        if (selection.Length > maximum)
            return new(maximum, "elements in a selection");
        var lastParent = Math.Max(0, Array.FindLastIndex(selection, element => element is SelectParent));
        var patterns = selection.Take(lastParent).Count(element => element is SelectChildPattern);
        return patterns > MaximumRepeatedPatterns ? new(MaximumRepeatedPatterns, "patterns before a '..' in a selection") : null;
    }

    private static object? InnerOf(object message) => message switch
    {
        IWrappedMessage envelope when IsOfAkka(envelope.GetType()) => envelope.Message,
        Status.Success success => success.Status,
        Status.Failure failure => failure.Cause,
        Exception exception => exception.InnerException,
        _ => null,
    };

    private static bool IsOfAkka(Type envelope)
    {
        if (envelope == _lastOfAkka || envelope == typeof(ActorSelectionMessage))
            return true;
        if (!Makers.IsOfAkka(envelope))
            return false;
        _lastOfAkka = envelope;
        return true;
    }
}
