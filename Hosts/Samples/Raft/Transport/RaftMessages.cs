using Google.Protobuf;
using Kommander.Data;

namespace ActorUdp.Samples.Raft.Transport;

/// <summary>Converts the engine's messages to those of its own transport, whose service then receives them.</summary>
internal static class RaftMessages
{
    public static GrpcBatchRequestsRequestItem Convert(HandshakeRequest request) => new()
    {
        Type = GrpcBatchRequestsRequestType.Handshake,
        Handshake =
            new()
            {
                NodeId = request.NodeId,
                Partition = request.Partition,
                MaxLogId = request.MaxLogId,
                Endpoint = request.Endpoint,
            },
    };

    public static GrpcBatchRequestsRequestItem Convert(VoteRequest request) => new()
    {
        Type = GrpcBatchRequestsRequestType.Vote,
        Vote = new GrpcVoteRequest
        {
            Partition = request.Partition,
            Term = request.Term,
            MaxLogId = request.MaxLogId,
            LastLogTerm = request.LastLogTerm,
            TimeNode = request.Time.N,
            TimePhysical = request.Time.L,
            TimeCounter = request.Time.C,
            Endpoint = request.Endpoint,
            PreVote = request.PreVote,
        },
    };

    public static GrpcBatchRequestsRequestItem Convert(RequestVotesRequest request) => new()
    {
        Type = GrpcBatchRequestsRequestType.RequestVotes,
        RequestVotes = new GrpcRequestVotesRequest
        {
            Partition = request.Partition,
            Term = request.Term,
            MaxLogId = request.MaxLogId,
            LastLogTerm = request.LastLogTerm,
            TimeNode = request.Time.N,
            TimePhysical = request.Time.L,
            TimeCounter = request.Time.C,
            Endpoint = request.Endpoint,
            PreVote = request.PreVote,
        },
    };

    public static GrpcBatchRequestsRequestItem Convert(AppendLogsRequest request)
    {
        var append = new GrpcAppendLogsRequest
        {
            Partition = request.Partition,
            Term = request.Term,
            TimeNode = request.Time.N,
            TimePhysical = request.Time.L,
            TimeCounter = request.Time.C,
            Endpoint = request.Endpoint,
            PrevLogIndex = request.PrevLogIndex,
            PrevLogTerm = request.PrevLogTerm,
            Quiesce = request.Quiesce,
            RetentionFloor = request.RetentionFloor,
            RetentionBudget = request.RetentionBudget,
        };
        append.Logs.AddRange((request.Logs ?? []).Select(log => new GrpcRaftLog
        {
            Id = log.Id,
            Term = log.Term,
            Type = (GrpcRaftLogType)log.Type,
            LogType = log.LogType,
            TimeNode = log.Time.N,
            TimePhysical = log.Time.L,
            TimeCounter = log.Time.C,
            Data = UnsafeByteOperations.UnsafeWrap(log.LogData),
        }));
        return new GrpcBatchRequestsRequestItem { Type = GrpcBatchRequestsRequestType.AppendLogs, AppendLogs = append };
    }

    public static GrpcBatchRequestsRequestItem Convert(CompleteAppendLogsRequest request) => new()
    {
        Type = GrpcBatchRequestsRequestType.CompleteAppendLogs,
        CompleteAppendLogs = new GrpcCompleteAppendLogsRequest
        {
            Partition = request.Partition,
            Term = request.Term,
            TimeNode = request.Time.N,
            TimePhysical = request.Time.L,
            TimeCounter = request.Time.C,
            Endpoint = request.Endpoint,
            Status = (GrpcRaftOperationStatus)request.Status,
            CommitIndex = request.CommitIndex,
            DurableIndex = request.DurableIndex,
            WalStallMs = request.WalStallMs,
            PresentIndex = request.PresentIndex,
            PresentTerm = request.PresentTerm,
        },
    };

    public static GrpcBatchRequestsRequestItem Convert(BatchRequestsRequestItem item) => item.Type switch
    {
        BatchRequestsRequestType.Handshake => Convert(item.Handshake!),
        BatchRequestsRequestType.Vote => Convert(item.Vote!),
        BatchRequestsRequestType.RequestVote => Convert(item.RequestVotes!),
        BatchRequestsRequestType.AppendLogs => Convert(item.AppendLogs!),
        BatchRequestsRequestType.CompleteAppendLogs => Convert(item.CompleteAppendLogs!),
        BatchRequestsRequestType.StepDownNotice => Convert(item.StepDownNotice!),
        BatchRequestsRequestType.TransferLeadership => Convert(item.TransferLeadership!),
        BatchRequestsRequestType.TransferLeadershipSuggestion => Convert(item.TransferLeadershipSuggestion!),
        BatchRequestsRequestType.Reseed => Convert(item.Reseed!),
        _ => throw new NotSupportedException($"the engine sent an unknown message: {item.Type}"),
    };

    public static int ShardOf(GrpcBatchRequestsRequestItem message) => message.Type switch
    {
        GrpcBatchRequestsRequestType.Handshake => message.Handshake.Partition,
        GrpcBatchRequestsRequestType.Vote => message.Vote.Partition,
        GrpcBatchRequestsRequestType.RequestVotes => message.RequestVotes.Partition,
        GrpcBatchRequestsRequestType.AppendLogs => message.AppendLogs.Partition,
        GrpcBatchRequestsRequestType.CompleteAppendLogs => message.CompleteAppendLogs.Partition,
        GrpcBatchRequestsRequestType.StepDownNotice => message.StepDownNotice.Partition,
        GrpcBatchRequestsRequestType.TransferLeadership => message.TransferLeadership.Partition,
        GrpcBatchRequestsRequestType.TransferLeadershipSuggestion => message.TransferLeadershipSuggestion.Partition,
        GrpcBatchRequestsRequestType.Reseed => message.Reseed.Partition,
        _ => throw new NotSupportedException($"the engine sent an unknown message: {message.Type}"),
    };

    private static GrpcBatchRequestsRequestItem Convert(StepDownNoticeRequest request) => new()
    {
        Type = GrpcBatchRequestsRequestType.StepDownNotice,
        StepDownNotice = new GrpcStepDownNoticeRequest
        {
            Partition = request.Partition,
            Term = request.Term,
            TimeNode = request.Time.N,
            TimePhysical = request.Time.L,
            TimeCounter = request.Time.C,
            Endpoint = request.Endpoint,
        },
    };

    private static GrpcBatchRequestsRequestItem Convert(TransferLeadershipRequest request) => new()
    {
        Type = GrpcBatchRequestsRequestType.TransferLeadership,
        TransferLeadership = new GrpcTransferLeadershipRequest
        {
            Partition = request.Partition,
            Term = request.Term,
            TimeNode = request.Time.N,
            TimePhysical = request.Time.L,
            TimeCounter = request.Time.C,
            Endpoint = request.Endpoint,
            TargetEndpoint = request.TargetEndpoint,
        },
    };

    private static GrpcBatchRequestsRequestItem Convert(TransferLeadershipSuggestionRequest request) => new()
    {
        Type = GrpcBatchRequestsRequestType.TransferLeadershipSuggestion,
        TransferLeadershipSuggestion = new GrpcTransferLeadershipSuggestionRequest
        {
            Partition = request.Partition,
            Term = request.Term,
            TimeNode = request.Time.N,
            TimePhysical = request.Time.L,
            TimeCounter = request.Time.C,
            SuggestedBy = request.SuggestedBy,
            TargetEndpoint = request.TargetEndpoint,
        },
    };

    private static GrpcBatchRequestsRequestItem Convert(ReseedRequest request) => new()
    {
        Type = GrpcBatchRequestsRequestType.Reseed,
        Reseed = new GrpcReseedRequest
        {
            Partition = request.Partition,
            Term = request.Term,
            TimeNode = request.Time.N,
            TimePhysical = request.Time.L,
            TimeCounter = request.Time.C,
            Endpoint = request.Endpoint,
        },
    };
}
