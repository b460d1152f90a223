using System.Diagnostics.CodeAnalysis;

namespace ActorUdp.Protocol;

/// <summary>
/// Inputs from any thread for one owner, in order and without a lock. The owner can close the queue, so that each input is either
/// taken or refused. It keeps no memory after a backlog.
/// </summary>
internal sealed class InputQueue<T>
{
    private static readonly Node _closed = new(default!);

    // The inputs that aren't collected yet, the newest first.
    private volatile Node? _added;

    // The collected ones, the oldest first.
    private Node? _collected;

    /// <summary>Whether inputs are refused. Any thread.</summary>
    public bool IsClosed => _added == _closed;

    /// <summary>Adds an input, unless the queue is closed. Any thread.</summary>
    /// <param name="input">The input.</param>
    /// <param name="isFirst">
    /// Whether it is the first one since the last <see cref="Collect"/>, so that the owner must be woken.
    /// </param>
    public bool TryAdd(in T input, out bool isFirst)
    {
        var node = new Node(input);
        Node? earlier;
        do
        {
            node.Next = earlier = _added;
            isFirst = earlier is null;
        }
        while (earlier != _closed && Interlocked.CompareExchange(ref _added, node, earlier) != earlier);

        return earlier != _closed;
    }

    /// <summary>Makes the inputs so far available to <see cref="TryTake"/>. Later ones can't prolong the owner's turn.</summary>
    /// <param name="closes">Whether to refuse later inputs.</param>
    public void Collect(bool closes = false)
    {
        if (IsClosed || (_added is null && !closes))
            return;
        Node? oldest = null;
        for (var node = Interlocked.Exchange(ref _added, closes ? _closed : null); node is not null;)
        {
            var earlier = node.Next;
            (node.Next, oldest) = (oldest, node);
            node = earlier;
        }

        // Some are left if an input has thrown an exception.
        ref var end = ref _collected;
        while (end is not null)
            end = ref end.Next;
        end = oldest;
    }

    /// <summary>Returns the oldest collected input, which stays in the queue.</summary>
    public bool TryPeek([MaybeNullWhen(false)] out T input)
    {
        input = _collected is { } node ? node.Input : default;
        return _collected is not null;
    }

    /// <summary>Takes the oldest collected input.</summary>
    public bool TryTake([MaybeNullWhen(false)] out T input)
    {
        if (_collected is not { } node)
        {
            input = default;
            return false;
        }
        (input, _collected, node.Next) = (node.Input, node.Next, null);
        return true;
    }

    /// <summary>Closes the queue if it is empty.</summary>
    public bool TryClose() => _collected is null && Interlocked.CompareExchange(ref _added, _closed, null) is null;

    private sealed class Node(T input)
    {
        public Node? Next;

        public T Input => input;
    }
}
