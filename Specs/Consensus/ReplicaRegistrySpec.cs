namespace ActorUdp.Specs.Consensus;

/// <summary>The addresses of replicas, in virtual time.</summary>
public sealed class ReplicaRegistrySpec : IAsyncDisposable
{
    private static readonly PeerAddress _x = new("x", 1), _y = new("y", 2);
    private readonly SimulatedEngines _engines = new();

    public ValueTask DisposeAsync() => _engines.DisposeAsync();

    [Fact]
    public void Replicas_are_added_resolved_changed_and_removed()
    {
        var replicas = _engines.Start("a").Transport.Replicas;
        Assert.False(replicas.TryResolve(1, 2, out _));

        replicas.Add(1, 2, _x);
        replicas.Add(1, 3, _y);
        Assert.Equal(_x, Resolve(replicas, 1, 2));
        replicas.Add(1, 2, _y);
        Assert.Equal(_y, Resolve(replicas, 1, 2));
        Assert.Empty(replicas.At(_x));
        Assert.Equal([new(1, 3), new(1, 2)], replicas.At(_y));

        Assert.True(replicas.Remove(1, 2));
        Assert.False(replicas.Remove(1, 2));
        Assert.Null(Resolve(replicas, 1, 2));
        Assert.Equal(_y, Resolve(replicas, 1, 3));
    }

    [Fact]
    public void A_shard_is_removed_with_all_replicas_and_the_queues_of_their_peers()
    {
        var replicas = _engines.Start("a").Transport.Replicas;
        replicas.Add(1, 2, _x);
        replicas.Add(1, 3, _y);
        replicas.Add(2, 2, _y);

        Assert.True(replicas.RemoveShard(1));

        Assert.False(replicas.RemoveShard(1));
        Assert.Equal([new(2, 2)], replicas.At(_y));
        Assert.Equal(_y, Assert.Single(replicas.Peers).Peer);
    }

    [Fact]
    public void Addresses_that_cannot_be_dialed_or_that_the_options_refuse_are_rejected()
    {
        var replicas = _engines.Start("a", options: new() { AcceptsAddress = address => address.Host != "x" }).Transport.Replicas;

        Assert.Contains(
            "port",
            Assert.Throws<ArgumentException>(() => replicas.Add(1, 2, new PeerAddress("y", 0))).Message,
            StringComparison.Ordinal);
        Assert.Contains("x:1", Assert.Throws<ArgumentException>(() => replicas.Add(1, 2, _x)).Message, StringComparison.Ordinal);
        Assert.Throws<ArgumentOutOfRangeException>(() => replicas.Add(1, 0, _y));
        Assert.Null(Resolve(replicas, 1, 2));
    }

    [Fact]
    public async Task The_address_of_a_sender_is_learned()
    {
        (var a, var b) = _engines.StartPair();
        a.Send(2, [1]);
        a.Send(2, [1], shard: 1, from: 0);
        await _engines.Until(() => b.Messages.Count == 2);

        Assert.Equal([new(1, 1)], b.Transport.Replicas.At(a.Address));
        Assert.Equal(MessageResult.Accepted, b.Send(1, [2], from: 2));
        await _engines.Until(() => a.Messages.Count == 1);
    }

    [Fact]
    public async Task The_address_of_a_sender_that_advertises_none_is_valid_until_its_connection_ends()
    {
        Engine a = _engines.Start("a", "advertise = off"), b = _engines.Start("b");
        a.Transport.Replicas.Add(1, 2, b.Address);
        a.Send(2, [1]);
        await _engines.Until(() => b.Messages.Count == 1);

        Assert.Equal(MessageResult.Accepted, b.Send(1, [2], from: 2));
        await _engines.Until(() => a.Messages.Count == 1);

        await _engines.Network.Stop("a");
        await _engines.Until(() => b.Send(1, [3], from: 2) == MessageResult.CircuitOpen);
    }

    [Fact]
    public async Task A_replica_that_moves_is_found_at_its_new_address()
    {
        (var a, var b) = _engines.StartPair();
        a.Send(2, [1]);
        await _engines.Until(() => b.Messages.Count == 1);
        var c = _engines.Start("c");
        c.Transport.Replicas.Add(1, 2, b.Address);
        c.Send(2, [2]);
        await _engines.Until(() => b.Messages.Count == 2);

        Assert.Equal(c.Address, Resolve(b.Transport.Replicas, 1, 1));
        b.Send(1, [3], from: 2);
        await _engines.Until(() => c.Messages.Count == 1);
        Assert.Empty(a.Messages);
    }

    [Fact]
    public async Task A_received_message_does_not_change_an_address_that_the_application_has_added()
    {
        (var a, var b) = _engines.StartPair();
        b.Transport.Replicas.Add(1, 1, _x);

        a.Send(2, [1]);
        await _engines.Until(() => b.Messages.Count == 1);

        Assert.Equal(_x, Resolve(b.Transport.Replicas, 1, 1));
    }

    [Fact]
    public async Task One_peer_cannot_fill_a_shard_with_replicas()
    {
        (var a, var b) = _engines.StartPair();
        for (ulong replica = 1; replica <= 100; replica++)
            a.Send(2, [1], from: replica);
        await _engines.Until(() => b.Messages.Count == 100);
        Assert.Equal(64, b.Transport.Replicas.At(a.Address).Count);
    }

    [Fact]
    public async Task Learned_replicas_are_forgotten_when_their_peer_is_silent_for_long()
    {
        (var a, var b) = _engines.StartPair();
        a.Send(2, [1]);
        await _engines.Until(() => b.Messages.Count == 1);

        await _engines.Pass(9 * 60);
        Assert.Equal(a.Address, Resolve(b.Transport.Replicas, 1, 1));
        await _engines.Pass(3 * 60);
        Assert.Empty(b.Transport.Replicas.Peers);
        Assert.Equal(b.Address, Resolve(a.Transport.Replicas, 1, 2));
    }

    [Fact]
    public async Task A_disposed_transport_neither_sends_nor_receives_and_keeps_no_queue()
    {
        (var a, var b) = _engines.StartPair();
        a.Send(2, [1]);
        await a.DisposeAsync();
        Assert.Equal(MessageResult.Closed, a.Send(2, [2]));
        Assert.Empty(a.Transport.Replicas.Peers);

        // Messages that were accepted before are still sent.
        await _engines.Until(() => b.Messages.Count == 1);
        b.Send(1, [3], from: 2);
        await _engines.Pass(1);
        Assert.Empty(a.Messages);

        await using var next = new Engine(_engines.Network["a"].System);
        b.Send(1, [4], from: 2);
        await _engines.Until(() => next.Messages.Count == 1);
    }

    private static PeerAddress? Resolve(ReplicaRegistry replicas, ulong shard, ulong replica) =>
        replicas.TryResolve(shard, replica, out var address) ? address : null;
}
