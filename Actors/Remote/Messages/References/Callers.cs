using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Names the actors that wait for the answers to <c>Ask</c>. Their paths have no UID. So each process numbers them from a random
/// start, and an answer for an earlier process at this address finds no caller. Thread-safe.
/// </summary>
internal sealed class Callers(LocalNode local)
{
    // Follows the number, and tells other nodes that it has a random start. Akka's names never contain it.
    private const char UniqueMark = '_';
    private const int RandomBytes = 6;

    // Precedes that mark in the callers of Ask, which never read the sender of an answer. Those of GracefulStop do.
    private const char AskMark = '.';

    private const string Digits = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+~";
    private const int DigitBits = 6;

    private long _count = RandomStart(local.System);

    /// <summary>Whether no other process has a caller with this name.</summary>
    public static bool IsUnique(string name) => name is [.., UniqueMark];

    /// <summary>Whether a caller with this name needs no sender in its answer.</summary>
    public static bool IgnoresSender(string name) => name is [.., AskMark, UniqueMark];

    /// <summary>Whether a sender is the caller of an <c>Ask</c> of this node that has ended. Akka removes it then.</summary>
    public static bool HasEnded(LocalNode local, IActorRef? sender)
    {
        var callers = local.Provider.TempContainer;
        return sender is IInternalActorRef { IsLocal: true, Path: var path }
            && callers.Path.Equals(path.Parent) && callers.GetChild([path.Name]) is Nobody;
    }

    public ActorPath NextPath(bool isAsk = false) => new ChildActorPath(
        local.Provider.TempContainer.Path, NameOf(Interlocked.Increment(ref _count), isAsk), ActorCell.UndefinedUid);

    private static long RandomStart(ActorSystem system)
    {
        var bytes = new byte[sizeof(long)];
        TransportEnvironment.Of(system).Random.GetBytes(bytes);
        return BitConverter.ToInt64(bytes) & ((1L << (8 * RandomBytes)) - 1);
    }

    private static string NameOf(long number, bool isAsk)
    {
        Span<char> name = stackalloc char[(64 / DigitBits) + 3];
        var length = 0;
        for (; number != 0; number >>= DigitBits)
            name[length++] = Digits[(int)(number % Digits.Length)];
        if (isAsk)
            name[length++] = AskMark;
        name[length++] = UniqueMark;
        return new string(name[..length]);
    }
}
