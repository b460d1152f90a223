using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Text;

namespace ActorUdp.Messaging;

/// <summary>The recipients that other nodes may send to by name. Thread-safe.</summary>
internal sealed class RecipientRegistry
{
    private readonly ConcurrentDictionary<string, Recipient> _byName = new(StringComparer.Ordinal);

    // Held while a name changes, so that the replaced recipient is revoked exactly once.
    private readonly Lock _changing = new();

    // Guarded by that lock.
    private readonly Dictionary<IActorRef, HashSet<string>> _namesOfActors = [];

    public void Register(string name, Recipient recipient)
    {
        RecipientName.Check(name);
        lock (_changing)
        {
            _byName.TryGetValue(name, out var before);
            _byName[name] = recipient;
            if (before is not null)
                Revoke(name, before);
            if (recipient.Actor is { } actor)
                (CollectionsMarshal.GetValueRefOrAddDefault(_namesOfActors, actor, out _) ??= []).Add(name);
        }
    }

    public bool Unregister(string name)
    {
        lock (_changing)
        {
            if (!_byName.TryRemove(name, out var before))
                return false;
            Revoke(name, before);
            return true;
        }
    }

    /// <summary>Removes all names of an actor.</summary>
    public void UnregisterAll(IActorRef actor)
    {
        lock (_changing)
        {
            _namesOfActors.Remove(actor, out var names);
            foreach (var name in names ?? [])
                Unregister(name);
        }
    }

    public Recipient? Find(ReadOnlySpan<byte> utf8)
    {
        Span<char> name = stackalloc char[RecipientName.MaximumNameBytes];
        var length = Encoding.UTF8.GetChars(utf8, name);
        return _byName.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name[..length], out var found) ? found : null;
    }

    private void Revoke(string name, Recipient recipient)
    {
        recipient.Revoke();
        if (recipient.Actor is not { } actor || !_namesOfActors.TryGetValue(actor, out var names))
            return;
        names.Remove(name);
        if (names.Count == 0)
            _namesOfActors.Remove(actor);
    }
}
