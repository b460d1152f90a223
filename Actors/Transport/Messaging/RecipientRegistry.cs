using System.Collections.Concurrent;
using System.Text;

namespace ActorUdp.Messaging;

/// <summary>The recipients that other nodes may send to by name. Thread-safe.</summary>
internal sealed class RecipientRegistry
{
    private readonly ConcurrentDictionary<string, Recipient> _byName = new(StringComparer.Ordinal);

    // Held while a name changes, so that the replaced recipient is revoked exactly once.
    private readonly Lock _changing = new();

    public void Register(string name, Recipient recipient)
    {
        RecipientName.Check(name);
        lock (_changing)
        {
            _byName.TryGetValue(name, out var before);
            _byName[name] = recipient;
            before?.Revoke();
        }
    }

    public bool Unregister(string name)
    {
        lock (_changing)
        {
            var had = _byName.TryRemove(name, out var before);
            before?.Revoke();
            return had;
        }
    }

    /// <summary>Removes all names of an actor.</summary>
    public void UnregisterAll(IActorRef actor)
    {
        lock (_changing)
        {
            foreach (var entry in _byName)
            {
                if (actor.Equals(entry.Value.Actor) && _byName.TryRemove(entry))
                    entry.Value.Revoke();
            }
        }
    }

    public Recipient? Find(ReadOnlySpan<byte> utf8)
    {
        Span<char> name = stackalloc char[RecipientName.MaximumNameBytes];
        var length = Encoding.UTF8.GetChars(utf8, name);
        return _byName.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name[..length], out var found) ? found : null;
    }
}
