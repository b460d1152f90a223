using ActorUdp.Cli.Commands;
using ActorUdp.Samples.Raft;

return await CommandRoot.RunAsync(
    args, "A replicated key-value store on ActorUdp.", [RaftCommand.Create(), RaftCommand.CreateNode()]);
