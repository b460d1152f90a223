using System.Reflection;
using ActorUdp.Remote.Internals;

namespace ActorUdp.TestKit.Outcomes;

/// <summary>
/// Counts the messages of the application that reach no actor: dead letters, and messages that are sent to a node that has ended,
/// or across a long partition. Dead letters alone would favour a transport that loses messages without a report. Thread-safe.
/// </summary>
internal sealed class Discards(SimulatedNetwork network)
{
    private static readonly string? _makerOfAkka = MakerOf(typeof(ActorSystem).Assembly);

    // Messages that have counted when they were sent. One object may be sent several times.
    private readonly Dictionary<object, int> _counted = new(ReferenceEqualityComparer.Instance);

    private readonly List<(TimeSpan At, string Kind)> _deadLetters = [];

    /// <summary>The messages to a node that had ended, or across a long partition. Only a fault causes them.</summary>
    public int Hopeless { get; private set; }

    /// <summary>The node that is separated from all others until one side has ended. Null: there is none.</summary>
    public string? CutOff { get; set; }

    /// <summary>Whether a type of message is neither Akka's nor ActorUdp's.</summary>
    public static bool IsOfApplication(Type type) =>
        MakerOf(type.Assembly) != _makerOfAkka && type.Assembly.GetName().Name is not ("ActorUdp" or "ActorUdp.Remote");

    /// <summary>Returns the application's message without its envelopes. Null: it has none.</summary>
    public static object? ContentOf(object message, IActorRef recipient)
    {
        // The messages for ActorUdp's own actors may be arrays, like those of an application.
        if (IsOwn(recipient))
            return null;
        return WrappedMessage.Unwrap(message) is { } content && IsOfApplication(content.GetType()) ? content : null;
    }

    public bool IsHopeless(Address from, Address to)
    {
        var crossesPartition = CutOff is { } node && (from.Host == node) != (to.Host == node);
        return crossesPartition || network.Nodes.Any(known => known.Name == to.Host && !known.IsAlive);
    }

    /// <summary>Sends a message that <see cref="IsHopeless"/>.</summary>
    /// <param name="content">A result of <see cref="ContentOf"/>.</param>
    /// <param name="send">Returns false if the message hasn't left, and may still go to another node.</param>
    public void OnHopeless(object content, Func<bool> send)
    {
        // Its dead letter may be published before the call returns.
        Add(content, 1);
        if (!send())
            Add(content, -1);
    }

    public void OnDeadLetter(AllDeadLetters letter)
    {
        if (ContentOf(letter.Message, letter.Recipient) is not { } content)
            return;
        lock (_counted)
        {
            if (_counted.GetValueOrDefault(content) > 0)
                _counted[content]--;
            else
                _deadLetters.Add((network.Elapsed, KindOf(letter, content)));
        }
    }

    /// <summary>Counts the other dead letters, by their kind.</summary>
    public Dictionary<string, int> DeadLettersSince(TimeSpan from)
    {
        lock (_counted)
            return _deadLetters.Where(letter => letter.At >= from).CountBy(letter => letter.Kind).ToDictionary();
    }

    // The names of entities and of temporary actors vary, so only the top of a path counts.
    private static string KindOf(AllDeadLetters letter, object content)
    {
        var path = letter.Recipient.Path;
        var top = path.Elements is [TestKitInternals.Guardian, var name, ..] ? name : path.Elements.ElementAtOrDefault(0);
        var isRemote = letter.Recipient is IActorRefScope { IsLocal: false };
        return $"{letter.GetType().Name} {content.GetType().FullName} {top} {isRemote}";
    }

    private static string? MakerOf(Assembly assembly) => assembly.GetCustomAttribute<AssemblyCompanyAttribute>()?.Company;

    public static bool IsOwn(IActorRef recipient) =>
        recipient.Path.Elements is [TestKitInternals.Guardian, var name, ..]
        && name.StartsWith("actor-udp", StringComparison.Ordinal);

    private void Add(object content, int count)
    {
        lock (_counted)
        {
            _counted[content] = _counted.GetValueOrDefault(content) + count;
            Hopeless += count;
        }
    }
}
