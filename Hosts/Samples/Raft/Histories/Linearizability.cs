namespace ActorUdp.Samples.Raft.Histories;

/// <summary>
/// Checks whether a history is linearizable: whether each operation can have happened at one moment between its start and its
/// end, so that each read returns the latest write. The search is Wing and Gong's, with Lowe's memory of the configurations that
/// failed ("Testing for linearizability", 2017).
/// </summary>
internal static class Linearizability
{
    /// <summary>The value of a key that doesn't exist. No write has it.</summary>
    private const long Missing = long.MinValue;

    /// <summary>Checks the operations of each key separately, because a history is linearizable if each of its keys is.</summary>
    /// <returns>For each key that isn't linearizable, an operation that doesn't fit the others.</returns>
    /// <exception cref="ArgumentException">Two writes have the same value.</exception>
    public static IReadOnlyList<Operation> FindViolations(IEnumerable<Operation> history) =>
        [.. history.GroupBy(operation => operation.Key).Select(FindViolation).OfType<Operation>()];

    private static Operation? FindViolation(IEnumerable<Operation> operations)
    {
        var completed = Complete([.. operations]);
        return completed.Count == 0 ? null : new Search(completed).Run();
    }

    /// <summary>
    /// Gives each operation an end. A write without an answer happened before the end of the first read that returned its value.
    /// A write that nobody read makes no difference. It is left out, like reads without an answer.
    /// </summary>
    private static List<Operation> Complete(Operation[] operations)
    {
        var writes = new HashSet<long>();
        var readUntil = new Dictionary<long, long>();
        foreach (var operation in operations)
        {
            if (operation.IsWrite && !writes.Add(operation.Value!.Value))
                throw new ArgumentException($"two writes of the value {operation.Value} to {operation.Key}", nameof(operations));
            if (!operation.IsWrite && operation is { Value: { } value, EndedAt: { } end })
                readUntil[value] = Math.Min(end, readUntil.GetValueOrDefault(value, long.MaxValue));
        }
        var completed = new List<Operation>();
        foreach (var operation in operations)
        {
            if (operation.EndedAt is not null)
                completed.Add(operation);
            else if (operation.IsWrite && readUntil.TryGetValue(operation.Value!.Value, out var end))
                completed.Add(operation with { EndedAt = Math.Max(end, operation.StartedAt) });
        }
        return completed;
    }

    /// <summary>
    /// Puts the operations of one key in order, one after the other. The starts and ends of those that are left form a linked
    /// list. Any operation that starts before the first end may be next. Because each value is written once, all reads of a value
    /// come before the next write.
    /// </summary>
    private sealed class Search
    {
        private const int Head = 0;

        private readonly List<Operation> _operations;
        private readonly int[] _operationOf;
        private readonly bool[] _isStart;
        private readonly int[] _endOf;
        private readonly int[] _next;
        private readonly int[] _previous;
        private readonly ulong[] _done;
        private readonly bool[] _isForced;
        private readonly Dictionary<long, int> _readsLeft = [];
        private readonly HashSet<Configuration> _tried = [];
        private readonly Stack<(int Start, long Value)> _order = new();

        public Search(List<Operation> operations)
        {
            _operations = operations;
            (long Time, bool IsStart, int Operation)[] events =
            [
                .. operations.SelectMany(
                    (operation, i) => new[] { (operation.StartedAt, true, i), (operation.EndedAt!.Value, false, i) })
                    // Operations also overlap if one ends when the other starts, so starts come first.
                    .OrderBy(e => e.Item1).ThenByDescending(e => e.Item2),
            ];
            var count = events.Length + 1;
            _operationOf = new int[count];
            _isStart = new bool[count];
            _endOf = new int[count];
            _next = new int[count];
            _previous = new int[count];
            _done = new ulong[(operations.Count + 63) / 64];
            var starts = new int[operations.Count];
            for (var i = 1; i < count; i++)
            {
                (_, _isStart[i], _operationOf[i]) = events[i - 1];
                if (_isStart[i])
                    starts[_operationOf[i]] = i;
                else
                    _endOf[starts[_operationOf[i]]] = i;
                _previous[i] = i - 1;
                _next[i - 1] = i;
            }
            foreach (var read in operations.Where(operation => !operation.IsWrite))
                _readsLeft[ValueOf(read)] = _readsLeft.GetValueOrDefault(ValueOf(read)) + 1;
            _isForced = [.. operations.Select(operation => !operation.IsWrite || !_readsLeft.ContainsKey(ValueOf(operation)))];
        }

        /// <summary>
        /// Searches for an order. Returns null if there is one. Otherwise, returns the operation at which the longest attempt
        /// ended.
        /// </summary>
        public Operation? Run()
        {
            var value = Missing;
            var longest = -1;
            Operation? culprit = null;
            var entry = _next[Head];
            while (_next[Head] != Head)
            {
                var index = _operationOf[entry];
                var operation = _operations[index];
                if (_isStart[entry])
                {
                    var fits = operation.IsWrite ? _readsLeft.GetValueOrDefault(value) == 0 : ValueOf(operation) == value;
                    if (fits && (_isForced[index] || _tried.Add(new Configuration([.. _done], index))))
                    {
                        _order.Push((entry, value));
                        value = ValueOf(operation);
                        Take(entry);
                        entry = _next[Head];
                    }
                    else
                    {
                        entry = _next[entry];
                    }
                    continue;
                }

                // No operation that started before this end fits, and those that started later can't come first.
                if (_order.Count > longest)
                {
                    longest = _order.Count;
                    culprit = operation;
                }
                do
                {
                    if (_order.Count == 0)
                        return culprit;
                    (entry, value) = _order.Pop();
                    PutBack(entry);
                }
                // A read that fits, or a write that nobody read, can always be next. Another order wouldn't help.
                while (_isForced[_operationOf[entry]]);
                entry = _next[entry];
            }
            return null;
        }

        private static long ValueOf(Operation operation) => operation.Value ?? Missing;

        private void Take(int start)
        {
            Count(start, -1);
            Remove(start);
            Remove(_endOf[start]);
        }

        private void PutBack(int start)
        {
            Insert(_endOf[start]);
            Insert(start);
            Count(start, 1);
        }

        private void Count(int start, int change)
        {
            var index = _operationOf[start];
            _done[index / 64] ^= 1UL << (index % 64);
            if (!_operations[index].IsWrite)
                _readsLeft[ValueOf(_operations[index])] += change;
        }

        private void Remove(int entry)
        {
            _next[_previous[entry]] = _next[entry];
            _previous[_next[entry]] = _previous[entry];
        }

        // Its neighbours are the same as when it was removed, because entries come back in reverse order.
        private void Insert(int entry)
        {
            _next[_previous[entry]] = entry;
            _previous[_next[entry]] = entry;
        }
    }

    /// <summary>The operations that have happened, as bits, and the write that was tried after them.</summary>
    private readonly struct Configuration(ulong[] done, int write) : IEquatable<Configuration>
    {
        private readonly ulong[] _done = done;
        private readonly int _write = write;

        public bool Equals(Configuration other) => _write == other._write && _done.AsSpan().SequenceEqual(other._done);

        public override bool Equals(object? obj) => obj is Configuration other && Equals(other);

        public override int GetHashCode()
        {
            var hash = new HashCode();
            hash.Add(_write);
            foreach (var bits in _done)
                hash.Add(bits);
            return hash.ToHashCode();
        }
    }
}
