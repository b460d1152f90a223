using System.Runtime.InteropServices;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>The messages of a <see cref="PeerMailbox"/> that one of them must follow.</summary>
/// <param name="Region">The region or proxy whose messages are among them, with those of its shards; null: none.</param>
/// <param name="HasOthers">Whether all messages for no region are among them.</param>
internal readonly record struct FollowedMessages(string? Region, bool HasOthers)
{
    /// <summary>Returns null if a message only follows its own queue.</summary>
    public static FollowedMessages? Of(in Outgoing message)
    {
        if (message.Message is not DeathWatchNotification ended)
            return message.Sequence is { Region: { } region, Name: null } ? new(region, HasOthers: false) : null;

        // The last message of an actor follows all that it may have sent. Regions are grandchildren of the system's guardian.
        var mayBeRegion = ended.Actor.Path is { Depth: 3, Parent.Parent.Name: RemotingInternals.Guardian };
        return new(mayBeRegion ? ended.Actor.Path.ToStringWithoutAddress() : null, HasOthers: true);
    }

    public bool Include(in Sequence sequence) =>
        sequence.Region is null ? HasOthers : Region is not null && ShardInternals.IsRegionOrProxy(Region, sequence.Region);
}

/// <summary>
/// The messages that must follow many queues of a <see cref="PeerMailbox"/>. Each is one entry, which counts the messages between
/// it and the entry before it. Later messages of those queues don't wait for it. Guarded by the lock of the mailbox.
/// </summary>
internal sealed class Followers(FollowedMessages followed)
{
    private readonly List<Entry> _entries = [];
    private int _first;

    // The messages behind the last entry.
    private int _later;

    public FollowedMessages Followed => followed;

    public bool IsEmpty => _first == _entries.Count;

    public IEnumerable<Outgoing> Messages => _entries.Skip(_first).Select(entry => entry.Message);

    /// <summary>Lets a message follow all that are counted.</summary>
    public void Add(in Outgoing message)
    {
        _entries.Add(new(message, _later));
        _later = 0;
    }

    /// <summary>Counts messages that the next entry must follow.</summary>
    public void OnAdded(int count) => _later += count;

    /// <summary>A message that is counted has been written.</summary>
    public void OnWritten(long order)
    {
        var entries = CollectionsMarshal.AsSpan(_entries)[_first..];
        var found = entries.BinarySearch(new Place(order));
        var next = found < 0 ? ~found : found + 1;
        if (next < entries.Length)
            entries[next].Earlier--;
        else
            _later--;
    }

    /// <summary>Takes the first message out, if all that it follows are written.</summary>
    public bool TryTake(out Outgoing message)
    {
        message = default;
        if (IsEmpty || _entries[_first].Earlier > 0)
            return false;
        message = _entries[_first].Message;
        _entries[_first++] = default;
        if (_first > _entries.Count / 2)
        {
            _entries.RemoveRange(0, _first);
            _first = 0;
        }
        return true;
    }

    private record struct Entry(Outgoing Message, int Earlier);

    private readonly struct Place(long order) : IComparable<Entry>
    {
        public int CompareTo(Entry other) => order.CompareTo(other.Message.Order);
    }
}
