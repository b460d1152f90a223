using System.Text.Json;
using System.Threading.Channels;
using ActorUdp.Consensus;
using ActorUdp.Samples.Raft.Node;
using Akka.Actor;
using Google.Protobuf;
using Grpc.Core;
using Kommander;
using Kommander.Communication;
using Kommander.Communication.Grpc;
using Kommander.Data;
using Microsoft.Extensions.Logging;
using Gossip = Kommander.Gossip;

namespace ActorUdp.Samples.Raft.Transport;

/// <summary>
/// Connects the engine to ActorUdp. Heartbeats, votes and acknowledgements overtake logs, and logs overtake snapshots.
/// </summary>
/// <param name="calls">Carries the engine's requests that need an answer.</param>
/// <param name="nodes">The addresses of all nodes. Each has a replica of each shard.</param>
/// <param name="self">The index of this node.</param>
internal sealed class UdpRaft(PeerCalls calls, string[] nodes, int self) : ICommunication, IConsensusHandler
{
    private readonly Channel<GrpcBatchRequestsRequest> _received =
        System.Threading.Channels.Channel.CreateUnbounded<GrpcBatchRequestsRequest>(new() { SingleReader = true });
    private readonly EngineSnapshots _snapshots = new();
    private ConsensusTransport _transport = null!;
    private RaftManager _raft = null!;

    /// <summary>
    /// For the run: called when a snapshot begins, which is then never installed. Null: snapshots are installed.
    /// </summary>
    public Action? StopInSnapshot { get; init; }

    public void Open(ActorSystem system, RaftManager raft, string snapshotFolder, ILogger<IRaft> logger)
    {
        _raft = raft;

        // The last part of a snapshot is answered when all of it is installed.
        raft.Configuration.SnapshotChunkAckTimeout = raft.Configuration.SnapshotTransferStepTimeout;

        // The engine's own service takes the messages, because some of its handlers aren't public.
        var stream = new LocalStream(_received.Reader);
        _ = new RaftService(raft, logger).BatchRequests(stream, stream, LocalCall.Context);
        Answer<HandshakeRequest, HandshakeResponse>(async request =>
        {
            await raft.Handshake(request);
            return new(raft.GetLocalNodeId(), raft.WalAdapter.GetMaxLog(request.Partition), raft.GetLocalEndpoint());
        });
        Answer<Gossip.PingRequest, Gossip.PingResponse>(request => Task.FromResult(raft.ReceivePing(request)));
        Answer<Gossip.PingReqRequest, Gossip.PingReqResponse>(request => raft.ReceivePingReq(request));
        Answer<GetReadIndexRequest, GetReadIndexResponse>(request => raft.ReceiveGetReadIndex(request).AsTask());
        calls.Open(system);
        _transport = new ConsensusTransport(system, this, new() { SnapshotFolder = snapshotFolder });
        foreach (var node in nodes.Where((_, i) => i != self))
        {
            // The engine uses shard 0 for itself.
            for (ulong shard = 0; shard <= StoreNode.Shards; shard++)
                _transport.Replicas.Add(shard, ReplicaAt(node), PeerAddress.Parse(node));
        }
    }

    public void OnMessages(in MessageBatch batch)
    {
        var request = new GrpcBatchRequestsRequest();
        foreach (var message in batch)
            request.Requests.Add(GrpcBatchRequestsRequestItem.Parser.ParseFrom(message.Payload));
        _received.Writer.TryWrite(request);
    }

    public void OnUnreachable(UnreachablePeer peer)
    {
        // The engine detects missing heartbeats itself.
    }

    public bool AcceptsSnapshot(Snapshot snapshot)
    {
        StopInSnapshot?.Invoke();
        return true;
    }

    public async ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken)
    {
        if (StopInSnapshot is not null)
            await Task.Delay(Timeout.Infinite, cancellationToken);
        await EngineSnapshots.InstallAsync(_raft, snapshot, cancellationToken);
    }

    public Task<SnapshotResponse> SendInstallSnapshot(
        RaftManager raft, RaftNode node, SnapshotRequest part, CancellationToken token) =>
        _snapshots.SendAsync(_transport, ReplicaAt(nodes[self]), ReplicaAt(node.Endpoint), part, token);

    public Task<RequestVotesResponse> RequestVotes(RaftManager raft, RaftNode node, RequestVotesRequest request) =>
        SendAsync<RequestVotesResponse>(node, RaftMessages.Convert(request));

    public Task<VoteResponse> Vote(RaftManager raft, RaftNode node, VoteRequest request) =>
        SendAsync<VoteResponse>(node, RaftMessages.Convert(request));

    public Task<AppendLogsResponse> AppendLogs(RaftManager raft, RaftNode node, AppendLogsRequest request) =>
        SendAsync<AppendLogsResponse>(node, RaftMessages.Convert(request));

    public Task<CompleteAppendLogsResponse> CompleteAppendLogs(
        RaftManager raft, RaftNode node, CompleteAppendLogsRequest request) =>
        SendAsync<CompleteAppendLogsResponse>(node, RaftMessages.Convert(request));

    public Task<BatchRequestsResponse> BatchRequests(RaftManager raft, RaftNode node, BatchRequestsRequest request) =>
        SendAsync<BatchRequestsResponse>(node, (request.Requests ?? []).Select(RaftMessages.Convert));

    public Task<HandshakeResponse> Handshake(RaftManager raft, RaftNode node, HandshakeRequest request) =>
        CallAsync(
            node, request, new HandshakeResponse(), raft.Configuration.LeadershipConfirmationTimeout, CancellationToken.None);

    public Task<Gossip.PingResponse> SendPing(
        RaftManager raft, RaftNode node, Gossip.PingRequest request, CancellationToken token) =>
        CallAsync(node, request, new Gossip.PingResponse(Alive: false, 0), raft.Configuration.PingTimeout, token);

    public Task<Gossip.PingReqResponse> SendPingReq(
        RaftManager raft, RaftNode node, Gossip.PingReqRequest request, CancellationToken token) =>
        CallAsync(node, request, new Gossip.PingReqResponse(Reached: false), raft.Configuration.PingTimeout * 2, token);

    public Task<GetReadIndexResponse> GetReadIndex(
        RaftManager raft, RaftNode node, GetReadIndexRequest request, CancellationToken token) =>
        CallAsync(
            node, request, new GetReadIndexResponse(Success: false), raft.Configuration.LeadershipConfirmationTimeout, token);

    // The members of this cluster are fixed: they don't join or leave.
    public Task<JoinResponse> SendJoin(RaftManager raft, RaftNode node, JoinRequest request) =>
        Task.FromResult(new JoinResponse(false));

    public Task<LeaveResponse> SendLeave(RaftManager raft, RaftNode node, LeaveRequest request, CancellationToken token) =>
        Task.FromResult(new LeaveResponse(false));

    public Task<SetMemberRoleResponse> SendSetMemberRole(
        RaftManager raft, RaftNode node, SetMemberRoleRequest request, CancellationToken token) =>
        Task.FromResult(new SetMemberRoleResponse(false));

    private ulong ReplicaAt(string node) => (ulong)Array.IndexOf(nodes, node) + 1;

    /// <summary>The engine awaits each call, so a full queue slows it down. It repeats messages that are refused.</summary>
    private async Task<TResponse> SendAsync<TResponse>(RaftNode node, params IEnumerable<GrpcBatchRequestsRequestItem> messages)
        where TResponse : new()
    {
        foreach (var message in messages)
        {
            var shard = (ulong)RaftMessages.ShardOf(message);
            var traffic = message.AppendLogs is { Logs.Count: > 0 } ? TrafficClass.Replication : TrafficClass.Heartbeat;
            await _transport.SendAsync(
                new(shard, ReplicaAt(nodes[self]), ReplicaAt(node.Endpoint), traffic), message.ToByteArray());
        }
        return new TResponse();
    }

    private async Task<TAnswer> CallAsync<TAnswer>(
        RaftNode node, object request, TAnswer unreachable, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        try
        {
            var bytes = JsonSerializer.SerializeToUtf8Bytes(request);
            var answer = await calls.CallAsync(node.Endpoint, ChannelKind.Control, request.GetType().Name, bytes, limit.Token);
            return JsonSerializer.Deserialize<TAnswer>(answer)!;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return unreachable;
        }
    }

    private void Answer<TRequest, TAnswer>(Func<TRequest, Task<TAnswer>> handler) =>
        calls.Answer(typeof(TRequest).Name, async request =>
            JsonSerializer.SerializeToUtf8Bytes(await handler(JsonSerializer.Deserialize<TRequest>(request)!)));

    /// <summary>The received messages, as the engine's service reads them from gRPC. Its answers are empty.</summary>
    private sealed class LocalStream(ChannelReader<GrpcBatchRequestsRequest> messages)
        : IAsyncStreamReader<GrpcBatchRequestsRequest>, IServerStreamWriter<GrpcBatchRequestsResponse>
    {
        public GrpcBatchRequestsRequest Current { get; private set; } = new();

        public WriteOptions? WriteOptions { get; set; }

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            Current = await messages.ReadAsync(cancellationToken);
            return true;
        }

        public Task WriteAsync(GrpcBatchRequestsResponse message) => Task.CompletedTask;
    }
}
