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

namespace ActorUdp.Samples.Raft.Transport;

/// <summary>
/// Carries the engine's messages over ActorUdp. Heartbeats, votes and acknowledgements have a higher priority than logs. The engine sends
/// snapshots in parts and needs an answer to each, so they are requests on a bulk channel.
/// </summary>
/// <param name="calls">Carries requests.</param>
/// <param name="nodes">The addresses of all nodes. Each has a replica of each shard.</param>
/// <param name="self">The index of this node.</param>
internal sealed class UdpRaft(PeerCalls calls, string[] nodes, int self) : ICommunication, IConsensusHandler
{
    private readonly Channel<GrpcBatchRequestsRequest> _received =
        System.Threading.Channels.Channel.CreateUnbounded<GrpcBatchRequestsRequest>(new UnboundedChannelOptions { SingleReader = true });

    private ConsensusTransport? _messages;

    /// <summary>Awaited before the engine gets a part of a snapshot.</summary>
    public required Func<GrpcInstallSnapshotRequest, Task> BeforeSnapshotPart { get; init; }

    /// <summary>Starts the transport and receives requests and messages for a node.</summary>
    /// <remarks>
    /// The engine's own service handles the messages, because some of its handlers aren't public. It reads all messages from one stream, as
    /// with its own transport.
    /// </remarks>
    public void Open(ActorSystem system, IRaft raft, ILogger<IRaft> logger)
    {
        var service = new RaftService(raft, logger);
        _ = service.BatchRequests(new MessageReader(_received.Reader), NoAnswers.Instance, LocalCall.Context);
        Answer<GrpcHandshakeRequest, GrpcHandshakeResponse>(service.Handshake, GrpcHandshakeRequest.Parser);
        Answer<GrpcPingRequest, GrpcPingResponse>(service.Ping, GrpcPingRequest.Parser);
        Answer<GrpcPingReqRequest, GrpcPingReqResponse>(service.PingReq, GrpcPingReqRequest.Parser);
        Answer<GrpcGetReadIndexRequest, GrpcGetReadIndexResponse>(service.GetReadIndex, GrpcGetReadIndexRequest.Parser);
        Answer<GrpcInstallSnapshotRequest, GrpcInstallSnapshotResponse>(
            async (part, call) =>
            {
                await BeforeSnapshotPart(part).ConfigureAwait(false);
                return await service.InstallSnapshot(part, call).ConfigureAwait(false);
            },
            GrpcInstallSnapshotRequest.Parser);

        // Requests start first. The engine repeats messages that arrive too early, but waits 15 s for the answer to a part of a snapshot.
        calls.Open(system);
        _messages = new ConsensusTransport(system, this);
        foreach (var node in nodes.Where((_, i) => i != self))
        {
            // The engine uses shard 0 for itself.
            for (ulong shard = 0; shard <= StoreNode.Shards; shard++)
                _messages.Replicas.Add(shard, ReplicaAt(node), PeerAddress.Parse(node));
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

    // This engine doesn't send its snapshots through the consensus transport.
    public bool AcceptsSnapshot(Snapshot snapshot) => false;

    public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public async Task<HandshakeResponse> Handshake(RaftManager manager, RaftNode node, HandshakeRequest request)
    {
        var answer = await CallAsync(
            node, ChannelKind.Control, RaftMessages.ConvertCall(request), GrpcHandshakeResponse.Parser, manager.Configuration.LeadershipConfirmationTimeout)
            .ConfigureAwait(false);
        return new HandshakeResponse(answer.NodeId, answer.MaxLogId, answer.Endpoint);
    }

    public Task<RequestVotesResponse> RequestVotes(RaftManager manager, RaftNode node, RequestVotesRequest request)
    {
        Send(node, RaftMessages.Convert(request));
        return Task.FromResult(new RequestVotesResponse());
    }

    public Task<VoteResponse> Vote(RaftManager manager, RaftNode node, VoteRequest request)
    {
        Send(node, RaftMessages.Convert(request));
        return Task.FromResult(new VoteResponse());
    }

    public Task<AppendLogsResponse> AppendLogs(RaftManager manager, RaftNode node, AppendLogsRequest request)
    {
        Send(node, RaftMessages.Convert(request));
        return Task.FromResult(new AppendLogsResponse());
    }

    public Task<CompleteAppendLogsResponse> CompleteAppendLogs(RaftManager manager, RaftNode node, CompleteAppendLogsRequest request)
    {
        Send(node, RaftMessages.Convert(request));
        return Task.FromResult(new CompleteAppendLogsResponse());
    }

    public Task<BatchRequestsResponse> BatchRequests(RaftManager manager, RaftNode node, BatchRequestsRequest request)
    {
        foreach (var item in request.Requests ?? [])
            Send(node, RaftMessages.Convert(item));
        return Task.FromResult(new BatchRequestsResponse());
    }

    public async Task<Kommander.Gossip.PingResponse> SendPing(
        RaftManager manager, RaftNode node, Kommander.Gossip.PingRequest request, CancellationToken cancellationToken = default)
    {
        var ping = new GrpcPingRequest { SenderEndpoint = request.SenderEndpoint };
        try
        {
            var answer = await CallAsync(
                node, ChannelKind.Control, ping, GrpcPingResponse.Parser, manager.Configuration.PingTimeout, cancellationToken).ConfigureAwait(false);
            return new Kommander.Gossip.PingResponse(answer.Alive, answer.Incarnation);
        }
        catch (Exception e) when (IsUnreachable(e))
        {
            return new Kommander.Gossip.PingResponse(false, 0);
        }
    }

    public async Task<Kommander.Gossip.PingReqResponse> SendPingReq(
        RaftManager manager, RaftNode node, Kommander.Gossip.PingReqRequest request, CancellationToken cancellationToken = default)
    {
        var ping = new GrpcPingReqRequest { SenderEndpoint = request.SenderEndpoint, TargetEndpoint = request.TargetEndpoint };
        try
        {
            var answer = await CallAsync(
                node, ChannelKind.Control, ping, GrpcPingReqResponse.Parser, manager.Configuration.PingTimeout * 2, cancellationToken).ConfigureAwait(false);
            return new Kommander.Gossip.PingReqResponse(answer.Reached);
        }
        catch (Exception e) when (IsUnreachable(e))
        {
            return new Kommander.Gossip.PingReqResponse(false);
        }
    }

    public async Task<GetReadIndexResponse> GetReadIndex(
        RaftManager manager, RaftNode node, GetReadIndexRequest request, CancellationToken cancellationToken = default)
    {
        var index = new GrpcGetReadIndexRequest { PartitionId = request.PartitionId };
        try
        {
            var answer = await CallAsync(
                node, ChannelKind.Control, index, GrpcGetReadIndexResponse.Parser, manager.Configuration.LeadershipConfirmationTimeout, cancellationToken)
                .ConfigureAwait(false);
            return new GetReadIndexResponse(answer.Success, answer.ReadIndex);
        }
        catch (Exception e) when (IsUnreachable(e))
        {
            return new GetReadIndexResponse(false);
        }
    }

    public async Task<SnapshotResponse> SendInstallSnapshot(
        RaftManager manager, RaftNode node, SnapshotRequest request, CancellationToken cancellationToken = default)
    {
        try
        {
            return RaftMessages.Convert(await CallAsync(
                node, ChannelKind.Bulk, RaftMessages.Convert(request), GrpcInstallSnapshotResponse.Parser, manager.Configuration.SnapshotChunkAckTimeout,
                cancellationToken).ConfigureAwait(false));
        }
        catch (Exception e) when (IsUnreachable(e))
        {
            return new SnapshotResponse(false);
        }
    }

    // The members of this cluster are fixed: they don't join or leave.
    public Task<JoinResponse> SendJoin(RaftManager manager, RaftNode node, JoinRequest request) => Task.FromResult(new JoinResponse(false));

    public Task<LeaveResponse> SendLeave(RaftManager manager, RaftNode node, LeaveRequest request, CancellationToken cancellationToken = default) =>
        Task.FromResult(new LeaveResponse(false));

    public Task<SetMemberRoleResponse> SendSetMemberRole(
        RaftManager manager, RaftNode node, SetMemberRoleRequest request, CancellationToken cancellationToken = default) =>
        Task.FromResult(new SetMemberRoleResponse(false));

    private static bool IsUnreachable(Exception e) => e is IOException or OperationCanceledException;

    private ulong ReplicaAt(string node) => (ulong)Array.IndexOf(nodes, node) + 1;

    /// <summary>Serializes a message at once, because the engine reuses its objects. The engine repeats messages that are refused.</summary>
    private void Send(RaftNode node, GrpcBatchRequestsRequestItem message)
    {
        var traffic = message.AppendLogs is { Logs.Count: > 0 } ? TrafficClass.Replication : TrafficClass.Heartbeat;
        var header = new MessageHeader((ulong)RaftMessages.ShardOf(message), ReplicaAt(nodes[self]), ReplicaAt(node.Endpoint), traffic);
        _messages!.Send(header, new Content(message));
    }

    private async Task<TAnswer> CallAsync<TAnswer>(
        RaftNode node, ChannelKind kind, IMessage request, MessageParser<TAnswer> parser, TimeSpan timeout, CancellationToken cancellationToken = default)
        where TAnswer : IMessage<TAnswer>
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        return parser.ParseFrom(await calls.CallAsync(node.Endpoint, kind, request.Descriptor.Name, request.ToByteArray(), limit.Token).ConfigureAwait(false));
    }

    private void Answer<TRequest, TAnswer>(Func<TRequest, ServerCallContext, Task<TAnswer>> handler, MessageParser<TRequest> parser)
        where TRequest : IMessage<TRequest>, new()
        where TAnswer : IMessage<TAnswer> =>
        calls.Answer(new TRequest().Descriptor.Name, async request =>
            (await handler(parser.ParseFrom(request), LocalCall.Context).ConfigureAwait(false)).ToByteArray());

    private readonly struct Content(GrpcBatchRequestsRequestItem message) : IMessageContent
    {
        public int Size { get; } = message.CalculateSize();

        public void Write(Span<byte> target) => message.WriteTo(target);
    }

    private sealed class MessageReader(ChannelReader<GrpcBatchRequestsRequest> messages) : IAsyncStreamReader<GrpcBatchRequestsRequest>
    {
        public GrpcBatchRequestsRequest Current { get; private set; } = new();

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            Current = await messages.ReadAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
    }

    private sealed class NoAnswers : IServerStreamWriter<GrpcBatchRequestsResponse>
    {
        public static readonly NoAnswers Instance = new();

        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(GrpcBatchRequestsResponse message) => Task.CompletedTask;
    }
}
