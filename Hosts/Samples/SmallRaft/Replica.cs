using System.Collections.Immutable;

namespace ActorUdp.Samples.SmallRaft;

/// <summary>
/// One replica of a shard, with fixed members, after "In Search of an Understandable Consensus Algorithm" (Ongaro and Ousterhout,
/// 2014). It saves each change before it sends a message about it. Used by one caller at a time.
/// </summary>
internal sealed class Replica
{
    private const int ElectionTicks = 10;
    private const int EntriesPerCheckpoint = 8;

    private readonly ulong _shard;
    private readonly Placement _placement;
    private readonly IStorage _storage;
    private readonly Random _random;
    private readonly HashSet<ulong> _votes = [];

    // Of a leader: up to which index each follower has its log, and the clients that wait, by index.
    private readonly Dictionary<ulong, ulong> _matches = [];
    private readonly Dictionary<ulong, TaskCompletionSource<Answer?>> _clients = [];

    private DurableState _state;
    private ImmutableSortedDictionary<string, string> _values;
    private ulong _commit;
    private int _ticksLeft;
    private bool _isLeader;

    public Replica(ulong shard, Placement placement, IStorage storage, Random random)
    {
        _shard = shard;
        _placement = placement;
        _storage = storage;
        _random = random;
        _state = storage.Load(shard) ?? DurableState.Empty;
        _values = _state.Checkpoint.Values;
        _commit = _state.Checkpoint.Index;
        PostponeElection();
    }

    /// <summary>Sends a message to another replica. It may be lost.</summary>
    public required Action<ulong, Message> Send { get; init; }

    /// <summary>Sends a checkpoint to another replica, unless one is on its way.</summary>
    public required Action<ulong, Checkpoint> SendCheckpoint { get; init; }

    private ulong Base => _state.Checkpoint.Index;

    private ulong Last => Base + (ulong)_state.Log.Count;

    private int Majority => (_placement.Nodes.Length / 2) + 1;

    /// <summary>
    /// The answer is null if this replica doesn't lead, or stops leading first. The command may then still take effect.
    /// </summary>
    public void Execute(Command command, TaskCompletionSource<Answer?> client)
    {
        if (!_isLeader)
        {
            client.SetResult(null);
            return;
        }
        _clients[Last + 1] = client;
        Propose(command);
    }

    public void OnTick()
    {
        if (_isLeader)
        {
            Replicate();
            return;
        }
        _ticksLeft--;
        if (_ticksLeft > 0)
            return;
        Follow();
        PostponeElection();
        Save(_state with { Term = _state.Term + 1, Vote = _placement.Replica });
        foreach (var other in _placement.Others)
            Send(other, new(MessageKind.RequestVote, _state.Term, Last, TermAt(Last)));
        OnVote(_placement.Replica);
    }

    public void OnMessage(ulong from, Message message)
    {
        if (message.Term > _state.Term)
        {
            Follow();
            Save(_state with { Term = message.Term, Vote = 0 });
        }

        // An old leader learns the term from the heartbeats of the new one.
        if (message.Term < _state.Term)
            return;
        switch (message.Kind)
        {
            case MessageKind.RequestVote:
                OnRequestVote(from, message);
                break;
            case MessageKind.Vote when _votes.Count > 0:
                OnVote(from);
                break;
            case MessageKind.Append:
                OnAppend(from, message);
                break;
            case MessageKind.Match when _isLeader:
                OnMatch(from, message.Index);
                break;
        }
    }

    /// <summary>A checkpoint only has committed entries, so that of any term is right.</summary>
    public void Install(Checkpoint checkpoint)
    {
        if (checkpoint.Index <= _commit)
            return;
        Follow();
        var log = Has(checkpoint.Index, checkpoint.Term) ? _state.Log.RemoveRange(0, (int)(checkpoint.Index - Base)) : [];
        Save(_state with { Checkpoint = checkpoint, Log = log });
        _values = checkpoint.Values;
        _commit = checkpoint.Index;
    }

    private void OnRequestVote(ulong from, Message request)
    {
        var isFree = _state.Vote == 0 || _state.Vote == from;
        var isUpToDate = (request.IndexTerm, request.Index).CompareTo((TermAt(Last), Last)) >= 0;
        if (!isFree || !isUpToDate)
            return;
        Save(_state with { Vote = from });
        PostponeElection();
        Send(from, new(MessageKind.Vote, _state.Term));
    }

    private void OnVote(ulong from)
    {
        _votes.Add(from);
        if (_votes.Count < Majority)
            return;
        _votes.Clear();
        _isLeader = true;
        Propose(command: null);
    }

    private void OnAppend(ulong leader, Message append)
    {
        Follow();
        PostponeElection();
        var index = append.Index;
        if (!Has(index, append.IndexTerm))
        {
            // Committed entries are the same everywhere.
            Send(leader, new(MessageKind.Match, _state.Term, _commit));
            return;
        }
        var entries = append.Entries ?? [];
        var known = entries.TakeWhile((entry, i) => Has(index + (ulong)i + 1, entry.Term)).Count();
        if (known < entries.Length)
            Save(_state with { Log = _state.Log.GetRange(0, (int)(index - Base) + known).AddRange(entries[known..]) });
        var match = index + (ulong)entries.Length;
        CommitUpTo(Math.Min(append.Commit, match));
        Send(leader, new(MessageKind.Match, _state.Term, match));
    }

    private void OnMatch(ulong follower, ulong index)
    {
        _matches[follower] = Math.Max(index, _matches.GetValueOrDefault(follower));
        if (_matches[follower] < Base)
            SendCheckpoint(follower, _state.Checkpoint);
        CommitAgreed();
    }

    private void Propose(Command? command)
    {
        Save(_state with { Log = _state.Log.Add(new(_state.Term, command)) });
        Replicate();
        CommitAgreed();
    }

    private void Replicate()
    {
        foreach (var follower in _placement.Others)
        {
            // A follower that hasn't answered yet, or that needs a checkpoint, only gets a heartbeat.
            var match = _matches.GetValueOrDefault(follower, Last);
            var index = match < Base ? Last : match;
            Send(follower,
                new(MessageKind.Append, _state.Term, index, TermAt(index), _commit, [.. _state.Log.Skip((int)(index - Base))]));
        }
    }

    private void CommitAgreed()
    {
        var agreed = _matches.Values.Append(Last).OrderDescending().ElementAtOrDefault(Majority - 1);

        // An entry of an earlier term may still be replaced, although a majority has it.
        if (agreed > _commit && TermAt(agreed) == _state.Term)
            CommitUpTo(agreed);
    }

    private void CommitUpTo(ulong index)
    {
        while (_commit < index)
        {
            _commit++;
            var command = _state.Log[(int)(_commit - Base - 1)].Command;
            if (command is { Value: { } value })
                _values = _values.SetItem(command.Key, value);
            if (_clients.Remove(_commit, out var client))
                client.SetResult(new(_values.GetValueOrDefault(command!.Key)));
        }
        var applied = (int)(_commit - Base);
        if (applied >= EntriesPerCheckpoint)
            Save(_state with { Checkpoint = new(_commit, TermAt(_commit), _values), Log = _state.Log.RemoveRange(0, applied) });
    }

    private void Follow()
    {
        _isLeader = false;
        _votes.Clear();
        _matches.Clear();
        foreach (var client in _clients.Values)
            client.SetResult(null);
        _clients.Clear();
    }

    private bool Has(ulong index, ulong term) => index >= Base && index <= Last && TermAt(index) == term;

    private ulong TermAt(ulong index) => index == Base ? _state.Checkpoint.Term : _state.Log[(int)(index - Base - 1)].Term;

    private void PostponeElection() => _ticksLeft = _random.Next(ElectionTicks, 2 * ElectionTicks);

    private void Save(DurableState state)
    {
        _storage.Save(_shard, state);
        _state = state;
    }
}
