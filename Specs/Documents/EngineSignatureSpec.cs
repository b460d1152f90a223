namespace ActorUdp.Specs.Documents;

/// <summary>The compiler finds a method of a consensus engine that the transport would never call.</summary>
public sealed class EngineSignatureSpec
{
    private const string Accepts = "public bool AcceptsSnapshot(Snapshot snapshot) => true;";
    private const string Takes = "public async ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken token) { }";

    private static readonly Compiler _compiler = new(Path.Combine(AppContext.BaseDirectory, "references.txt"));

    [Fact]
    public void The_right_signatures_compile() => Assert.Equal("", ErrorsOf(Accepts, Takes));

    [Theory]
    [InlineData("public async Task OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken token) { }")]
    [InlineData("public async ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot) { }")]
    [InlineData("async ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken token) { }")]
    [InlineData("")]
    public void An_engine_that_would_never_get_its_snapshots_does_not_compile(string takes) =>
        Assert.Contains("IConsensusHandler.OnSnapshotAsync", ErrorsOf(Accepts, takes), StringComparison.Ordinal);

    [Fact]
    public void An_engine_that_would_never_be_asked_does_not_compile()
    {
        var errors = ErrorsOf("public async Task<bool> AcceptsSnapshot(Snapshot snapshot) => true;", Takes);

        Assert.Contains("IConsensusHandler.AcceptsSnapshot", errors, StringComparison.Ordinal);
    }

    private static string ErrorsOf(string accepts, string takes) => _compiler.Compile(isProgram: false, $$"""
        using ActorUdp.Consensus;

        class Engine : IConsensusHandler
        {
            public void OnMessages(in MessageBatch batch) { }
            public void OnUnreachable(UnreachablePeer peer) { }
            {{accepts}}
            {{takes}}
        }
        """).Errors;
}
