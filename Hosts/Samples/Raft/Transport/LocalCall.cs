using Grpc.Core;

namespace ActorUdp.Samples.Raft.Transport;

/// <summary>The context that the engine's service receives with a call that didn't come over gRPC.</summary>
internal sealed class LocalCall : ServerCallContext
{
    public static readonly LocalCall Context = new();

    protected override string MethodCore => "";

    protected override string HostCore => "";

    protected override string PeerCore => "ActorUdp";

    protected override DateTime DeadlineCore => DateTime.MaxValue;

    protected override Metadata RequestHeadersCore { get; } = [];

    protected override CancellationToken CancellationTokenCore => CancellationToken.None;

    protected override Metadata ResponseTrailersCore { get; } = [];

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore { get; } = new(null, []);

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException();

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;
}
