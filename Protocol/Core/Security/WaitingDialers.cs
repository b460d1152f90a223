using System.Diagnostics.CodeAnalysis;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>A dialer that has a handshake ID, but whose TLS handshake hasn't begun.</summary>
/// <param name="id">Its handshake ID.</param>
/// <param name="hello">Its Hello.</param>
/// <param name="host">Its host.</param>
/// <param name="path">The path to it.</param>
internal sealed class WaitingDialer(ulong id, HelloInfo hello, ulong host, object path)
{
    public ulong Id => id;

    public HelloInfo Hello => hello;

    public ulong Host => host;

    public object Path => path;

    /// <summary>When its last Hello arrived, in nanoseconds.</summary>
    public long HeardAt { get; set; }

    public bool IsAnswerDue { get; set; }
}

/// <summary>
/// The dialers between their Hello and their TLS handshake. Each takes less than 1 KiB, so many more can wait than compute. Their
/// Hellos are answered, which tells them to keep dialing. Nanoseconds.
/// </summary>
/// <param name="timeout">How long a dialer is kept after its last Hello.</param>
/// <param name="newNumber">Makes random numbers other than 0.</param>
internal sealed class WaitingDialers(long timeout, Func<ulong> newNumber)
{
    /// <summary>The maximum number of dialers.</summary>
    public const int Maximum = 4_096;

    // More than one, so that a flood doesn't search the table for each Hello.
    private const int EvictedAtOnce = Maximum / 8;

    // In the order of their last Hellos.
    private readonly LinkedList<WaitingDialer> _dialers = [];
    private readonly Dictionary<ulong, LinkedListNode<WaitingDialer>> _byId = [];
    private readonly Dictionary<Key, LinkedListNode<WaitingDialer>> _byHello = [];
    private readonly Queue<WaitingDialer> _toAnswer = new();

    public int Count => _dialers.Count;

    public long NextTimeout => _dialers.First is { } oldest ? oldest.Value.HeardAt + timeout : Deadline.Never;

    public WaitingDialer? Find(ulong id) => _byId.GetValueOrDefault(id)?.Value;

    public void OnHello(HelloInfo hello, ulong host, object path, long now)
    {
        var key = new Key(hello.Uid, hello.ConnectionId, path);
        if (_byHello.TryGetValue(key, out var node))
        {
            _dialers.Remove(node);
        }
        else
        {
            if (Count >= Maximum)
                Evict();
            node = new(new WaitingDialer(newNumber(), hello, host, path));
            _byId.Add(node.Value.Id, node);
            _byHello.Add(key, node);
        }
        _dialers.AddLast(node);
        node.Value.HeardAt = now;
        if (!node.Value.IsAnswerDue)
            _toAnswer.Enqueue(node.Value);
        node.Value.IsAnswerDue = true;
    }

    public void OnTimeout(long now)
    {
        while (NextTimeout <= now)
            Remove(_dialers.First!.Value);
    }

    /// <summary>Writes the next answer to a Hello.</summary>
    /// <returns>False if there is none.</returns>
    public bool TryAnswer(Span<byte> target, out int length, [NotNullWhen(true)] out object? path)
    {
        while (_toAnswer.TryDequeue(out var dialer))
        {
            if (!dialer.IsAnswerDue)
                continue;
            dialer.IsAnswerDue = false;
            length = new HandshakeMessage { SourceId = dialer.Id }.Write(target, dialer.Hello.ConnectionId);
            path = dialer.Path;
            return true;
        }
        (length, path) = (0, null);
        return false;
    }

    public void Remove(WaitingDialer dialer)
    {
        dialer.IsAnswerDue = false;
        _byId.Remove(dialer.Id, out var node);
        _byHello.Remove(new Key(dialer.Hello.Uid, dialer.Hello.ConnectionId, dialer.Path));
        _dialers.Remove(node!);
    }

    /// <summary>Removes the oldest dialers of the hosts with the most.</summary>
    private void Evict()
    {
        var evicted = _dialers.Reverse()
            .GroupBy(dialer => dialer.Host)
            .SelectMany(ofHost => ofHost.Select((dialer, newer) => (Dialer: dialer, Newer: newer)))
            .OrderBy(ranked => (-ranked.Newer, ranked.Dialer.HeardAt))
            .Take(EvictedAtOnce)
            .ToList();
        evicted.ForEach(ranked => Remove(ranked.Dialer));
    }

    /// <summary>Contains the path, because an attacker may copy a Hello and send it from another address.</summary>
    private readonly record struct Key(ulong Uid, ulong ConnectionId, object Path)
    {
        // Dialers choose both numbers. The hash code of a ulong would let them choose collisions.
        public override int GetHashCode() =>
            HashCode.Combine((uint)Uid, (uint)(Uid >> 32), (uint)ConnectionId, (uint)(ConnectionId >> 32), Path);
    }
}
